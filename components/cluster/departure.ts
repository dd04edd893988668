import type { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { type HostConfig, hostsWithRole } from "../../model/clusterConfig";
import { isInService, outOfServiceNames } from "../../model/hosts";
import { type ClusterContext, quorateCommand, reachable } from "../command/quorateCommand";

/**
 * Removes a host when it is deleted from the configuration: `quorate leave` drains it, removes its etcd member if
 * quorum allows, and resets it. This runs on the operator's machine, because a remote command would always fail for a
 * host that no longer exists (pulumi-command issue 104). Creating the resource does nothing.
 */
export function departure(
    name: string,
    host: HostConfig,
    args: ClusterContext,
    options: pulumi.CustomResourceOptions,
): local.Command {
    const { config, access } = args;
    const request = (): object => ({
        purpose: "leave",
        host: reachable(host, access),
        controlPlanes: hostsWithRole(config, "control-plane").map((other) => reachable(other, access)),
        ...(!isInService(host) && { outOfService: true }),
    });
    return quorateCommand(name, args, { on: "delete", request, hosts: [host] }, options);
}

/**
 * Tears down the cluster when it is destroyed: resets every host in parallel, without drains or gates (TRAPS 58). The
 * removals of single hosts are then skipped.
 */
export function clusterDeparture(
    name: string,
    args: ClusterContext,
    options: pulumi.CustomResourceOptions,
): local.Command {
    const { config, access } = args;
    const outOfService = outOfServiceNames(config);
    const request = (): object => ({
        purpose: "destroy",
        hosts: config.hosts.filter(isInService).map((host) => reachable(host, access)),
        ...(outOfService.length > 0 && { outOfService }),
    });
    return quorateCommand(name, args, { on: "delete", request, hosts: config.hosts }, options);
}

/**
 * Ends the interrupted removal of a host that is back in the configuration. It runs whenever the hosts change: before a
 * removal starts, and therefore again when that change is reverted.
 */
export function endedRemovals(
    name: string,
    args: ClusterContext,
    options: pulumi.CustomResourceOptions,
): local.Command {
    const { config, access } = args;
    const request = (): object => ({
        purpose: "end-removals",
        controlPlanes: hostsWithRole(config, "control-plane").map((host) => reachable(host, access)),
        hosts: config.hosts.filter(isInService).map((host) => reachable(host, access)),
    });
    return quorateCommand(name, args, { on: "create", request }, options);
}
