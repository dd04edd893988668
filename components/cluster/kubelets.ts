import type * as pulumi from "@pulumi/pulumi";
import { securityOf } from "../../model/cluster/security";
import { type ClusterConfig, type HostConfig, hostsWithRole } from "../../model/clusterConfig";
import { nodesInService } from "../../model/hosts";
import { renderApprover } from "../../steps/kubelet/approverScript";
import { renderKubelet } from "../../steps/kubelet/kubeletScript";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";

/** By the node's name. */
type Steps = ReadonlyMap<string, pulumi.Resource>;

export interface KubeletsArgs {
    readonly config: ClusterConfig;
    readonly access: ClusterAccess;
    /** The control plane that holds the cluster's identity: all others wait for what it hands out. */
    readonly first: HostConfig;
    /** Names of the nodes that have still to join. */
    readonly joining: ReadonlySet<string>;
    /** Comes before everything that is done on hosts that serve. */
    readonly admitted: pulumi.Resource;
    /** The container runtime of each node. */
    readonly runtimes: Steps;
}

/**
 * Gives the kubelets their settings, and returns what each node is ready by then. Kubelets that run restart one at a time. The
 * first control plane comes last, so that no controller manager expects sooner reports, and no API server a signed certificate,
 * before all kubelets have them.
 */
export function kubeletsInTurn(args: KubeletsArgs, options: pulumi.CustomResourceOptions): Steps {
    const { config, access, first, joining, admitted, runtimes } = args;
    const approvers = (securityOf(config).verifyKubelets ? hostsWithRole(config, "control-plane") : []).map((host) =>
        hostCommand(
            `${host.name}-approver`,
            { host, access, script: renderApprover(config, host) },
            { ...options, dependsOn: [runtimes.get(host.name)].filter((runtime) => runtime !== undefined) },
        ),
    );
    const others = nodesInService(config).filter(({ name }) => name !== first.name);
    const steps = new Map<string, pulumi.Resource>();
    // No kubelet restarts while containerd does on another node.
    let last = [admitted, ...[...runtimes].flatMap(([name, runtime]) => (joining.has(name) ? [] : [runtime]))];
    for (const host of [...others, first]) {
        const runs = !joining.has(host.name);
        const step = hostCommand(
            `${host.name}-kubelet`,
            { host, access, script: renderKubelet(config, host) },
            {
                ...options,
                dependsOn: [runtimes.get(host.name), ...(runs ? [...last, ...approvers] : [])].filter(
                    (before) => before !== undefined,
                ),
            },
        );
        steps.set(host.name, step);
        if (runs) last = [step];
    }
    return steps;
}
