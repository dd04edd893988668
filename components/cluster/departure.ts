import type { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import type { HostConfig } from "../../model/clusterConfig";
import { isInService, outOfServiceNames } from "../../model/hosts";
import type { ClusterAccess } from "../command/hostCommand";
import { type ClusterIdentity, quorateCommand, reachable } from "../command/quorateCommand";

export interface DepartureArgs {
    readonly host: HostConfig;
    readonly cluster: ClusterIdentity;
    readonly controlPlanes: readonly HostConfig[];
    readonly access: ClusterAccess;
}

/**
 * What happens when a host leaves the configuration: `quorate leave` drains it, takes it out of etcd behind the quorum
 * gates, and resets it. It runs on the operator's machine, because a command on the host itself could only fail when the
 * host is gone (pulumi-command issue 104). Nothing happens when it is created.
 */
export function departure(name: string, args: DepartureArgs, options: pulumi.CustomResourceOptions): local.Command {
    const { host, controlPlanes, cluster, access } = args;
    const request = (): object => ({
        purpose: "leave",
        host: reachable(host, access),
        controlPlanes: controlPlanes.map((other) => reachable(other, access)),
        ...(!isInService(host) && { outOfService: true }),
    });
    return quorateCommand(name, { on: "delete", request, hosts: [host], cluster, access }, options);
}

/**
 * What happens when the whole cluster is destroyed: every host is reset at once, without drains and gates (TRAPS 58). The
 * hosts' own departures are deleted with it.
 */
export function clusterDeparture(
    name: string,
    hosts: readonly HostConfig[],
    cluster: ClusterIdentity,
    access: ClusterAccess,
    options: pulumi.CustomResourceOptions,
): local.Command {
    const outOfService = outOfServiceNames({ hosts: [...hosts] });
    const request = (): object => ({
        purpose: "destroy",
        hosts: hosts.filter(isInService).map((host) => reachable(host, access)),
        ...(outOfService.length > 0 && { outOfService }),
    });
    return quorateCommand(name, { on: "delete", request, hosts, cluster, access }, options);
}
