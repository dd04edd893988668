import { Duration } from "../../model/duration";
import type { ClusterInventory, InventoryHost } from "../../model/inventory";
import type { Clock, ClockReading } from "../base/clock";
import type { ClusterPorts } from "../ports/clusterPorts";
import type { Reachable } from "../ports/hosts";
import type { Outage } from "../ports/outages";
import { EvictionQueues } from "../drain/evictions/evictionQueues";
import type { RecoveryPorts } from "../ports/recoveryPorts";
import type { Reporter } from "../ports/report";
import type { SurgeSettings } from "../ports/pods";
import type { RunBaseline } from "../ports/runBaseline";
import type { GateFacts } from "../ports/disruptionFacts";

/**
 * How long a gate's result is valid. An older one means that this process was stopped, or its machine was suspended.
 */
export const GATE_VALIDITY = Duration.seconds(30);

/**
 * What happens if a host's pods cannot be evicted in time: the run stops (`block`), skips the host, or deletes the pods
 * (`force`).
 */
export type DrainPolicy = "block" | "skip" | "force";

/** The timeouts of a host's phases. */
export interface DisruptionDeadlines {
    /** For the open sessions of a server in `maint`. Any that remain are cut. */
    readonly sessions: Duration;
    readonly drain: Duration;
    readonly volumes: Duration;
    /** From the reboot request until SSH reports a new boot ID. */
    readonly boot: Duration;
    /** After the boot, for each of the node, its pods, the pod network and ingress to become ready. */
    readonly ready: Duration;
    /** Between hosts, for bound pods and each health check; by default the check's own. */
    readonly health?: Duration | undefined;
}

export interface DisruptionSettings extends SurgeSettings {
    readonly policy: DrainPolicy;
    /** Whether a load balancer that held the virtual IP (VIP) gets it back. */
    readonly takeAddressBack: boolean;
    /** How long a pod keeps running after its endpoints are withdrawn; not at all if left out. */
    readonly sigtermDelay?: Duration | undefined;
    /** Whether the API, a load balancer or a workload may be down with its host, if no other host can take over. */
    readonly acceptDowntime?: boolean | undefined;
    /** The outages that the key `acceptDowntime` covers: those that the cluster has with every host in service. */
    readonly acceptedOutages?: readonly Pick<Outage, "host" | "part">[] | undefined;
    /** Whether a host is refused if one of its checks would be inconclusive. */
    readonly strict?: boolean | undefined;
    /** `--disposable` */
    readonly disposable?: readonly string[] | undefined;
    /** The losses that the operator has confirmed at the prompt. */
    readonly confirmedLosses?: readonly string[] | undefined;
    /** Who has started a run with such consent. */
    readonly operator?: string | undefined;
    readonly deadlines: DisruptionDeadlines;
    readonly baseline?: RunBaseline | undefined;
    /** With the operator's CNI plugin, what each node reached when the run was planned. A strict run has it, too. */
    readonly reachable?: Readonly<Record<string, Reachable>> | undefined;
    /** By host, the keys of the verifications that failed when the run was planned. */
    readonly failedBefore?: Readonly<Record<string, readonly string[]>> | undefined;
}

/**
 * Values that a phase needs again after a crash, stored in the journal by host and key. A note is written before the
 * change that it describes, for example the boot ID before the reboot request.
 */
export interface HostNotes {
    /** @param host another host of the batch; by default this one */
    read(key: string, host?: string): string | undefined;
    /** Returns when it is on disk. */
    write(key: string, value: string): Promise<void>;
}

/**
 * What the phases of one host can use.
 *
 * A phase that finds a reason not to continue throws RefusedError, or BlockedError for pods that cannot be evicted; the
 * host is then rolled back. Any other error stops the run, and leaves the host as it is. Waits must use `ports.clock`,
 * whose pause throws if the run is interrupted while a rollback is possible.
 */
export type HostScope<C extends Context = RollingContext> = Scope<C> & { readonly host: InventoryHost };

/** What is known about a host before its run has started. */
export type HostContext<C extends Context = RollingContext> = C & { readonly host: InventoryHost };

/** The scope of a lockstep phase, which has no single host. */
export type Scope<C extends Context> = C & HostRunScope;

/** What an action supplies to the engine. */
export interface Context {
    readonly inventory: Pick<ClusterInventory, "clusterName" | "installer" | "hosts" | "outOfService" | "disposable">;
    readonly settings: unknown;
    readonly ports: { readonly clock: Clock };
    /** When the operator's token expires, if nothing renews it. No host starts shortly before. */
    readonly tokenExpiry?: Date | undefined;
}

/** The context of actions that take hosts out of service. */
export interface RollingContext extends Pick<Context, "tokenExpiry"> {
    readonly inventory: ClusterInventory;
    readonly settings: DisruptionSettings;
    readonly ports: ClusterPorts;
}

/** The context of actions that need only SSH. */
export interface RecoveryContext<Settings> {
    readonly inventory: ClusterInventory;
    readonly settings: Settings;
    readonly ports: RecoveryPorts;
}

/** What the hosts of a batch share. */
export type BatchScope = Readonly<ReturnType<typeof newBatchScope>>;

/** The shared state for a new batch. */
export function newBatchScope() {
    // One query of the cluster for all their gates, or each host would add its own load on every control plane.
    const gates: { query?: () => Promise<GateFacts> } = {};
    // `spares` is the same as `owners`, for the pods that are replaced first.
    return { owners: new EvictionQueues(), spares: new EvictionQueues(), gates };
}

/** What the engine adds to an action's context for each host or lockstep step. */
export interface HostRunScope extends BatchScope {
    /** The hosts of the batch, or of the lockstep step. */
    readonly batch: readonly string[];
    readonly runId: string;
    /**
     * For messages: the action's noun (`reboot`), the command that restarts it (`quorate reboot`), and the one that
     * resumes it.
     */
    readonly action: { readonly noun: string; readonly command: string; readonly resumeCommand: string };
    /** What is unavoidably down during the host's change; undefined for an action that allows no downtime. */
    readonly outages?: readonly Outage[] | undefined;
    readonly notes: HostNotes;
    /** Where a phase reports its progress. The last line is shown next to the phase's name. */
    readonly progress: Reporter;
    /** Whether a phase has already finished for this host, and has not been rolled back. A resumed run repeats such phases. */
    hasFinished(phase: string): boolean;
    /**
     * Whether this process has completed all phases before the change; the checks of an earlier process may be hours
     * old. If the last gate is older than {@link GATE_VALIDITY}, those phases are repeated first.
     */
    confirmOut(): Promise<boolean>;
    /** Records that a gate has passed. @param checkedAt when its successful check started */
    passedGate(checkedAt: ClockReading): void;
}
