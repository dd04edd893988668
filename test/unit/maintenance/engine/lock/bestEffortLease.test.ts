import assert from "node:assert/strict";
import { bestEffortLease } from "../../../../../maintenance/engine/lock/clusterLock";
import { holderText } from "../../../../../maintenance/ports/runStore";
import { RunLock } from "../../../../../maintenance/engine/lock/runLock";
import { ANN, BOB, setUp } from "./lockInMemory";

const FULL = "the API server says 500: etcdserver: mvcc: database space exceeded";

describe("the lock while etcd refuses writes", () => {
    /** A cluster whose etcd refuses writes until `freeSpace` is called. */
    function fullCluster() {
        const { store, options } = setUp();
        let isFull = true;
        const write = <T>(work: () => Promise<T>) => (isFull ? Promise.reject(new Error(FULL)) : work());
        const full = bestEffortLease(
            {
                read: () => store.read(),
                create: (record) => write(() => store.create(record)),
                replace: (record) => write(() => store.replace(record)),
            },
            () => undefined,
        );
        return { options, full, holder: () => store.record?.holder, freeSpace: () => void (isFull = false) };
    }

    it("is taken once writes work again, and released at the end", async () => {
        const { holder, options, full, freeSpace } = fullCluster();
        const lock = await RunLock.acquire(options(ANN, { store: full }));
        await lock.renew();
        assert.equal(holder(), undefined);
        freeSpace();
        await lock.renew();
        assert.equal(holder(), holderText(ANN));
        await lock.release();
        assert.equal(holder(), "");
    });

    it("is refused while a live run holds it, and borrowed from a stopped run", async () => {
        const { holder, options, full, freeSpace } = fullCluster();
        await RunLock.acquire(options(BOB));
        await assert.rejects(RunLock.acquire(options(ANN, { store: full })), /under maintenance by bob/);
        const lock = await RunLock.acquire(options(ANN, { store: full, borrows: true }));
        freeSpace();
        await lock.release();
        assert.equal(holder(), holderText(BOB));
    });
});
