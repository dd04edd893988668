import { randomUUID } from "node:crypto";
import type { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { type ClusterConfig, balancerHosts, etcdHosts, hostsWithRole } from "../../model/clusterConfig";
import type { ClusterAccess } from "../command/hostCommand";
import { type ClusterIdentity, quorateCommand, reachable } from "../command/quorateCommand";

export interface TurnArgs {
    readonly config: ClusterConfig;
    readonly cluster: ClusterIdentity;
    readonly access: ClusterAccess;
    /** From `turnFor`. */
    readonly turn: string;
}

/**
 * Comes before all steps on load balancers and control planes that serve, and runs when one of them does. It fails while the cluster is
 * under maintenance, naming the run, so that nothing of them is touched. Load balancers that are to leave give the virtual address
 * away.
 */
export function turnOfUp(
    name: string,
    { config, cluster, access, turn }: TurnArgs,
    options: pulumi.CustomResourceOptions,
): local.Command {
    const request = (): object => ({
        purpose: "change",
        controlPlanes: hostsWithRole(config, "control-plane").map((host) => reachable(host, access)),
        ...(config.etcd.topology === "external" && {
            etcdHosts: etcdHosts(config).map((host) => reachable(host, access)),
        }),
        loadBalancers: balancerHosts(config).map((host) => host.name),
        // Nobody reads it: another one makes it run again.
        turn,
    });
    return quorateCommand(name, { on: "create", request, hosts: [], cluster, access }, options);
}

/**
 * The same as long as there is nothing to do on those hosts. An `up` that has failed may have left some of it, so the next one
 * takes another turn, with the same steps too.
 * @param steps stands for the steps on them
 * @param recorded the turn of the last `up` that finished
 */
export function turnFor(steps: string, recorded: string | undefined): string {
    return recorded?.startsWith(`${steps}-`) ? recorded : `${steps}-${randomUUID()}`;
}
