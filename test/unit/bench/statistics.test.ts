import assert from "node:assert/strict";
import { median, summarise } from "../../../bench/create/statistics";

describe("bench statistics", () => {
    it("take the middle value as the median of an odd count, in any order", () => {
        assert.equal(median([70.5, 90, 60]), 70.5);
        assert.equal(median([9, 100, 11]), 11);
    });

    it("take the mean of the two middle values as the median of an even count", () => {
        assert.equal(median([4, 1, 2, 100]), 3);
    });

    it("do not modify their input", () => {
        const values = [3, 1, 2];
        median(values);
        assert.deepEqual(values, [3, 1, 2]);
    });

    it("refuse an empty list", () => {
        assert.throws(() => median([]), /no values/);
        assert.throws(() => summarise([]), RangeError);
    });

    it("give the minimum and the maximum with the median", () => {
        assert.deepEqual(summarise([41.2, 38.9, 40]), { median: 40, min: 38.9, max: 41.2 });
    });
});
