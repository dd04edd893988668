import { Duration } from "../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../model/inventory";
import type { Clock } from "../base/clock";
import type { ClockReading } from "../base/clockReading";
import type { ClusterPorts } from "../cluster/clusterPorts";
import type { Reachable } from "../cluster/hosts";
import type { Outage } from "../cluster/outages";
import { OwnerTurns } from "../cluster/ownerTurns";
import type { RecoveryPorts } from "../cluster/recoveryPorts";
import type { RunBaseline } from "../cluster/runBaseline";
import type { GateFacts } from "../facts/disruption/disruptionFacts";

/** What was seen of the cluster longer ago is no reason to change a host: the driver was stopped since, or its machine slept. */
export const STILL_TRUE = Duration.seconds(30);

/** What happens to a host whose pods cannot be evicted in time: the run ends, goes on without it, or deletes the pods. */
export type DrainPolicy = "block" | "skip" | "force";

/** Longest waits. */
export interface DisruptionDeadlines {
    /** Live sessions of a server in maint; what is left then is cut. */
    readonly sessions: Duration;
    readonly drain: Duration;
    readonly volumes: Duration;
    /** From the order to reboot until SSH answers with a new boot id. */
    readonly boot: Duration;
    /** From then until node, pods, pod network and ingress are ready, each. */
    readonly ready: Duration;
    /** Between hosts, for bound pods and each health check; by default the check's own. */
    readonly health?: Duration | undefined;
}

export interface DisruptionSettings {
    readonly policy: DrainPolicy;
    /** Whether a load balancer that had the virtual address gets it back. */
    readonly takeAddressBack: boolean;
    /** Whether the only pod of a Deployment is moved by making the new one first. */
    readonly surge: boolean;
    /** How long a pod keeps running after its endpoints are withdrawn; not at all if left out. */
    readonly sigtermDelay?: Duration | undefined;
    /** Whether the API, a load balancer or a workload may be down with its host, if no other host can take over. */
    readonly acceptDowntime?: boolean | undefined;
    /** Whether a host is refused if one of its checks would be inconclusive. */
    readonly strict?: boolean | undefined;
    readonly deadlines: DisruptionDeadlines;
    readonly baseline?: RunBaseline | undefined;
    /** With the operator's CNI plugin, what each node reached when the run was planned. A strict run has it, too. */
    readonly reachable?: Readonly<Record<string, Reachable>> | undefined;
    /** By host, the keys of the verifications that failed when the run was planned. */
    readonly failedBefore?: Readonly<Record<string, readonly string[]>> | undefined;
}

/**
 * What a phase wants to know again after a crash, by a key of its own; kept in the journal, per host. Written before the
 * mutation that it describes, for example the boot id before the order to reboot.
 */
export interface HostNotes {
    /** @param host another one of the batch */
    read(key: string, host?: string): string | undefined;
    /** Returns when it is on disk. */
    write(key: string, value: string): Promise<void>;
}

/** Where a phase tells what it sees; the last line stands beside the phase's name. */
export interface HostProgress {
    report(line: string): void;
    warn(line: string): void;
}

/**
 * What the phases of one host may read. A phase that finds a reason to leave the host alone throws RefusedError, or
 * BlockedError for pods that cannot be evicted: this host is then put back as it was. Any other error stops the run with
 * the host as it is. Waits use `ports.clock`: its pause throws when the run is interrupted where turning back is possible.
 */
export type HostScope<C extends Context = RollingContext> = Scope<C> & { readonly host: InventoryHost };

/** What is known about a host before its run has started. */
export type HostContext<C extends Context = RollingContext> = C & { readonly host: InventoryHost };

/** The scope of a lockstep phase, which has no single host. */
export type Scope<C extends Context> = C & TurnScope;

/** What an action brings to the engine. */
export interface Context {
    readonly inventory: Pick<ClusterInventory, "clusterName" | "installer" | "hosts" | "outOfService">;
    readonly settings: unknown;
    readonly ports: { readonly clock: Clock };
}

/** Of actions that take hosts out of service. */
export interface RollingContext {
    readonly inventory: ClusterInventory;
    readonly settings: DisruptionSettings;
    readonly ports: ClusterPorts;
}

/** Of actions that need only SSH. */
export interface RecoveryContext<Settings> {
    readonly inventory: ClusterInventory;
    readonly settings: Settings;
    readonly ports: RecoveryPorts;
}

/** What the hosts of a batch share. */
export interface BatchScope {
    readonly owners: OwnerTurns;
    /** One query of the cluster for all their gates, or each host would add its own load on every control plane. */
    readonly gates: { query?: () => Promise<GateFacts> };
}

/** For a batch that starts. */
export function newBatchScope(): BatchScope {
    return { owners: new OwnerTurns(), gates: {} };
}

/** What the engine adds. */
export interface TurnScope extends BatchScope {
    /** The hosts of the batch, or of the lockstep step. */
    readonly together: readonly string[];
    readonly runId: string;
    /** What is done with the host, as the noun of a sentence, `reboot`, how it is begun again, `quorate reboot`, and how it goes on. */
    readonly action: { readonly noun: string; readonly command: string; readonly goOn: string };
    /** What is unavoidably down during the host's change; undefined for an action that allows no downtime. */
    readonly outages?: readonly Outage[] | undefined;
    readonly notes: HostNotes;
    readonly progress: HostProgress;
    /** Whether a phase has already finished for this host, and has not been rolled back. A resumed run repeats such phases. */
    hasFinished(phase: string): boolean;
    /**
     * Whether this very driver has seen all phases before the change through: what an earlier one saw may be hours old. Where
     * the last gate has looked longer ago than {@link STILL_TRUE}, they are gone through again first.
     */
    confirmOut(): Promise<boolean>;
    /** A gate has let the host pass. @param asked when it began the look that it goes by */
    passedGate(asked: ClockReading): void;
}
