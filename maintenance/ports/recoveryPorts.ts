import { type ClusterInventory, hasMember, inventoryHosts } from "../../model/inventory";
import { StoredFormatError } from "../../model/storedFormat";
import type { Clock } from "../base/clock";
import { errorLine } from "../base/errors";
import type { BalancerControl } from "./balancers";
import type { CertificateControl } from "./certificates";
import type { DrainRecord } from "./drains";
import type { EtcdControl, EtcdStatus, MembershipChanges, MembershipReadings } from "./etcd";
import type { EtcdMaintenance } from "./etcdMaintenance";
import type { Recovery } from "./recovery";
import type { Replacement } from "./replacement";
import type { Report } from "./report";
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
    /** Why a control plane's API server is not ready; undefined when it is. */
    unreadyApiServer(host: string): Promise<string | undefined>;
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
interface MemberStatus extends Pick<EtcdStatus, "learner" | "leaderId"> {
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
    return hosts.filter((_, index) => why[index] === undefined);
}

/** Higher than any cluster's average write rate. */
const REVISIONS_PER_SECOND = 10_000;
/** The revision bump if the clock is wrong. It exceeds the number of writes between a snapshot and its restore. */
const MINIMUM_BUMP = 1_000_000_000;

/** What is known about a cluster's past. */
interface ClusterHistory {
    /** The IDs of earlier restores. */
    readonly ids: readonly string[];
    /** The highest known revision. */
    readonly revision: number;
}

/** The IDs of the restores and recoveries that have left data on a host. */
export function restoreIdsOf({ made, kept }: Pick<StoredRestoreState, "made" | "kept">): string[] {
    return [...made, ...kept];
}

/**
 * A restore's ID: its start time in seconds, in hexadecimal, so later restores have higher IDs on every machine. If a
 * clock is or was wrong, a later time is used, so that the revisions derived from the ID exceed all earlier ones.
 */
export function restoreId(now: Date, { ids, revision }: ClusterHistory = { ids: [], revision: 0 }): string {
    const times = ids.filter((id) => /^[0-9a-f]+$/.test(id)).map((id) => Number.parseInt(id, 16));
    const reached = Math.max(Math.ceil(revision / REVISIONS_PER_SECOND), ...times);
    const least = reached + MINIMUM_BUMP / REVISIONS_PER_SECOND;
    return Math.max(Math.floor(now.getTime() / 1000), least).toString(16);
}

/**
 * How far etcd's revision is raised above the snapshot's. A client that has seen a higher revision than the cluster's
 * would receive no watch events until the cluster catches up. So the new revision is derived from the restore's time,
 * and exceeds that of every earlier restore, even from the same snapshot. It is the same on all members, whenever their
 * data is built.
 * @param revision the snapshot's revision
 */
export function revisionBump(id: string, revision: number): number {
    return Math.max(MINIMUM_BUMP, Number.parseInt(id, 16) * REVISIONS_PER_SECOND - revision);
}

/** A revision that separates the objects of a restore's snapshot from all that are written after the restore. */
export function revisionBefore(id: string): number {
    return Number.parseInt(id, 16) * REVISIONS_PER_SECOND - MINIMUM_BUMP;
}

/** One difference between the stack and reality. */
export interface Drift {
    /** Where it is repaired; for an API object, the control plane that applies it. */
    readonly host: string;
    readonly kind: "file" | "manifest" | "unit" | "sysctl" | "module" | "package" | "object" | "taint" | "node";
    /** A path, a unit, `Deployment kube-system/coredns`. */
    readonly name: string;
    readonly summary: string;
    /** The lines that a repair removes (`-`) and adds (`+`); empty where they could hold a secret. */
    readonly changes: readonly string[];
    /** The step that repairs it (steps/drift/driftScripts.ts); null if `quorate reconcile` cannot. */
    readonly step: string | null;
}

/** The steps whose objects belong to the whole cluster, although one control plane applies them. */
export const CLUSTER_STEPS: readonly string[] = ["addons", "nodes"];

/** The differences of one host, or of all hosts. */
export interface Comparison {
    readonly drift: readonly Drift[];
    /** What could not be compared, and why. */
    readonly unknown: readonly string[];
}

/** Compares hosts with the baseline that `pulumi up` has recorded on them, and repairs them. */
export interface DriftControl {
    /** Never throws: an unreachable host is unknown. */
    compare(host: string): Promise<Comparison>;
    /** Whether a control plane reaches a ready API server at the cluster's endpoint. Never throws. */
    reachesApi(host: string): Promise<boolean>;
    /** @returns the paths on the host at which it has saved the edits that it reverted */
    repair(host: string, drift: readonly Drift[], report: Report): Promise<readonly string[]>;
}
