import { MISSING_PACKAGES } from "../host/hostPackages";
import { type HostScript, loadScript, RELEASE_LIBRARY, renderHostScript } from "../hostScript";
import { IS_LOADED } from "../kernel/kernelScript";
import { maintenanceScript, RETRY } from "../maintenanceScript";
import { MANIFESTS } from "../manifests/manifestScripts";
import { FLANNEL_ANNOTATION, REBUILD_POD_NETWORK } from "../network/podNetworkFiles";

const load = (name: string) => loadScript(__dirname, name);

/** The steps that record a baseline, in the order of `pulumi up`, and the repair of the pod network, which needs the add-ons. */
const STEPS = [
    "prepare",
    "firewall",
    "container-runtime",
    "approver",
    "local-balancer",
    "kernel",
    "kubelet",
    "found",
    "load-balancer",
    "etcd-watchdog",
    "nodes",
    "addons",
    "snapshots",
    "pod-network",
];

const POD_SUBNET = `flannel_annotation=${FLANNEL_ANNOTATION}\n${load("podSubnet.sh")}`;

/** Prints a host's drift; see compare.sh. */
export const COMPARE = maintenanceScript(
    "compare-baseline",
    {},
    RELEASE_LIBRARY,
    MISSING_PACKAGES,
    IS_LOADED,
    MANIFESTS,
    POD_SUBNET,
    load("compare.sh"),
);

/**
 * What a repair runs instead of the bootstrap step, `found`. It includes the shell library, because the host's copy may
 * be from an earlier release.
 */
export const RECONCILE_CONTROL_PLANE: HostScript = {
    step: "reconcile",
    bringsLibrary: true,
    usesRelease: true,
    body: load("controlPlane.sh"),
};

/** Repairs the drift of these steps and units. Idempotent. */
export function reconcileScript(steps: readonly string[], units: readonly string[]): string {
    const settings = {
        steps: STEPS.filter((step) => steps.includes(step)),
        units,
        control_plane_step: steps.includes("found") ? renderHostScript(RECONCILE_CONTROL_PLANE) : "",
    };
    const rebuild = `rebuild_pod_network() (\nset +e\n${REBUILD_POD_NETWORK})`;
    return maintenanceScript("reconcile", settings, RETRY, POD_SUBNET, rebuild, load("reconcile.sh"));
}
