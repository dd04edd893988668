import assert from "node:assert/strict";
import fc from "fast-check";
import type { Moment } from "../../../../maintenance/probe/stallWatch";
import { type AcknowledgedWrite, type SettledWrite, writeLedger } from "../../../../maintenance/probe/writeLedger";

function ledger(deadline = 1000) {
    const settled: SettledWrite[] = [];
    return { settled, book: writeLedger(deadline, (write) => settled.push(write)) };
}

const moment = (at: number, awake = at): Moment => ({ at, awake });
/** A write that took 10 ms. */
const write = (sequence: number, at: number): AcknowledgedWrite => ({
    sequence,
    sent: moment(at - 10),
    acknowledged: moment(at),
});
const outcomes = (settled: readonly SettledWrite[]) =>
    settled.map(({ sequence, seen, settled: { at } }) => [sequence, seen, at]);

describe("the ledger of writes", () => {
    it("settles a write when its event comes", () => {
        const { settled, book } = ledger();
        book.acknowledge(write(1, 100));
        book.see(1, moment(130));
        assert.deepEqual(outcomes(settled), [[1, true, 130]]);
        assert.equal(book.awaited, 0);
    });

    it("accepts an event that arrives before the acknowledgement", () => {
        const { settled, book } = ledger();
        book.see(1, moment(95));
        book.acknowledge(write(1, 100));
        assert.deepEqual(outcomes(settled), [[1, true, 100]]);
    });

    it("expects nothing for a write that was never acknowledged", () => {
        const { settled, book } = ledger();
        book.see(1, moment(90));
        book.expire(moment(10_000));
        assert.deepEqual(settled, []);
    });

    it("gives up after the deadline", () => {
        const { settled, book } = ledger();
        book.acknowledge(write(1, 100));
        book.expire(moment(1100));
        assert.deepEqual(settled, []);
        book.expire(moment(1101));
        assert.deepEqual(outcomes(settled), [[1, false, 1101]]);
        book.see(1, moment(1200));
        assert.equal(settled.length, 1);
    });

    it("rejects an event after the deadline, even if expiry has not run", () => {
        const { settled, book } = ledger();
        book.acknowledge(write(1, 100));
        book.see(1, moment(1500));
        assert.equal(settled[0]?.seen, false);
    });

    it("does not count the time in which the prober was stalled", () => {
        const { settled, book } = ledger();
        book.acknowledge(write(1, 100));
        book.expire(moment(5000, 200));
        book.see(1, moment(5001, 201));
        assert.deepEqual(outcomes(settled), [[1, true, 5001]]);
    });

    it("settles the writes in a restarted watch's initial state, and awaits the others", () => {
        const { settled, book } = ledger();
        [1, 2, 3].forEach((sequence) => book.acknowledge(write(sequence, sequence * 100)));
        book.catchUp(({ sequence }) => sequence !== 2, moment(350));
        assert.deepEqual(outcomes(settled), [
            [1, true, 350],
            [3, true, 350],
        ]);
        book.expire(moment(5000));
        assert.deepEqual(outcomes(settled.slice(2)), [[2, false, 5000]]);
    });

    it("also settles writes sent before that state and acknowledged after it, but not later ones", () => {
        const { settled, book } = ledger();
        book.catchUp(() => true, moment(350));
        book.acknowledge(write(5, 355));
        book.acknowledge(write(7, 370));
        assert.deepEqual(outcomes(settled), [[5, true, 355]]);
        assert.equal(book.awaited, 1);
    });

    it("settles every acknowledged write exactly once, whatever happens", async () => {
        const step = fc.tuple(fc.constantFrom("acknowledge", "see", "expire", "catchUp"), fc.nat(20));
        await fc.assert(
            fc.property(fc.array(step), (steps) => {
                const { settled, book } = ledger(5);
                const acknowledged = new Set<number>();
                const seen = new Set<number>();
                steps.forEach(([what, sequence], at) => {
                    if (what === "acknowledge" && !acknowledged.has(sequence)) book.acknowledge(write(sequence, at));
                    if (what === "acknowledge") acknowledged.add(sequence);
                    if (what === "see" && !seen.has(sequence)) book.see(sequence, moment(at));
                    if (what === "see") seen.add(sequence);
                    if (what === "expire") book.expire(moment(at));
                    if (what === "catchUp") book.catchUp((one) => one.sequence <= sequence, moment(at));
                });
                book.expire(moment(Infinity));
                const sequences = settled.map(({ sequence }) => sequence).toSorted((left, right) => left - right);
                assert.deepEqual(
                    sequences,
                    [...acknowledged].toSorted((left, right) => left - right),
                );
            }),
        );
    });
});
