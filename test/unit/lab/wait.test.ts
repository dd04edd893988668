import assert from "node:assert/strict";
import { until } from "../../../lab/wait";

describe("lab wait", () => {
    const wait = (observations: number[], deadlineMs: number): Promise<number> =>
        until({
            what: "three",
            deadlineMs,
            intervalMs: 1,
            observe: () => observations.shift() ?? 0,
            satisfied: (value) => value === 3,
            describe: (value) => `${value}`,
        });

    it("returns the observation that satisfies the condition", async () => {
        assert.equal(await wait([1, 2, 3], 5_000), 3);
    });

    it("reports at the deadline what it waited for, and the last observation", async () => {
        await assert.rejects(wait([7], 0), /timed out after 0 s waiting for three; last seen: 7/);
    });
});
