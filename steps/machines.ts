import { createHash } from "node:crypto";
import type { ClusterConfig, HostConfig } from "../model/clusterConfig";
import { hostNetworks, isInService } from "../model/hosts";
import type { ClusterInventory, InventoryHost } from "../model/inventory";

/**
 * The recorded inventory, if the cluster has been bootstrapped. An `up --target` on a new stack also records hosts, but
 * no CA.
 */
export function formedCluster(recorded: ClusterInventory | undefined): ClusterInventory | undefined {
    return recorded?.caHash ? recorded : undefined;
}

/**
 * Whether a successful `up` has recorded this exact machine. A different address, host key or instance ID means another
 * machine; an instance ID that only one side has does not.
 */
export function isRecordedMachine(recorded: ClusterInventory | undefined, host: HostConfig): boolean {
    const before = recorded?.hosts.find(({ name }) => name === host.name);
    if (before?.address !== host.address || keyOf(before.ssh.hostKey ?? "") !== keyOf(host.hostKey)) return false;
    return before.instanceId === undefined || host.instanceId === undefined || before.instanceId === host.instanceId;
}

/** The recorded hosts whose firewalls must trust a host's network before it joins; none if a recorded host is in that network. */
export function mustTrustFirst(
    config: ClusterConfig,
    recorded: ClusterInventory | undefined,
    host: HostConfig,
): readonly HostConfig[] {
    const network = hostNetworks(config).find((cidr) => cidr.contains(host.address));
    if (recorded === undefined || recorded.hosts.some(({ address }) => network?.contains(address))) return [];
    return config.hosts.filter((other) => isInService(other) && isRecordedMachine(recorded, other));
}

/** A recorded machine, and the configured one that has its name or, failing that, its address. */
export interface Replacement {
    readonly before: InventoryHost;
    readonly successor: HostConfig;
}

/** The machines of a formed cluster that cannot stay in it while their successors join. */
export function replacements(
    { hosts }: Pick<ClusterConfig, "hosts">,
    recorded: ClusterInventory | undefined,
): readonly Replacement[] {
    return (formedCluster(recorded)?.hosts ?? []).flatMap((before) => {
        const namesake = hosts.find(({ name }) => name === before.name);
        if (namesake !== undefined && isRecordedMachine(recorded, namesake)) return [];
        const successor = namesake ?? hosts.find(({ address }) => address === before.address);
        return successor === undefined ? [] : [{ before, successor }];
    });
}

/** Whether the successor has another address, so that the previous machine may still be running. */
export function hasNewAddress({ before, successor }: Replacement): boolean {
    return before.address !== successor.address;
}

/**
 * The replacements whose previous machine must be removed before the successor is set up. At the same address, the successor's join
 * does that itself, but it waits for all other etcd members, so it cannot when several are replaced.
 */
export function removedFirst(config: ClusterConfig, recorded: ClusterInventory | undefined): readonly Replacement[] {
    const all = replacements(config, recorded).filter(({ successor }) => isInService(successor));
    const members = all.filter(({ before }) => recorded?.etcd.members.some(({ host }) => host === before.name));
    return all.filter((each) => hasNewAddress(each) || (members.length > 1 && members.includes(each)));
}

/** A digest of the machines behind hosts. A step that has it among its settings reruns when one of them is replaced. */
export function machines(hosts: readonly HostConfig[]): string {
    return createHash("sha256").update(hosts.map(machine).join("\n")).digest("hex").slice(0, 16);
}

/** Identifies a machine to a step: name, key type, key, address and any instance ID. */
export function machine({ name, hostKey, address, instanceId }: HostConfig): string {
    return [name, keyOf(hostKey), address, ...(instanceId === undefined ? [] : [instanceId])].join(" ");
}

/** A host key's type and key, without its comment. */
function keyOf(line: string): string {
    return line.split(" ", 2).join(" ");
}
