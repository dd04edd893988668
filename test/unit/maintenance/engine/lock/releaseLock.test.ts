import assert from "node:assert/strict";
import { holderText } from "../../../../../maintenance/ports/runStore";
import { RunLock } from "../../../../../maintenance/engine/lock/runLock";
import { ANN, BOB, SECONDS, setUp } from "./lockInMemory";

describe("releasing the lock of a run", () => {
    it("is retried until its result is known", async () => {
        const { options, store } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        store.failures = 3;
        await lock.release();
        assert.equal(store.record?.holder, "");
    });

    it("succeeds if only the response was lost, even if another run has taken the lock since", async () => {
        for (const next of ["", holderText(BOB)]) {
            const { options, store } = setUp();
            const lock = await RunLock.acquire(options(ANN));
            const replace = store.replace.bind(store);
            store.replace = async (record) => {
                const stored = await replace(record);
                if (record.holder !== "") return stored;
                if (next !== "") await RunLock.acquire(options(BOB));
                throw new Error("connection reset");
            };
            await lock.release();
            assert.equal(store.record?.holder, next);
        }
    });

    it("is retried by a process that was stalled during it", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        const replace = store.replace.bind(store);
        store.replace = async () => {
            store.replace = replace;
            await clock.pause(120 * SECONDS);
            throw new Error("no answer within 10s");
        };
        await lock.release();
        assert.equal(store.record?.holder, "");
    });

    it("gives up after a minute without a response, and explains how to free the lock", async () => {
        const { options, store, clock } = setUp();
        const lock = await RunLock.acquire(options(ANN));
        store.failures = Infinity;
        const before = clock.monotonic();
        await assert.rejects(
            lock.release(),
            /could not be released within 60s: connection refused;.*`quorate unlock --run run-1`/,
        );
        assert.equal(clock.monotonic() - before, 60 * SECONDS);
    });
});
