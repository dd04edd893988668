import assert from "node:assert/strict";
import { parseSchedule } from "../../../model/cron";

const TUESDAY = "2026-12-22T09:30:00.000Z";

describe("a schedule", () => {
    for (const [text, next] of [
        ["0 1 * * *", "2026-12-23T01:00:00.000Z"],
        ["30 9 * * *", "2026-12-23T09:30:00.000Z"],
        ["31 9 * * *", "2026-12-22T09:31:00.000Z"],
        ["*/15 * * * *", "2026-12-22T09:45:00.000Z"],
        ["5/30 * * * *", "2026-12-22T09:35:00.000Z"],
        ["0 2,14 * * *", "2026-12-22T14:00:00.000Z"],
        ["0 8-10 * * *", "2026-12-22T10:00:00.000Z"],
        ["0 0 1 * *", "2027-01-01T00:00:00.000Z"],
        ["0 3 * * SUN", "2026-12-27T03:00:00.000Z"],
        ["0 3 * * 7", "2026-12-27T03:00:00.000Z"],
        ["0 3 * * mon-wed", "2026-12-23T03:00:00.000Z"],
        ["0 0 29 feb *", "2028-02-29T00:00:00.000Z"],
        ["0 0 13 * fri", "2026-12-25T00:00:00.000Z"],
        ["@hourly", "2026-12-22T10:00:00.000Z"],
        ["@daily", "2026-12-23T00:00:00.000Z"],
        ["@weekly", "2026-12-27T00:00:00.000Z"],
        ["@monthly", "2027-01-01T00:00:00.000Z"],
        ["@every 36h", "2026-12-23T21:30:00.000Z"],
    ] as const) {
        it(`of "${text}" is due next at ${next}`, () => {
            assert.equal(parseSchedule(text)(new Date(TUESDAY))?.toISOString(), next);
        });
    }

    it("of a day that never comes is never due", () => {
        assert.equal(parseSchedule("0 0 31 2 *")(new Date(TUESDAY)), undefined);
    });

    for (const text of [
        "",
        "0 1 * *",
        "0 1 * * * *",
        "60 * * * *",
        "0 24 * * *",
        "0 0 0 * *",
        "0 5-3 * * *",
        "*/0 * * * *",
    ]) {
        it(`is refused as "${text}" with the notation`, () => {
            assert.throws(() => parseSchedule(text), {
                name: "RangeError",
                message: `"${text}" is not a cron schedule; write minute, hour, day, month and weekday, for example "0 1 * * *"`,
            });
        });
    }
});
