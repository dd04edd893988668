import { Duration } from "../../../model/duration";
import { ageOf, type ClockReading, readClock } from "../../base/clockReading";
import { errorLine } from "../../base/errorLine";
import { fenced } from "../../base/fence";
import { LockHeldError, LockLostError } from "../../base/lockErrors";
import { holderText, type LockHolder, planningText } from "../../cluster/lockHolder";
import type { LeaseRecord } from "../../cluster/runStore";
import { held, isFree, lenderOf, type LockOptions } from "./lockClaim";

/** Longer than a control plane's reboot keeps the API away; the lock outlives its renewer by no more than this (F46). */
const LIFETIME = Duration.seconds(60);
/** A renewal this old is no longer proof that the lock is ours. */
const TRUSTED = LIFETIME.times(0.5);
/** The API may only be unreachable from this machine, so an outage is checked again before each command. */
const OUTAGE_TRUSTED = Duration.seconds(1);
/** How long a mutation waits for an API server that can say whose the lock is. */
const PATIENCE = LIFETIME.times(3);
/** How long a release is tried. A lock that stays is free once its run has ended and it was silent for as long again. */
const RELEASE_PATIENCE = LIFETIME;
const RETRY_MILLISECONDS = 1000;

/**
 * The one run that may change the cluster: a Lease with our name, renewed. It fails closed: a holder that has gone silent
 * keeps the lock until its own run is resumed, aborted or unlocked (TRAPS 47), unless the Lease itself says that nothing was
 * changed yet.
 */
export class RunLock {
    private lost: LockLostError | undefined;
    private isGivenUp = false;
    private confirming: Promise<void> | undefined;
    private confirmed: ClockReading;
    /** When the run's own outage was last seen; undefined once it is over. */
    private outageSeen: ClockReading | undefined;

    private constructor(
        private readonly options: LockOptions,
        /** As the Lease has to name it. */
        private holder: string,
        /** Undefined for a run that was resumed during its outage, until the API is back. */
        private record: LeaseRecord | undefined,
        asked: ClockReading,
    ) {
        this.confirmed = asked;
    }

    /**
     * Takes the lock when nobody has it, or when a dead process has it: of the run of the same id, of one that has ended, or
     * of one that had changed nothing yet. Whether a process of another machine is dead is watched for up to the lock's lifetime.
     * @throws LockHeldError naming the holder
     */
    static async acquire(options: LockOptions): Promise<RunLock> {
        // The API may return while a request to it times out.
        const wasInOutage = options.isInOutage?.().catch(() => false);
        try {
            const { record, asked } = await take(options);
            return new RunLock(options, record.holder, record, asked);
        } catch (error) {
            if (error instanceof LockHeldError || !((await wasInOutage) || (await options.isInOutage?.()))) throw error;
            options.watch?.report("the API is down because of this run; the Lease is taken over when it is back");
            return new RunLock(options, holderText(options.holder), undefined, readClock(options.clock));
        }
    }

    /**
     * Runs one change, provided that the lock is ours now. A long one goes on for as long only: before each of its commands
     * the lock is looked at again, also before those that would put something back.
     * @throws LockLostError before anything more is changed
     */
    async guard<T>(change: () => Promise<T>): Promise<T> {
        // Other hosts have their turn between the end of a look and this line.
        do await this.look();
        while (!this.isTrusted());
        try {
            return await fenced(() => this.look(), change);
        } catch (error) {
            // Whatever the change has made of a command that was refused.
            throw this.lost ?? error;
        }
    }

    /** Renews. @throws LockLostError when it is not ours any more; any other error leaves open whose it is */
    renew(): Promise<void> {
        this.confirming ??= this.confirm().finally(() => (this.confirming = undefined));
        return this.confirming;
    }

    /**
     * Gives it up, or back to the run that has lent it; from the call on nothing more is changed under it. It is tried until it is
     * known to be done: a renewal in the background may be faster, and requests or their answers may be lost.
     * @param patience how long it is tried while no API server answers
     * @throws LockLostError when it was not ours any more
     */
    async release(patience = RELEASE_PATIENCE): Promise<void> {
        const { store, clock } = this.options;
        const end = clock.monotonic() + patience.milliseconds;
        this.isGivenUp = true;
        for (let isSent = false; ;) {
            const isLast = clock.monotonic() >= end;
            try {
                await this.renew();
                isSent = true;
                const { record } = this;
                if (record && (await store.replace({ ...record, holder: record.lender, lender: "" }))) return;
            } catch (error) {
                // Only the answer was lost: whoever has it now could take it because it was free.
                if (error instanceof LockLostError && isSent) return;
                if (error instanceof LockLostError) throw error;
                if (isLast) throw unreleased(this.options.holder, patience, error);
                await clock.pause(RETRY_MILLISECONDS);
            }
        }
    }

    /** @throws LockLostError when nothing may be changed */
    private async look(): Promise<void> {
        this.refuseWhenGone();
        if (this.options.isTransient !== true) this.holder = holderText(this.options.holder);
        // The answer to a renewal may be old when it is read: the driver has stood still since it asked.
        while (!this.isTrusted() || !this.isNamed()) await this.confirmPatiently();
        this.refuseWhenGone();
    }

    /** Until the Lease says that the run has changed something, others may take it. */
    private isNamed(): boolean {
        return this.record === undefined || this.record.holder === this.holder;
    }

    private isTrusted(): boolean {
        const { clock } = this.options;
        if (this.outageSeen && ageOf(this.outageSeen, clock) < OUTAGE_TRUSTED.milliseconds) return true;
        return this.record !== undefined && ageOf(this.confirmed, clock) < TRUSTED.milliseconds;
    }

    /** Whether the run's own outage keeps everybody from the Lease. A result is stale if this process was suspended meanwhile. */
    private async seesOutage(): Promise<boolean> {
        const { clock } = this.options;
        const asked = readClock(clock);
        const isDown = this.isNamed() && (await this.options.isInOutage?.()) === true;
        this.outageSeen = isDown && ageOf(asked, clock) < TRUSTED.milliseconds ? readClock(clock) : undefined;
        return isDown;
    }

    private refuseWhenGone(): void {
        if (this.lost) throw this.lost;
        if (this.isGivenUp) throw new LockLostError("this run has released it");
    }

    private async confirmPatiently(): Promise<void> {
        // A renewal would first have to time out.
        if (this.outageSeen && (await this.seesOutage())) return;
        const { clock } = this.options;
        const end = clock.monotonic() + PATIENCE.milliseconds;
        for (;;) {
            const isLast = clock.monotonic() > end;
            try {
                return await this.renew();
            } catch (error) {
                if (error instanceof LockLostError) throw error;
                if (await this.seesOutage()) return;
                if (isLast) {
                    throw this.lose(`no API server confirms it for ${PATIENCE} (${errorLine(error)})`);
                }
                await clock.pause(RETRY_MILLISECONDS);
            }
        }
    }

    private async confirm(): Promise<void> {
        if (this.lost) throw this.lost;
        if (this.record === undefined) {
            ({ record: this.record, asked: this.confirmed } = await take(this.options).catch((error: unknown) => {
                throw error instanceof LockHeldError ? this.lose(`${error.holder} has it now`) : error;
            }));
            return;
        }
        const { store, clock, holder } = this.options;
        const asked = readClock(clock);
        const renewed = await store.replace({ ...this.record, holder: this.holder, renewedAt: clock.now() });
        if (renewed !== undefined) {
            [this.record, this.confirmed] = [renewed, asked];
            return;
        }
        // The answer to an earlier renewal of ours may have been lost on its way.
        const found = await store.read();
        if (found === undefined) throw this.lose("it was deleted");
        if (![holderText(holder), planningText(holder)].includes(found.holder))
            throw this.lose(`${found.holder || "nobody"} has it now`);
        // A renewal keeps the time of the claim. Who was silent, and gets it back, knows nothing of what was done meanwhile.
        if (found.acquiredAt.getTime() !== this.record.acquiredAt.getTime())
            throw this.lose("another run has had it meanwhile");
        // Whoever watches the Lease has seen it silent since then: only a write is a renewal.
        this.record = found;
        return this.confirm();
    }

    private lose(what: string): LockLostError {
        this.lost = new LockLostError(what);
        return this.lost;
    }
}

async function take(options: LockOptions): Promise<{ record: LeaseRecord; asked: ClockReading }> {
    const found = await options.store.read();
    if (found !== undefined && !(await isFree(found, options))) throw held(found, options);
    const asked = readClock(options.clock);
    const wanted = recordOf(options, found === undefined ? "" : lenderOf(found, options));
    const record = await (found === undefined
        ? options.store.create(wanted)
        : options.store.replace({ ...wanted, resourceVersion: found.resourceVersion }));
    // Another process was faster, and may have finished by now.
    return record === undefined ? take(options) : { record, asked };
}

function recordOf(options: LockOptions, lender: string): Omit<LeaseRecord, "resourceVersion"> {
    const now = options.clock.now();
    const holder = options.isPlanning === true ? planningText(options.holder) : holderText(options.holder);
    return { holder, lender, acquiredAt: now, renewedAt: now, durationSeconds: LIFETIME.wholeSeconds };
}

function unreleased({ runId }: LockHolder, patience: Duration, error: unknown): Error {
    return new Error(
        `the lock could not be released within ${patience}: ${errorLine(error)}; expected an API server to respond; run \`quorate unlock --run ${runId}\` when one does`,
    );
}
