import { randomUUID } from "node:crypto";
import type { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { balancerHosts, etcdHosts, hostsWithRole } from "../../model/clusterConfig";
import { type ClusterContext, quorateCommand, reachable } from "../command/quorateCommand";

export interface UpGuardArgs extends ClusterContext {
    /** Identifies the pending change to load balancers and control planes; from {@link pendingChangeId}. */
    readonly turn: string;
}

/**
 * The step that guards a running cluster's load balancers and control planes. It runs before their steps, whenever one
 * of them changes. If a maintenance run is in progress, it fails and names the run, so that none of those hosts is
 * changed. It also moves the virtual IP (VIP) away from load balancers that are about to be removed.
 */
export function upGuard(name: string, args: UpGuardArgs, options: pulumi.CustomResourceOptions): local.Command {
    const { config, access, turn } = args;
    const request = (): object => ({
        purpose: "change",
        controlPlanes: hostsWithRole(config, "control-plane").map((host) => reachable(host, access)),
        ...(config.etcd.topology === "external" && {
            etcdHosts: etcdHosts(config).map((host) => reachable(host, access)),
        }),
        loadBalancers: balancerHosts(config).map((host) => host.name),
        // Never read. A new value reruns the step.
        turn,
    });
    return quorateCommand(name, args, { on: "create", request }, options);
}

/**
 * An ID that stays the same while the steps on load balancers and control planes are unchanged. A failed `pulumi up`
 * may have left some of them undone, so the next attempt gets a new ID, even for the same steps.
 * @param steps a digest of those steps
 * @param recorded the ID of the last successful `pulumi up`
 */
export function pendingChangeId(steps: string, recorded: string | undefined): string {
    return recorded?.startsWith(`${steps}-`) ? recorded : `${steps}-${randomUUID()}`;
}
