import type * as pulumi from "@pulumi/pulumi";
import { securityOf } from "../../model/cluster/security";
import { type ClusterConfig, type HostConfig, hostsWithRole } from "../../model/clusterConfig";
import { nodesInService } from "../../model/hosts";
import { hasRegistries, registryFiles, renderRegistries } from "../../steps/containerRuntime/registries";
import { renderImages, renderRuntime } from "../../steps/containerRuntime/runtimeScript";
import type { HostScript } from "../../steps/hostScript";
import { renderKernel } from "../../steps/kernel/kernelScript";
import { renderApprover } from "../../steps/kubelet/approverScript";
import { renderKubelet } from "../../steps/kubelet/kubeletScript";
import { poolOf } from "../../steps/workers/pools";
import { hostCommand } from "../command/hostCommand";
import { rendered } from "../command/rendered";
import type { Host } from "./host";
import type { HaClusterArgs } from "./settings/clusterArgs";

export interface RuntimesArgs extends HaClusterArgs {
    /** Every step on a host of the running cluster depends on this resource. */
    readonly admitted: pulumi.Resource;
    readonly hosts: ReadonlyMap<string, Host>;
}

/**
 * Configures containerd, images, the kernel and kubelet on each node, and returns that step by node name. New nodes are
 * configured in parallel. The step may restart containerd and kubelet, so running nodes are configured one at a time,
 * workers first. The first control plane is last. This ensures that every kubelet has its new settings before a
 * controller manager expects more frequent status reports, or an API server expects a signed serving certificate.
 */
export function runtimes(
    args: RuntimesArgs,
    options: { readonly parent: pulumi.Resource },
): ReadonlyMap<string, pulumi.Resource> {
    const { config, access, registryPasswords = {}, first, joining, admitted, hosts } = args;
    const prepared = ({ name }: HostConfig): pulumi.Resource[] => [hosts.get(name)?.prepared ?? []].flat();
    const optionsFor = ({ name }: HostConfig) => ({ parent: hosts.get(name) ?? options.parent });
    const approvers = (securityOf(config).verifyKubelets ? hostsWithRole(config, "control-plane") : []).map((host) =>
        hostCommand(
            `${host.name}-approver`,
            { host, access, script: () => renderApprover(config, host) },
            { ...options, dependsOn: prepared(host) },
        ),
    );
    const registries = (host: HostConfig): pulumi.Resource => {
        const secretInput = rendered(access, () => registryFiles(config, registryPasswords));
        return hostCommand(
            `${host.name}-runtime-registries`,
            { host, access, script: () => renderRegistries(config), secretInput },
            { ...optionsFor(host), dependsOn: prepared(host) },
        );
    };
    const rank = ({ name, role }: HostConfig): number => Number(role !== "worker") + Number(name === first.name);
    let previous = [admitted, ...approvers];
    return new Map(
        [...nodesInService(config)]
            .sort((a, b) => rank(a) - rank(b))
            .map((host) => {
                const isRunning = !joining.has(host.name);
                const dependsOn = hasRegistries(config) ? [registries(host)] : prepared(host);
                const step = hostCommand(
                    `${host.name}-runtime`,
                    { host, access, script: () => runtimeSteps(config, host) },
                    { ...optionsFor(host), dependsOn: [...dependsOn, ...(isRunning ? previous : [])] },
                );
                if (isRunning) previous = [step];
                return [host.name, step];
            }),
    );
}

function runtimeSteps(config: ClusterConfig, host: HostConfig): readonly HostScript[] {
    const role = host.role === "worker" ? "worker" : "control-plane";
    const pool = role === "worker" ? poolOf(config, host) : undefined;
    return [
        renderRuntime(role, config, pool),
        renderImages(role, config),
        renderKernel(config, host),
        renderKubelet(config, host),
    ];
}
