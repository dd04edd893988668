import type { LockOptions } from "../../../../../maintenance/engine/lock/lockClaim";
import type { LeaseRecord, LockHolder, RunLease } from "../../../../../maintenance/ports/runStore";
import type { RunLock } from "../../../../../maintenance/engine/lock/runLock";
import { fakeClock, type FakeClock } from "../../../../fakes/fakeClock";

export const ANN: LockHolder = { user: "ann", machine: "bastion", pid: 4711, runId: "run-1" };
export const BOB: LockHolder = { user: "bob", machine: "laptop", pid: 12, runId: "run-2" };

/** A Lease in memory, as the API server keeps it. */
class FakeLease implements RunLease {
    record: LeaseRecord | undefined;
    /** How many requests fail before the next one succeeds. */
    failures = 0;
    /** How many updates are stored although their response is lost. */
    lostResponses = 0;

    read() {
        this.fail();
        return Promise.resolve(this.record);
    }
    create(record: Omit<LeaseRecord, "resourceVersion">) {
        return Promise.resolve(this.record === undefined ? this.store(record) : undefined);
    }
    replace(record: LeaseRecord): Promise<LeaseRecord | undefined> {
        this.fail();
        if (this.record?.resourceVersion !== record.resourceVersion) return Promise.resolve(undefined);
        const stored = this.store(record);
        if (this.lostResponses-- > 0) return Promise.reject(new Error("connection reset"));
        return Promise.resolve(stored);
    }
    private store(record: Omit<LeaseRecord, "resourceVersion">): LeaseRecord {
        return (this.record = { ...record, resourceVersion: String(Number(this.record?.resourceVersion ?? 0) + 1) });
    }
    private fail() {
        if (this.failures-- > 0) throw new Error("connection refused");
    }
}

/** Creates a free lock, and the options of two competing runs. */
export function setUp() {
    const store = new FakeLease();
    const clock = fakeClock();
    const options = (holder: LockHolder, change: Partial<LockOptions> = {}): LockOptions => ({
        store,
        clock,
        holder,
        isAlive: () => true,
        hasEnded: () => false,
        ...change,
    });
    return { store, clock, options };
}

/** Makes a holder keep renewing its lock while others wait. @returns a function that stops the renewals */
export function keepAlive(clock: FakeClock, lock: RunLock): () => void {
    const pause = clock.pause.bind(clock);
    clock.pause = async (milliseconds) => {
        await pause(milliseconds);
        await lock.renew();
    };
    return () => void (clock.pause = pause);
}

export const SECONDS = 1000;
