/** The Lease as it is stored. */
export interface LeaseRecord {
    /** The holder's identity; empty if the lock was released. */
    readonly holder: string;
    /**
     * The stopped run from which the holder has borrowed the lock, and to which it reverts when the holder's Lease
     * expires. Empty if the lock is not borrowed.
     */
    readonly lender: string;
    readonly acquiredAt: Date;
    readonly renewedAt: Date;
    readonly durationSeconds: number;
    /** For optimistic concurrency in `replace`. */
    readonly resourceVersion: string;
}

/**
 * The cluster lock: the Lease `quorate-maintenance` in kube-system. Each method sends one request to any reachable API
 * server, without retries.
 */
export interface RunLease {
    /** Undefined if the Lease does not exist. */
    read(): Promise<LeaseRecord | undefined>;
    /** Undefined if another client created it first. */
    create(record: Omit<LeaseRecord, "resourceVersion">): Promise<LeaseRecord | undefined>;
    /** Undefined if it was changed since `resourceVersion`, or deleted. */
    replace(record: LeaseRecord): Promise<LeaseRecord | undefined>;
}

/** The ConfigMap `quorate-run` in kube-system: the run's status as one text, for other machines to read. */
export interface RunMirror {
    /** Undefined if the ConfigMap does not exist. */
    read(): Promise<string | undefined>;
    write(text: string): Promise<void>;
    /** Succeeds if it is already gone. */
    remove(): Promise<void>;
    /** Signs a text with a key that only root on a control plane can derive. @throws Error if none responds */
    sign(text: string): Promise<string>;
    /** From the ConfigMap `quorate-aborted`: the latest runs that were aborted without their journal, and by whom. */
    readAborted(): Promise<Readonly<Record<string, string>>>;
    writeAborted(record: Readonly<Record<string, string>>): Promise<void>;
}

/** Who holds the lock. */
export interface LockHolder {
    readonly user: string;
    readonly machine: string;
    readonly pid: number;
    readonly runId: string;
}

const PLANNING = " planning";
const NOTATION = new RegExp(`^(\\S+)@(\\S+) pid (\\d+) run (\\S+?)(?:${PLANNING})?$`);

/** The holder's identity in the Lease, for example `ann@bastion pid 4711 run 20261121-220000-9f3a`. */
export function holderText({ user, machine, pid, runId }: LockHolder): string {
    return `${user}@${machine} pid ${pid} run ${runId}`;
}

/**
 * The holder's identity while the run has changed nothing yet. If such a run is killed, it needs no resume or abort.
 */
export function planningText(holder: LockHolder): string {
    return `${holderText(holder)}${PLANNING}`;
}

/** Whether a holder identity is that of a run that had changed nothing yet. */
export function isPlanning(text: string): boolean {
    return parseHolder(text) !== undefined && text.endsWith(PLANNING);
}

/** Parses a holder identity; undefined if quorate did not write it. */
export function parseHolder(text: string): LockHolder | undefined {
    const [, user, machine, pid, runId] = NOTATION.exec(text) ?? [];
    if (user === undefined || machine === undefined || runId === undefined) return undefined;
    return { user, machine, pid: Number(pid), runId };
}

const PREFIX = "leave-";

/** The run ID that `pulumi up` uses to check that load balancers and control planes may be changed. */
export const CHANGE_RUN = "change";

/**
 * The ID of the run that removes this host. It is the same in every `pulumi up`, so a retry takes over the lock and the
 * cordon of an interrupted attempt.
 */
export function departureRun(host: string): string {
    return `${PREFIX}${host}`;
}

/**
 * Whether a run is part of a `pulumi up`. Such a run needs no resume, and other runs may start once its process is
 * dead.
 */
export function isUpRun(runId: string): boolean {
    return runId === CHANGE_RUN || runId.startsWith(PREFIX);
}
