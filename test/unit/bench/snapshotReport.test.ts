import assert from "node:assert/strict";
import { percentile } from "../../../bench/snapshot/latency";
import { renderReport } from "../../../bench/snapshot/report";

describe("the report on snapshots", () => {
    it("compares the medians of both methods", () => {
        const latencies = { reads: [1, 2, 3], writes: [4] };
        const text = renderReport([
            {
                mebibytes: 10,
                save: { alone: [1000, 3000, 2000], ours: [3000, 3000, 9000] },
                restore: { alone: [1000], ours: [4000] },
                latencies: { without: latencies, alone: latencies, ours: latencies },
            },
        ]);
        assert.match(text, /^Seconds, medians of 3 rounds/);
        assert.match(text, /│ +10 │ +2\.00 │ +3\.00 │ +1\.50 │ +1\.00 │ +4\.00 │ +4\.00 │/);
        assert.match(text, /│ +10 │ no snapshot +│ +2\.0 │ +3\.0 │ +3\.0 │ +4\.0 │/);
    });

    it("computes percentiles by the nearest-rank method", () => {
        const values = Array.from({ length: 200 }, (_, index) => 200 - index);
        assert.deepEqual(
            [0.5, 0.99, 1].map((share) => percentile(values, share)),
            [100, 198, 200],
        );
        assert.equal(percentile([7], 0.5), 7);
        assert.throws(() => percentile([], 0.5), RangeError);
    });
});
