import assert from "node:assert/strict";
import { verifyLock } from "../../../../../maintenance/base/lockGuard";
import { LockHeldError, LockLostError } from "../../../../../maintenance/base/errors";
import { holderText, parseHolder, planningText } from "../../../../../maintenance/ports/runStore";
import { RunLock } from "../../../../../maintenance/engine/lock/runLock";
import { ANN, BOB, keepAlive, SECONDS, setUp } from "./lockInMemory";

describe("the lock of a run", () => {
    it("has one holder at a time, and a second run's refusal names the holder (F47)", async () => {
        const { options } = setUp();
        await RunLock.acquire(options(ANN));
        await assert.rejects(RunLock.acquire(options(BOB)), (error: Error) => {
            assert.ok(error instanceof LockHeldError);
            assert.match(error.message, /by ann@bastion pid 4711 run run-1, since 2026-.*wait until it has finished/);
            return true;
        });
    });

    it("is free after a release that raced with its own renewal", async () => {
        const { store, options } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        const replace = store.replace.bind(store);
        let renewal: Promise<void> | undefined;
        store.replace = (record) => {
            if (record.holder === "") renewal ??= lock.renew();
            return replace(record);
        };
        await lock.release();
        await renewal;
        assert.equal(store.record?.holder, "");
    });

    it("is not confirmed by a renewal that was sent before the process stalled", async () => {
        const { store, options, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        const replace = store.replace.bind(store);
        const change = lock.guard(async () => {
            await clock.pause(40 * SECONDS);
            store.replace = async (record) => {
                store.replace = replace;
                const renewed = await replace(record);
                await clock.pause(120 * SECONDS);
                await replace({ ...renewed!, holder: holderText(BOB) });
                return renewed;
            };
            await verifyLock();
        });
        await assert.rejects(change, LockLostError);
    });

    it("is verified again if the process stalled between a check and the change", async () => {
        const { store, options, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        const change = lock.guard(() => Promise.resolve());
        void clock.pause(120 * SECONDS);
        void store.replace({ ...store.record!, holder: holderText(BOB) });
        await assert.rejects(change, LockLostError);
    });

    it("is free again after release", async () => {
        const { options } = setUp();
        await (await RunLock.acquire(options(ANN))).release();
        await RunLock.acquire(options(BOB));
    });

    it("stays with a holder that has stopped renewing it, and the refusal gives advice (TRAPS 47)", async () => {
        const { options, clock } = setUp();
        await RunLock.acquire(options(ANN));
        await clock.pause(3600 * SECONDS);
        await assert.rejects(
            RunLock.acquire(options(BOB)),
            /if it is no longer running \(last renewed at 2026.*quorate resume.*quorate abort --run run-1/,
        );
    });

    it("is immediately recognized as stale if its process on this machine is dead", async () => {
        const { options } = setUp();
        await RunLock.acquire(options(ANN));
        const next = options({ ...ANN, pid: 4712, runId: "run-2" }, { isAlive: () => false });
        await assert.rejects(RunLock.acquire(next), /is no longer running.*quorate resume/);
    });

    it("goes to its own run immediately if the previous process is dead, and otherwise after it expires", async () => {
        const { options, clock } = setUp();
        const fallSilent = keepAlive(clock, await RunLock.acquire(options(ANN)));
        const next = { ...ANN, pid: 4712 };
        await assert.rejects(RunLock.acquire(options(next)), LockHeldError);
        fallSilent();
        const before = clock.monotonic();
        await RunLock.acquire(options(next, { isAlive: () => false }));
        assert.equal(clock.monotonic(), before);
        await RunLock.acquire(options({ ...next, machine: "other" }));
        assert.equal(clock.monotonic(), before + 60 * SECONDS);
    });

    it("is free if its run had finished before its process died without releasing it", async () => {
        const { options, clock } = setUp();
        keepAlive(clock, await RunLock.acquire(options(ANN)));
        const next = { ...ANN, pid: 4712, runId: "run-2" };
        const hasEnded = (runId: string) => runId === ANN.runId;
        await assert.rejects(RunLock.acquire(options(next, { hasEnded })), LockHeldError);
        await RunLock.acquire(options(next, { hasEnded, isAlive: () => false }));
    });

    it("is free if its process was killed before any change, on any machine", async () => {
        const { options, clock } = setUp();
        const fallSilent = keepAlive(clock, await RunLock.acquire(options(ANN, { isPlanning: true })));
        await assert.rejects(RunLock.acquire(options(BOB)), /by ann@bastion pid 4711 run run-1 planning.*wait until/);
        fallSilent();
        await RunLock.acquire(options({ ...BOB, machine: "bastion" }, { isPlanning: true, isAlive: () => false }));
        await RunLock.acquire(options(ANN));
    });

    it("records before the first change that the run may need resuming, even for concurrent changes", async () => {
        const { options, store } = setUp();
        const lock = await RunLock.acquire(options(ANN, { isPlanning: true }));
        assert.equal(store.record?.holder, planningText(ANN));
        const seen = await Promise.all([0, 1].map(() => lock.guard(() => Promise.resolve(store.record?.holder))));
        assert.deepEqual(seen, [holderText(ANN), holderText(ANN)]);
        const next = options({ ...ANN, pid: 4712, runId: "run-2" }, { isAlive: () => false });
        await assert.rejects(RunLock.acquire(next), /is no longer running.*quorate resume/);
    });

    it("records that even while a renewal is in flight, or after a lost response", async () => {
        const { options, store } = setUp();
        const lock = await RunLock.acquire(options(ANN, { isPlanning: true }));
        store.lostResponses = 1;
        await assert.rejects(lock.renew(), /connection reset/);
        const renewal = lock.renew();
        assert.equal(await lock.guard(() => Promise.resolve(store.record?.holder)), holderText(ANN));
        await renewal;
    });

    it("allows no change by a run that lost it while planning", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN, { isPlanning: true }));
        await clock.pause(91 * SECONDS);
        await RunLock.acquire(options(BOB));
        await assert.rejects(
            lock.guard(() => assert.fail("it was changed")),
            /bob@laptop pid 12 run run-2 has it now/,
        );
        assert.equal(store.record?.holder, holderText(BOB));
    });

    it("allows no change once its release has started", async () => {
        const { options, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        const change = () => assert.fail("it was changed");
        const waiting = (await clock.pause(31 * SECONDS), assert.rejects(lock.guard(change), /has released it/));
        const release = lock.release();
        await assert.rejects(lock.guard(change), LockLostError);
        await Promise.all([release, waiting]);
        await assert.rejects(lock.guard(change), /the lock was lost: this run has released it/);
        await RunLock.acquire(options(BOB));
    });

    it("is trusted for a while after each renewal, and then verified before every change", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        const version = store.record?.resourceVersion;
        await lock.guard(() => Promise.resolve());
        assert.equal(store.record?.resourceVersion, version);
        await clock.pause(31 * SECONDS);
        await lock.guard(() => Promise.resolve());
        assert.notEqual(store.record?.resourceVersion, version);
    });

    it("allows no more changes once another run has it (F48)", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        await clock.pause(200 * SECONDS);
        store.record = { ...store.record!, holder: holderText(BOB), resourceVersion: "77" };
        let changes = 0;
        const change = () => Promise.resolve(changes++);
        await assert.rejects(lock.guard(change), /bob@laptop pid 12 run run-2 has it now.*changes nothing more/);
        await assert.rejects(lock.guard(change), LockLostError);
        await assert.rejects(lock.release(), LockLostError);
        assert.equal(changes, 0);
        assert.equal(store.record.holder, holderText(BOB));
    });

    it("is verified before each command of a long change, including rollback commands", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        const sent: string[] = [];
        const send = async (command: string) => {
            await verifyLock();
            sent.push(command);
        };
        const change = async () => {
            await send("take");
            await clock.pause(40 * SECONDS);
            await send("hold");
            await clock.pause(40 * SECONDS);
            store.record = { ...store.record!, holder: holderText(BOB), resourceVersion: "77" };
            await send("move").catch(() => send("put back"));
        };
        await assert.rejects(lock.guard(change), /bob@laptop pid 12 run run-2 has it now/);
        assert.deepEqual(sent, ["take", "hold"]);
    });

    it("is the reported cause even if a change wraps its error", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        const change = async () => {
            await clock.pause(40 * SECONDS);
            store.record = { ...store.record!, holder: "", resourceVersion: "77" };
            await verifyLock().catch(() => assert.fail("no balancer answers"));
        };
        await assert.rejects(lock.guard(change), LockLostError);
    });

    it("is verified with retries while control planes reboot, and counts as lost if that never succeeds", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        await clock.pause(40 * SECONDS);
        store.failures = 20;
        assert.equal(await lock.guard(() => Promise.resolve("changed")), "changed");
        await clock.pause(40 * SECONDS);
        store.failures = Infinity;
        await assert.rejects(
            lock.guard(() => Promise.resolve()),
            /no API server confirms it/,
        );
    });

    it("keeps that retry time if the machine is suspended", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        await clock.pause(40 * SECONDS);
        store.failures = 1;
        const replace = store.replace.bind(store);
        store.replace = (record) => {
            if (store.failures > 0) clock.correct(3600 * SECONDS);
            return replace(record);
        };
        assert.equal(await lock.guard(() => Promise.resolve("changed")), "changed");
    });

    it("is still held if only the response to a renewal was lost", async () => {
        const { options, store } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        store.lostResponses = 1;
        await assert.rejects(lock.renew(), /connection reset/);
        await lock.renew();
    });

    it("is renewed again after a renewal whose response was lost", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        store.lostResponses = 1;
        await assert.rejects(lock.renew(), /connection reset/);
        await clock.pause(57 * SECONDS);
        const watched = store.record?.resourceVersion;
        await lock.guard(() => Promise.resolve());
        assert.notEqual(store.record?.resourceVersion, watched, "whoever watches takes it in 3 s");
    });

    it("ages by whichever clock has advanced more, because the machine may have been suspended", async () => {
        for (const [passed, corrected] of [
            [0, 31],
            [31, -31],
        ] as const) {
            const { options, store, clock } = setUp();
            const lock = await RunLock.acquire(options(ANN));
            await clock.pause(passed * SECONDS);
            clock.correct(corrected * SECONDS);
            const before = store.record?.resourceVersion;
            await lock.guard(() => Promise.resolve());
            assert.notEqual(store.record?.resourceVersion, before);
        }
    });

    it("names its holder so that it can be read back", () => {
        assert.deepEqual(parseHolder(holderText(ANN)), ANN);
        assert.deepEqual(parseHolder(planningText(ANN)), ANN);
        assert.equal(parseHolder("somebody-else"), undefined);
    });
});

describe("the lock of a run that leaves nothing to resume", () => {
    it("is taken from its dead holder, even after a change", async () => {
        const { options, clock } = setUp();
        const next = options({ ...ANN, pid: 4712, runId: "run-2" });
        const lock = await RunLock.acquire({ ...options(ANN), isPlanning: true, isTransient: true });
        await lock.guard(async () => undefined);
        keepAlive(clock, lock);
        await assert.rejects(RunLock.acquire(next), LockHeldError);
        await RunLock.acquire({ ...next, isAlive: () => false });
    });
});
