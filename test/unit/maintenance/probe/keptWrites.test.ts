import assert from "node:assert/strict";
import fc from "fast-check";
import { keptWrites, type State, writtenData } from "../../../../maintenance/probe/keptWrites";

/** Sequential writes of 10 ms each, starting with write 1 at time 100. */
function written(count: number) {
    const kept = keptWrites();
    const states: State[] = [{}];
    for (let sequence = 1; sequence <= count; sequence++) {
        kept.acknowledge({ sequence, sent: sequence * 100, acknowledged: sequence * 100 + 10 });
        states.push({ ...states.at(-1), ...writtenData(sequence) });
    }
    return { kept, states, end: count * 100 + 50 };
}

describe("acknowledged writes", () => {
    it("are all in the current state", () => {
        const { kept, states, end } = written(200);
        assert.equal(kept.missing(states[200]!, end), undefined);
    });

    it("are reported missing from any older state, even after further writes", () => {
        fc.assert(
            fc.property(fc.integer({ min: 1, max: 200 }), fc.nat(200), fc.nat(50), (count, back, more) => {
                const { kept, states, end } = written(count);
                const restored = states[Math.max(0, count - 1 - back)]!;
                let state = restored;
                for (let sequence = count + 1; sequence <= count + more; sequence++) {
                    state = { ...state, ...writtenData(sequence) };
                    kept.acknowledge({ sequence, sent: end + sequence, acknowledged: end + sequence + 1 });
                }
                assert.ok(kept.missing(state, 1e9) !== undefined);
            }),
        );
    });

    it("need not be in a state that was read before their acknowledgement", () => {
        const { kept, states } = written(5);
        assert.equal(kept.missing(states[4]!, 505), undefined);
        assert.equal(kept.missing(states[4]!, 511)?.sequence, 5);
    });

    it("may be overwritten by a concurrent or unacknowledged write", () => {
        const kept = keptWrites();
        const [first, second] = [3, 3 + 64];
        kept.acknowledge({ sequence: second, sent: 20, acknowledged: 30 });
        assert.equal(kept.missing(writtenData(first), 100), undefined);
        kept.acknowledge({ sequence: first, sent: 10, acknowledged: 40 });
        assert.equal(kept.missing(writtenData(first), 100), undefined);
    });

    it("keep the ConfigMap small", () => {
        const { states } = written(5000);
        assert.ok(JSON.stringify(states[5000]).length < 2000);
    });
});
