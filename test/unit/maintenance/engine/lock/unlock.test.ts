import assert from "node:assert/strict";
import { holderText } from "../../../../../maintenance/ports/runStore";
import { RunLock } from "../../../../../maintenance/engine/lock/runLock";
import { unlock } from "../../../../../maintenance/engine/lock/unlock";
import { ANN, BOB, keepAlive, SECONDS, setUp } from "./lockInMemory";

describe("unlocking", () => {
    const isDead = () => false;
    const report = () => undefined;

    it("takes the lock from a run that does not renew it for its whole duration, and reports the wait", async () => {
        const { options, store, clock } = setUp();
        await RunLock.acquire(options(ANN));
        const reported: string[] = [];
        const before = clock.monotonic();
        const taken = unlock({ store, clock, runId: "run-1", isDead, report: (line) => reported.push(line) });
        assert.equal(await taken, holderText(ANN));
        assert.equal(clock.monotonic() - before, 60 * SECONDS);
        assert.match(reported.join(), /^the lock is held by ann@bastion pid 4711 run run-1; watching for up to 60 s/);
        await RunLock.acquire(options(BOB));
    });

    it("takes it immediately from a dead process on this machine", async () => {
        const { options, store, clock } = setUp();
        await RunLock.acquire(options(ANN));
        const before = clock.monotonic();
        assert.equal(await unlock({ store, clock, runId: "run-1", isDead: () => true, report }), holderText(ANN));
        assert.equal(clock.monotonic(), before);
    });

    it("is refused for another run's ID, and for a live run", async () => {
        const { options, store, clock } = setUp();
        keepAlive(clock, await RunLock.acquire(options(ANN)));
        const unlockOptions = { store, clock, isDead, report };
        await assert.rejects(unlock({ ...unlockOptions, runId: "run-9" }), /held by ann@bastion.*not by run run-9/);
        await assert.rejects(unlock({ ...unlockOptions, runId: "run-1" }), /has just renewed.*stop that run first/);
    });

    it("leaves the lock with a live run, even from a machine whose clock is 100 s ahead", async () => {
        const { options, store, clock } = setUp();
        keepAlive(clock, await RunLock.acquire(options(ANN)));
        const ahead = { ...clock, now: () => new Date(clock.now().getTime() + 100 * SECONDS) };
        await assert.rejects(unlock({ store, clock: ahead, runId: "run-1", isDead, report }), /has just renewed/);
        assert.equal(store.record?.holder, holderText(ANN));
    });

    it("is not misled by a clock jump or a suspend on either machine", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        let polls = 0;
        const asleep = async () => {
            clock.correct(3600 * SECONDS);
            await clock.pause(3600 * SECONDS);
            if (++polls === 3) await lock.renew();
        };
        const waiting = unlock({ store, clock: { ...clock, pause: asleep }, runId: "run-1", isDead, report });
        await assert.rejects(waiting, /has just renewed/);
        assert.equal(store.record?.holder, holderText(ANN));
    });

    it("has nothing to do if the lock is free", async () => {
        const { store, clock } = setUp();
        assert.equal(await unlock({ store, clock, runId: "run-1", isDead, report }), undefined);
    });
});
