import assert from "node:assert/strict";
import type { LockOptions } from "../../../../../maintenance/engine/lock/lockClaim";
import { holderText, isUpRun, type LockHolder } from "../../../../../maintenance/ports/runStore";
import { RunLock } from "../../../../../maintenance/engine/lock/runLock";
import { unlock } from "../../../../../maintenance/engine/lock/unlock";
import { ANN, BOB, keepAlive, setUp } from "./lockInMemory";

const removalHolder = (host: string, pid = 9): LockHolder => ({
    user: "ci",
    machine: "runner",
    pid,
    runId: `leave-${host}`,
});

/** A run of the operator Ann has stopped halfway, and a host removal borrows its lock. */
async function lentToRemoval() {
    const { store, clock, options } = setUp();
    const claim = (holder: LockHolder, change: Partial<LockOptions> = {}) =>
        RunLock.acquire(options(holder, { hasEnded: isUpRun, ...change }));
    await (await claim(ANN)).guard(() => Promise.resolve());
    const departure = await claim(removalHolder("w1"), { borrows: true });
    await departure.guard(() => Promise.resolve());
    assert.equal(store.record?.holder, holderText(removalHolder("w1")));
    return { store, clock, claim, departure };
}

describe("the lock of a stopped run, while another command borrows it", () => {
    it("returns to that run if the borrower was killed, and no other run gets it", async () => {
        const { claim, store } = await lentToRemoval();
        await assert.rejects(claim(BOB), /by ann@bastion pid 4711 run run-1,.*quorate resume.*abort --run run-1/);
        await claim({ ...ANN, pid: 4712 });
        assert.deepEqual([store.record?.holder, store.record?.lender], [holderText({ ...ANN, pid: 4712 }), ""]);
    });

    it("is lent again after a killed borrower, and finally returns to the run", async () => {
        const { claim, store } = await lentToRemoval();
        const next = await claim(removalHolder("w2", 10), { borrows: true });
        assert.equal(store.record?.lender, holderText(ANN));
        await next.release();
        assert.deepEqual([store.record?.holder, store.record?.lender], [holderText(ANN), ""]);
    });

    it("stays with a live borrower, whichever run requests it", async () => {
        const { claim, clock, departure } = await lentToRemoval();
        keepAlive(clock, departure);
        await assert.rejects(claim({ ...ANN, pid: 4712 }), /by ci@runner pid 9 run leave-w1/);
        await assert.rejects(claim(removalHolder("w2", 10), { borrows: true }), /by ci@runner pid 9 run leave-w1/);
    });

    it("is free once the run is unlocked, and returns to the run once the borrower is unlocked", async () => {
        for (const [runId, taken, left] of [
            [ANN.runId, ANN, ""],
            ["leave-w1", removalHolder("w1"), holderText(ANN)],
        ] as const) {
            const { store, clock } = await lentToRemoval();
            const reported: string[] = [];
            const report = (line: string) => void reported.push(line);
            assert.equal(await unlock({ store, clock, runId, isDead: () => true, report }), holderText(taken));
            assert.deepEqual([store.record?.holder, store.record?.lender], [left, ""]);
            assert.equal(reported.length, left === "" ? 0 : 1);
        }
    });
});
