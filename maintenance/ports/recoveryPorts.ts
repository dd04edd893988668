import { type ClusterInventory, hasMember, inventoryHosts } from "../../model/inventory";
import { StoredFormatError } from "../../model/storedFormat";
import type { Clock } from "../base/clock";
import { errorLine } from "../base/errors";
import type { BalancerControl } from "./balancers";
import type { CertificateControl } from "./certificates";
import type { DrainRecord } from "./drains";
import type { DriftControl } from "./drift";
import type { EtcdControl } from "./etcd";
import type { EtcdMaintenance } from "./etcdMaintenance";
import type { MembershipChanges, MembershipReadings } from "./membership";
import type { Recovery } from "./recovery";
import type { Replacement } from "./replacement";
import type { RestoreChanges, RestoreLock, RestoreReadings, StoredRestoreState } from "./restore";
import type { RunLease } from "./runStore";
import type { Snapshots } from "./snapshots";

/** The parts of a cluster that SSH alone can reach, for commands that must work while the API is down. */
export interface RecoveryPorts {
    readonly clock: Clock;
    readonly etcd: EtcdControl;
    readonly membership: MembershipReadings & MembershipChanges;
    readonly etcdMaintenance: EtcdMaintenance;
    readonly restore: RestoreReadings & RestoreChanges;
    readonly replacement: Replacement;
    readonly recovery: Recovery;
    readonly snapshots: Snapshots;
    readonly balancers: BalancerControl;
    readonly drift: DriftControl;
    readonly certificates: Pick<CertificateControl, "onHost" | "prepare" | "renewInPlace">;
    /** What a host's etcd member reports about itself, also without quorum. */
    memberStatus(host: string): Promise<MemberStatus>;
    /** Why a control plane's API server is not ready; empty when it is. */
    unreadyApiServer(host: string): Promise<string>;
    /**
     * Reads all control planes and etcd hosts. Until the next survey, commands to an unreachable one fail at once.
     * @throws StoredFormatError for a host lock that cannot be read
     */
    survey(): Promise<Survey>;
    /** The maintenance Lease, through SSH tunnels; undefined when no API server is ready. */
    lease(): Promise<{ readonly store: RunLease; close(): void } | undefined>;
    /** The drained hosts, through SSH tunnels; empty when the API cannot be read. */
    drains(): Promise<DrainRecord>;
}

/** An etcd member's own view of its state. */
export interface MemberStatus {
    readonly learner: boolean;
    readonly leaderId: string | undefined;
    /** It has the alarm CORRUPT. */
    readonly isCorrupt: boolean;
}

/** Each control plane and etcd host is in one of the two maps. */
export interface Survey {
    readonly storedState: ReadonlyMap<string, StoredRestoreState>;
    readonly failures: ReadonlyMap<string, unknown>;
}

/** The hosts that may have a host lock. */
export function lockableHosts(inventory: Pick<ClusterInventory, "hosts" | "etcd">): string[] {
    const servers = serverHosts(inventory);
    return inventory.hosts
        .map(({ name }) => name)
        .filter((name) => servers.includes(name) || hasMember(inventory, name));
}

/** The control planes and the dedicated etcd hosts. */
export function serverHosts({ hosts }: Pick<ClusterInventory, "hosts">): string[] {
    return hosts.filter(({ role }) => role === "control-plane" || role === "etcd").map(({ name }) => name);
}

/** The host locks on those hosts that respond. @throws StoredFormatError for one that cannot be read: it is still a lock */
export async function hostLocks<Host>(
    hosts: readonly Host[],
    read: (host: Host) => Promise<RestoreLock | undefined>,
): Promise<RestoreLock[]> {
    const unlessUnreadable = (error: unknown): undefined => {
        if (error instanceof StoredFormatError) throw error;
    };
    return (await Promise.all(hosts.map((host) => read(host).catch(unlessUnreadable)))).flatMap((lock) => lock ?? []);
}

/** Control planes whose API server is ready. */
export async function servingHosts(
    inventory: ClusterInventory,
    ports: Pick<RecoveryPorts, "unreadyApiServer">,
): Promise<string[]> {
    const hosts = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
    const why = await Promise.all(hosts.map((host) => ports.unreadyApiServer(host).catch(errorLine)));
    return hosts.filter((_, index) => why[index] === "");
}
