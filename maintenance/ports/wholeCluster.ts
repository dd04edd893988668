import { z } from "zod";
import type { ClusterInventory } from "../../model/inventory";
import type { ClusterPorts } from "./clusterPorts";
import type { PodFault } from "./pods";
import type { PowerControl } from "./power";
import type { RecoveryPorts } from "./recoveryPorts";
import type { Report } from "./report";
import { lockedCommand, type RestoreLock } from "./restore";
import { runBaselineSchema } from "./runBaseline";

// What `quorate shutdown` and `quorate start` need. Both use SSH alone: a kubeconfig may depend on the cluster that is
// down, for its DNS name, its identity provider or its Pulumi backend.

/** The two commands, as the host lock names them. */
export const [SHUTDOWN_COMMAND, START_COMMAND] = ["quorate shutdown", "quorate start"];

/** Stands for the run in the cordons of every shutdown, so that `quorate start` knows them on any machine. */
export const SHUTDOWN_RUN = "shutdown";

/** Whether a host lock is that of a shutdown or a start. A shutdown keeps its lock when it has finished. */
export function isShutdownLock(lock: Pick<RestoreLock, "snapshot">): boolean {
    return [SHUTDOWN_COMMAND, START_COMMAND].includes(lockedCommand(lock));
}

/** What to do about such a lock once its process has exited. */
export const SHUTDOWN_LOCK_ADVICE = `the cluster has not been fully started since a shutdown or an outage: run \`${START_COMMAND}\``;

/** What a shutdown knows, and a start cannot read while the cluster is off. */
export const shutdownRecordSchema = z.object({
    /** The hosts that were drained or fenced; missing if that could not be read. */
    outOfService: z.array(z.string()).optional(),
    /** By host, the ID of the lock that it has until the cluster is started again, from whichever machine. */
    locks: z.record(z.string(), z.string()).optional(),
    /** The hosts whose fence agent reported "off" while they responded, so that it controls another machine. */
    wrongPower: z.array(z.string()),
    baseline: runBaselineSchema.optional(),
});

/** See {@link shutdownRecordSchema}. */
export type ShutdownRecord = z.output<typeof shutdownRecordSchema>;

/** The record of the last shutdown, on the operator's machine. */
export interface ShutdownStore {
    /** @throws StoredFormatError if it is damaged or newer */
    read(): ShutdownRecord | undefined;
    write(record: ShutdownRecord): void;
    remove(): void;
    /** The hosts that were drained or fenced when this machine last saw the cluster; undefined if it never has. */
    lastOutOfService(): readonly string[] | undefined;
}

/** Hosts and their fence agents, without the API. */
export interface Machines extends Pick<PowerControl, "status" | "on"> {
    /** @throws UnreachableError while the host is unreachable */
    bootId(host: string): Promise<string>;
    /** Why a control plane's API server is not ready; undefined if it is. */
    unreadyApiServer(host: string): Promise<string | undefined>;
    /** Stops kubelet and the API server at once. Both start at the next boot, or after 10 minutes without one. */
    stopApiServer(host: string, report: Report): Promise<void>;
    /**
     * Asks the host to shut itself down.
     * @param isForced also if a program inhibits that, or packages are half installed
     * @param stopsKubelet first, so that graceful node shutdown does not tear down the pods' volumes
     */
    powerOff(host: string, isForced: boolean, stopsKubelet?: boolean): Promise<void>;
    /** Starts a kubelet that a shutdown has stopped, without waiting. @throws RemoteError unless the host is up and stays up */
    resume(host: string): Promise<void>;
}

/** By UID, the pods that others need while they stop or start. */
export interface InfrastructurePods {
    readonly storage: ReadonlySet<string>;
    /** The backends of admission webhooks that fail closed, each with the API groups that its webhooks match. */
    readonly webhooks: ReadonlyMap<string, readonly string[]>;
}

/** The ports of a cluster whose API is up. */
export interface RunningCluster extends ClusterPorts {
    infrastructurePods(): Promise<InfrastructurePods>;
    /** Like `podFaults`, and with the workloads that have no pod on any node. */
    workloadFaults(nodes: readonly string[]): Promise<readonly PodFault[]>;
    /**
     * Exempts Nodes and Leases from each admission webhook that fails a change of this node because it cannot be called.
     * @returns the names of those webhooks
     */
    exemptFromWebhooks(node: string): Promise<readonly string[]>;
    /** Removes all such exemptions, also those of an earlier process. */
    restoreWebhooks(): Promise<void>;
    /** Keeps Kubernetes from deleting the pods of these nodes while they are down. @returns why that has failed for any pod */
    waitForNodes(nodes: readonly string[]): Promise<readonly string[]>;
    /** Undoes that for all pods, except those without a controller on nodes that are still down. */
    stopWaitingForNodes(down: readonly string[]): Promise<readonly string[]>;
}

/** A cluster that may be off. */
export interface WholeCluster {
    readonly inventory: ClusterInventory;
    readonly recovery: RecoveryPorts;
    readonly machines: Machines;
    readonly record: ShutdownStore;
    /**
     * Opens the API with the admin kubeconfig of a control plane; undefined if no API server is ready.
     * @returns the ports for an inventory, which may leave hosts out
     */
    connect(): Promise<((inventory: ClusterInventory) => RunningCluster) | undefined>;
}
