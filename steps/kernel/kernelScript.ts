import { nodeSettingsOf } from "../../model/cluster/nodeSettings";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { SYSCTL_FILE } from "../host/prepareScript";
import { type HostScript, loadScript } from "../hostScript";

/** The function `is_loaded`, which the step and `quorate diff` share. */
export const IS_LOADED = loadScript(__dirname, "isLoaded.sh");

/**
 * The step that gives a node the kernel modules and sysctls of its pool, or of `controlPlanes`. A sysctl can cut a node off, so running
 * nodes get it one at a time. Without any, the step changes nothing.
 */
export function renderKernel(config: ClusterConfig, host: HostConfig): HostScript {
    const { kernelModules = [], sysctls = {} } = nodeSettingsOf(config, host);
    return {
        step: "kernel",
        hasBaseline: true,
        settings: {
            modules: kernelModules,
            sysctls: Object.entries(sysctls).map(([key, value]) => `${key} = ${value}`),
            defaults_file: SYSCTL_FILE,
        },
        body: loadScript(__dirname, "kernel.sh"),
    };
}
