import { uptime } from "node:os";
import { Duration } from "../../../model/duration";
import { ageOf, type ClockReading, readClock } from "../../base/clock";
import { withLockCheck } from "../../base/lockGuard";
import { LockHeldError, LockLostError, RefusedError } from "../../base/errors";
import { machineName } from "../../base/machineName";
import { onAllHosts } from "../../base/concurrently";
import { holderText, parseHolder } from "../../ports/runStore";
import { hostLocks, type RecoveryPorts, type Survey } from "../../ports/recoveryPorts";
import { lockedCommand, type RestoreLock, storedCommand } from "../../ports/restore";
import { isShutdownLock, SHUTDOWN_LOCK_ADVICE } from "../../ports/wholeCluster";
import { isAliveHere, ownHolder } from "./lease";

// The host lock: a file on the control planes and etcd hosts that names the command in progress. Commands that stop the
// API, such as a restore, use it because the Lease is unavailable meanwhile.

/**
 * A command that takes the host lock, and how it treats the locks of other interrupted commands. It always takes over
 * its own.
 */
export interface Operation {
    /** As the lock names it, with the arguments that `quorate resume` needs. */
    readonly command: string;
    /** Commands whose unfinished work it continues or supersedes. */
    readonly takesOver?: RegExp;
    /** Commands that may need this one before they can continue. They keep their lock. */
    readonly unblocks?: RegExp;
    /**
     * Set for a command that is not a recovery. It is refused if a run has stopped half-way, or the Lease cannot be
     * read.
     */
    readonly isRoutine?: true;
}

/** Commands that leave data half changed when they are interrupted. Any operation may take the lock of the others. */
const UNFINISHED = /^quorate (restore|recover|etcd replace)\b/;

/** What an operation finds on the hosts. */
export interface LockState extends Survey {
    /** The locks that it takes over. */
    readonly replaced: readonly RestoreLock[];
    /** The one among those locks whose command has left data half changed, if any. */
    readonly interrupted: RestoreLock | undefined;
}

/** Whether the command that has left a lock has left data half changed. */
export function isUnfinished(lock: RestoreLock): boolean {
    return UNFINISHED.test(lockedCommand(lock));
}

/**
 * Which lock counts if hosts have different ones, as after a command was killed while it took over a lock. Earlier
 * entries take over from later ones.
 */
const PRECEDENCE = [/^quorate restore --undo/, /^quorate (restore|recover)/, UNFINISHED, /^/];

/** The lock that `quorate resume` and `quorate abort` deal with. */
export function firstLock(survey: Survey): RestoreLock | undefined {
    return PRECEDENCE.flatMap((pattern) => locksOf(survey).filter((lock) => pattern.test(lockedCommand(lock))))[0];
}

function locksOf({ storedState }: Survey): RestoreLock[] {
    return [...storedState.values()].flatMap(({ claim }) => claim ?? []);
}

/**
 * Decides which of the locks on the hosts an operation takes over.
 * @param takeOver whether the operator has confirmed that a holder on another machine is gone
 * @throws LockHeldError for a holder that may be alive
 * @throws RefusedError for an interrupted command that has to be finished first
 */
export function lockState(survey: Survey, operation: Operation, takeOver: boolean): LockState {
    const { command, takesOver, unblocks, isRoutine } = operation;
    const isMemberCommand = /^quorate etcd (move-leader|promote|remove)/.test(command);
    const replaced = locksOf(survey).filter((lock) => {
        const other = lockedCommand(lock);
        // Safe without a liveness check: a member replacement that is still running holds the Lease.
        if (isMemberCommand && unblocks?.test(other)) return false;
        // A shutdown keeps its lock, and the start may need a recovery first. One that still runs elsewhere stops at its next check.
        if (isShutdownLock(lock) && isRoutine) throw heldBy(lock);
        if (isShutdownLock(lock) && !isRunningHere(lock)) return true;
        if (!takeOver && !isGone(lock)) throw heldBy(lock);
        if (other === command || !UNFINISHED.test(other) || takesOver?.test(other)) return true;
        if (unblocks?.test(other)) return false;
        const next = "finish it with `quorate resume`, or roll it back with `quorate abort`";
        throw new RefusedError(command, [`\`${other}\` was interrupted`], next);
    });
    const interrupted = firstLock(survey);
    const isOurs = interrupted !== undefined && isUnfinished(interrupted) && replaced.includes(interrupted);
    return { ...survey, replaced, interrupted: isOurs ? interrupted : undefined };
}

/**
 * For commands that take no host lock themselves. The plan reports unreachable hosts.
 * @throws LockHeldError, StoredFormatError
 */
export async function refuseHostLock<Host>(
    hosts: readonly Host[],
    read: (host: Host) => Promise<RestoreLock | undefined>,
): Promise<void> {
    const [lock] = await hostLocks(hosts, read);
    if (lock !== undefined) throw heldBy(lock);
}

function isGone({ holder }: RestoreLock): boolean {
    return parseHolder(holder)?.machine === machineName() && !isAliveHere(holder);
}

/** A power cut reboots this machine too, after which another process may have the holder's PID. */
function isRunningHere({ holder, since }: RestoreLock): boolean {
    return isAliveHere(holder) && Date.parse(since) > Date.now() - uptime() * 1000;
}

/** The error that names a host lock's holder, with advice. */
export function heldBy(lock: RestoreLock): LockHeldError {
    const command = `\`${lockedCommand(lock)}\``;
    if (isShutdownLock(lock)) {
        const advice = isRunningHere(lock) ? `wait until ${command} has finished` : SHUTDOWN_LOCK_ADVICE;
        return new LockHeldError(lock.holder, new Date(lock.since), advice);
    }
    const next = isGone(lock)
        ? `${command} was interrupted: finish it with \`quorate resume\`, or roll it back with \`quorate abort\``
        : `wait until ${command} has finished; if that process is gone, run \`quorate resume --take-over\` or \`quorate abort --take-over\``;
    return new LockHeldError(lock.holder, new Date(lock.since), next);
}

/** The lock that a plan needs. */
export interface HostLockRequest {
    readonly hosts: readonly string[];
    readonly command: string;
    /** Names the data that the operation stages and sets aside. */
    readonly id: string;
    /** Whether the lock stays when the run ends, for the command that has to follow. */
    readonly isKept?: () => boolean;
}

/**
 * How long a check of the lock stays valid for sending commands. A live holder whose lock is taken over therefore stops
 * within this time.
 */
const CHECK_VALIDITY = Duration.seconds(2);

/** How long a check is retried while no host responds. */
const CONFIRM_TIMEOUT = Duration.seconds(30);

type Store = Pick<RecoveryPorts, "clock"> & {
    readonly restore: Pick<RecoveryPorts["restore"], "storedState" | "claim" | "release">;
};

/** A file on each of some hosts that names the command in progress. It stays when the process dies. */
export class HostLock {
    private confirmed: ClockReading | undefined;
    private confirming: Promise<void> | undefined;
    private lost: LockLostError | undefined;

    private constructor(
        private readonly store: Store,
        private readonly hosts: readonly string[],
        private readonly lock: RestoreLock,
        private readonly isKept = () => false,
    ) {}

    /**
     * Writes the lock, then reads the other hosts: of two commands that start at the same time, at least one finds the other.
     * @throws LockHeldError when another command was faster; the hosts then have the locks that they had before
     */
    static async acquire(store: Store, wanted: HostLockRequest, runId: string, found: LockState): Promise<HostLock> {
        const { restore, clock } = store;
        const since = clock.now().toISOString();
        const lock = {
            id: wanted.id,
            snapshot: storedCommand(wanted.command),
            holder: holderText(ownHolder(runId)),
            since,
        };
        const before = (host: string) => found.storedState.get(host)?.claim;
        const isReplaced = (host: string) => found.replaced.some((other) => other === before(host));
        const hosts = [...found.storedState.keys()].filter(
            (host) => isReplaced(host) || (wanted.hosts.includes(host) && before(host) === undefined),
        );
        const others = [...found.storedState.keys()].filter(
            (host) => !hosts.includes(host) && before(host) === undefined,
        );
        try {
            const written: RestoreLock[] = [];
            await onAllHosts(hosts, async (host) => written.push(await restore.claim(host, lock, before(host))));
            const winner = written.find(({ holder }) => holder !== lock.holder);
            if (winner !== undefined) throw heldBy(winner);
            await refuseHostLock(others, async (host) => (await restore.storedState(host)).claim);
        } catch (error) {
            await onAllHosts(hosts, (host) => {
                const previous = before(host);
                return previous === undefined ? restore.release(host, lock) : restore.claim(host, previous, lock);
            }).catch(() => undefined);
            throw error;
        }
        if (!found.replaced.every(isGone)) await clock.pause(CHECK_VALIDITY.times(2).milliseconds);
        return new HostLock(store, hosts, lock, wanted.isKept);
    }

    /** Checks the lock now, and again before the change's commands. @throws LockLostError */
    async guard<T>(change: () => Promise<T>): Promise<T> {
        this.confirmed = undefined;
        await this.check();
        try {
            return await withLockCheck(() => this.check(), change);
        } catch (error) {
            throw this.lost ?? error;
        }
    }

    /** Releases the lock, except on hosts where another command has taken it over. */
    async release(): Promise<void> {
        if (!this.isKept()) await onAllHosts(this.hosts, (host) => this.store.restore.release(host, this.lock));
    }

    private async check(): Promise<void> {
        const isTrusted =
            this.confirmed !== undefined && ageOf(this.confirmed, this.store.clock) < CHECK_VALIDITY.milliseconds;
        if (!isTrusted && !this.lost)
            await (this.confirming ??= this.confirm().finally(() => (this.confirming = undefined)));
        if (this.lost) throw this.lost;
    }

    /** Waits only for a majority, so that a host that has died does not slow down every command. */
    private async confirm(end = this.store.clock.monotonic() + CONFIRM_TIMEOUT.milliseconds): Promise<void> {
        const { clock } = this.store;
        const checkedAt = readClock(clock);
        let confirmations = 0;
        await new Promise<void>((resolve) => {
            const reads = this.hosts.map(async (host) => {
                const { claim } = await this.store.restore.storedState(host);
                if (claim?.holder !== this.lock.holder)
                    this.lost ??= new LockLostError(`${claim?.holder ?? "nobody"} has it now on ${host}`);
                if (this.lost || ++confirmations * 2 > this.hosts.length) resolve();
            });
            void Promise.allSettled(reads).then(() => resolve());
        });
        if (confirmations > 0 || this.hosts.length === 0) this.confirmed = checkedAt;
        else if (!this.lost && clock.monotonic() < end) await clock.pause(1000).then(() => this.confirm(end));
        else this.lost ??= new LockLostError(`none of ${this.hosts.join(", ")} confirms it`);
    }
}
