import { Duration } from "../../../model/duration";
import { ageOf, type ClockReading, readClock } from "../../base/clock";
import { errorLine, LockHeldError, LockLostError } from "../../base/errors";
import { withLockCheck } from "../../base/lockGuard";
import { holderText, type LeaseRecord, planningText } from "../../ports/runStore";
import { held, isFree, lenderOf, type LockOptions } from "./lockClaim";

/**
 * The Lease's duration. It is longer than the API outage of a control plane's reboot, and bounds how long the lock
 * outlives its holder.
 */
const LIFETIME = Duration.seconds(60);
/** After this time, a renewal no longer shows that this run holds the lock. */
const RENEWAL_VALIDITY = LIFETIME.times(0.5);
/**
 * How long a detected API outage counts as a renewal. Short, because the API may only be unreachable from this machine.
 */
const OUTAGE_CHECK_VALIDITY = Duration.seconds(1);
/** How long a change waits for an API server to confirm the lock. */
const CONFIRM_TIMEOUT = LIFETIME.times(3);
/** How long a release is retried. An unreleased lock becomes free once its run has ended and its Lease has expired. */
const RELEASE_TIMEOUT = LIFETIME;
const RETRY_MILLISECONDS = 1000;

/**
 * The Lease that lets only one run change the cluster. It fails closed: a holder that stops renewing keeps the lock
 * until its run is resumed, aborted or unlocked (TRAPS 47), unless the Lease records that the run has changed nothing
 * yet.
 */
export class RunLock {
    private lost: LockLostError | undefined;
    private isReleased = false;
    private confirming: Promise<void> | undefined;
    /** When the run's own outage was last seen; undefined once it is over. */
    private outageSeen: ClockReading | undefined;

    private constructor(
        private readonly options: LockOptions,
        /** The holder identity that the Lease must have. */
        private holder: string,
        /** Undefined for a run that was resumed during its outage, until the API is back. */
        private record: LeaseRecord | undefined,
        private confirmed: ClockReading,
    ) {}

    /**
     * Takes the lock if it is free, or if its holder is dead and belongs to the same run, to a run that has ended, or
     * to a run that had changed nothing yet. A holder on another machine counts as dead only after one Lease duration
     * without a renewal.
     * @throws LockHeldError naming the holder
     */
    static async acquire(options: LockOptions): Promise<RunLock> {
        // The API may return while a request to it times out.
        const wasInOutage = options.isInOutage?.().catch(() => false);
        try {
            const { record, checkedAt } = await take(options);
            return new RunLock(options, record.holder, record, checkedAt);
        } catch (error) {
            if (error instanceof LockHeldError || !((await wasInOutage) || (await options.isInOutage?.()))) throw error;
            options.watch?.report("the API is down because of this run; the Lease is taken over when it is back");
            return new RunLock(options, holderText(options.holder), undefined, readClock(options.clock));
        }
    }

    /**
     * Runs one change while this run holds the lock. The lock is verified again before each of the change's commands,
     * including those of a rollback.
     * @throws LockLostError before anything more is changed
     */
    async guard<T>(change: () => Promise<T>): Promise<T> {
        // Other hosts' work can run between the check and this line, so the check may already be stale.
        do await this.verifyHeld();
        while (!this.isTrusted());
        try {
            return await withLockCheck(() => this.verifyHeld(), change);
        } catch (error) {
            // Report the lost lock, whatever error the change has made of the refused command.
            throw this.lost ?? error;
        }
    }

    /** Renews the Lease. @throws LockLostError if this run has lost it; after any other error, the holder is unknown */
    renew(): Promise<void> {
        this.confirming ??= this.confirm().finally(() => (this.confirming = undefined));
        return this.confirming;
    }

    /**
     * Releases the lock, or returns it to the run that lent it. No change is allowed after the call. It retries until
     * the release is confirmed, because a background renewal may conflict with it, and a request or its response may be
     * lost.
     * @param timeout how long it is retried while no API server responds
     * @throws LockLostError if this run had already lost the lock
     */
    async release(timeout = RELEASE_TIMEOUT): Promise<void> {
        const { store, clock, holder } = this.options;
        const end = clock.monotonic() + timeout.milliseconds;
        this.isReleased = true;
        for (let isSent = false; ;) {
            const isLast = clock.monotonic() >= end;
            try {
                await this.renew();
                isSent = true;
                const { record } = this;
                if (record && (await store.replace({ ...record, holder: record.lender, lender: "" }))) return;
            } catch (error) {
                // Only the release's response was lost: the new holder could take the lock because it was free.
                if (error instanceof LockLostError && isSent) return;
                if (error instanceof LockLostError) throw error;
                const next = `expected an API server to respond; run \`quorate unlock --run ${holder.runId}\` when one does`;
                if (isLast)
                    throw new Error(`the lock could not be released within ${timeout}: ${errorLine(error)}; ${next}`);
                await clock.pause(RETRY_MILLISECONDS);
            }
        }
    }

    /** @throws LockLostError if nothing may be changed */
    private async verifyHeld(): Promise<void> {
        this.throwIfNotHeld();
        if (this.options.isTransient !== true) this.holder = holderText(this.options.holder);
        // A renewal's response may already be stale, if this process was suspended after sending the request.
        while (!this.isTrusted() || !this.hasCurrentIdentity()) await this.confirmWithRetries();
        this.throwIfNotHeld();
    }

    /** Until the Lease records that the run has changed something, other runs may take it over. */
    private hasCurrentIdentity(): boolean {
        return this.record === undefined || this.record.holder === this.holder;
    }

    private isTrusted(): boolean {
        const { clock } = this.options;
        if (this.outageSeen && ageOf(this.outageSeen, clock) < OUTAGE_CHECK_VALIDITY.milliseconds) return true;
        return this.record !== undefined && ageOf(this.confirmed, clock) < RENEWAL_VALIDITY.milliseconds;
    }

    /**
     * Whether this run's own outage has the API down, so that no other process can take the Lease. A result is
     * discarded if this process was suspended during the check.
     */
    private async detectsOutage(): Promise<boolean> {
        const { clock } = this.options;
        const checkedAt = readClock(clock);
        const isDown = this.hasCurrentIdentity() && (await this.options.isInOutage?.()) === true;
        this.outageSeen =
            isDown && ageOf(checkedAt, clock) < RENEWAL_VALIDITY.milliseconds ? readClock(clock) : undefined;
        return isDown;
    }

    private throwIfNotHeld(): void {
        if (this.lost) throw this.lost;
        if (this.isReleased) throw new LockLostError("this run has released it");
    }

    private async confirmWithRetries(): Promise<void> {
        // During a known outage, check that first: a renewal would only time out.
        if (this.outageSeen && (await this.detectsOutage())) return;
        const { clock } = this.options;
        const end = clock.monotonic() + CONFIRM_TIMEOUT.milliseconds;
        for (;;) {
            const isLast = clock.monotonic() > end;
            try {
                return await this.renew();
            } catch (error) {
                if (error instanceof LockLostError) throw error;
                if (await this.detectsOutage()) return;
                if (isLast) {
                    throw this.lose(`no API server confirms it for ${CONFIRM_TIMEOUT} (${errorLine(error)})`);
                }
                await clock.pause(RETRY_MILLISECONDS);
            }
        }
    }

    private async confirm(): Promise<void> {
        if (this.lost) throw this.lost;
        if (this.record === undefined) {
            ({ record: this.record, checkedAt: this.confirmed } = await take(this.options).catch((error: unknown) => {
                throw error instanceof LockHeldError ? this.lose(`${error.holder} has it now`) : error;
            }));
            return;
        }
        const { store, clock, holder } = this.options;
        const checkedAt = readClock(clock);
        const renewed = await store.replace({ ...this.record, holder: this.holder, renewedAt: clock.now() });
        if (renewed !== undefined) {
            [this.record, this.confirmed] = [renewed, checkedAt];
            return;
        }
        // The conflict may come from an earlier renewal by this process, whose response was lost.
        const found = await store.read();
        if (found === undefined) throw this.lose("it was deleted");
        if (![holderText(holder), planningText(holder)].includes(found.holder))
            throw this.lose(`${found.holder || "nobody"} has it now`);
        // A renewal keeps `acquiredAt`. If that differs, another run has borrowed the lock, and may have changed the
        // cluster meanwhile.
        if (found.acquiredAt.getTime() !== this.record.acquiredAt.getTime())
            throw this.lose("another run has had it meanwhile");
        // Renew the Lease, because other processes cannot see that we have read it.
        this.record = found;
        return this.confirm();
    }

    private lose(what: string): LockLostError {
        this.lost = new LockLostError(what);
        return this.lost;
    }
}

async function take(options: LockOptions): Promise<{ record: LeaseRecord; checkedAt: ClockReading }> {
    const found = await options.store.read();
    if (found !== undefined && !(await isFree(found, options))) throw held(found, options);
    const checkedAt = readClock(options.clock);
    const lender = found === undefined ? "" : lenderOf(found, options);
    const now = options.clock.now();
    const holder = options.isPlanning === true ? planningText(options.holder) : holderText(options.holder);
    const wanted = { holder, lender, acquiredAt: now, renewedAt: now, durationSeconds: LIFETIME.wholeSeconds };
    const record = await (found === undefined
        ? options.store.create(wanted)
        : options.store.replace({ ...wanted, resourceVersion: found.resourceVersion }));
    // If another process has written the Lease first, start over: it may have released it by now.
    return record === undefined ? take(options) : { record, checkedAt };
}
