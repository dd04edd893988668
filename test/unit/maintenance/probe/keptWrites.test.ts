import assert from "node:assert/strict";
import fc from "fast-check";
import { keptWrites, type State, writtenData } from "../../../../maintenance/probe/keptWrites";

/** Sequential writes of 10 ms each, starting with write 1 at time 100. */
function acknowledgeWrites(count: number) {
    const writes = keptWrites();
    const states: State[] = [{}];
    for (let sequence = 1; sequence <= count; sequence++) {
        writes.acknowledge({ sequence, sent: sequence * 100, acknowledged: sequence * 100 + 10 });
        states.push({ ...states.at(-1), ...writtenData(sequence) });
    }
    return { writes, states, end: count * 100 + 50 };
}

describe("acknowledged writes", () => {
    it("are all in the current state", () => {
        const { writes, states, end } = acknowledgeWrites(200);
        assert.equal(writes.missing(states[200]!, end), undefined);
    });

    it("are reported missing from any older state, even after further writes", async () => {
        await fc.assert(
            fc.property(fc.integer({ min: 1, max: 200 }), fc.nat(200), fc.nat(50), (count, back, more) => {
                const { writes, states, end } = acknowledgeWrites(count);
                const restored = states[Math.max(0, count - 1 - back)]!;
                let state = restored;
                for (let sequence = count + 1; sequence <= count + more; sequence++) {
                    state = { ...state, ...writtenData(sequence) };
                    writes.acknowledge({ sequence, sent: end + sequence, acknowledged: end + sequence + 1 });
                }
                assert.ok(writes.missing(state, 1e9) !== undefined);
            }),
        );
    });

    it("need not be in a state that was read before their acknowledgement", () => {
        const { writes, states } = acknowledgeWrites(5);
        assert.equal(writes.missing(states[4]!, 505), undefined);
        assert.equal(writes.missing(states[4]!, 511)?.sequence, 5);
    });

    it("may be overwritten by a concurrent or unacknowledged write", () => {
        const writes = keptWrites();
        const [first, second] = [3, 3 + 64];
        writes.acknowledge({ sequence: second, sent: 20, acknowledged: 30 });
        assert.equal(writes.missing(writtenData(first), 100), undefined);
        writes.acknowledge({ sequence: first, sent: 10, acknowledged: 40 });
        assert.equal(writes.missing(writtenData(first), 100), undefined);
    });

    it("are reported missing from a state that is hours old, unless a write in it was never acknowledged", () => {
        const writes = keptWrites();
        for (let index = 1; index <= 100; index++) {
            const [sequence, sent] = [3 + 64 * index, 100_000 * index];
            if (index !== 7) writes.acknowledge({ sequence, sent, acknowledged: sent + 10 });
        }
        const missing = (index) => writes.missing(writtenData(3 + 64 * index), Infinity)?.sequence;
        assert.deepEqual([1, 6, 7, 8, 99, 100, 101].map(missing), [
            6403,
            6403,
            undefined,
            6403,
            6403,
            undefined,
            undefined,
        ]);
    });

    it("keep the ConfigMap small", () => {
        const { states } = acknowledgeWrites(5000);
        assert.ok(JSON.stringify(states[5000]).length < 2000);
    });
});
