import assert from "node:assert/strict";
import { isOpen, parseWindow } from "../../../../maintenance/base/window";

const isOpenAt = (window: string, time: string) => isOpen(parseWindow(window), new Date(time));

describe("a maintenance window", () => {
    const nights = "Mon-Fri 22:00-05:00 Europe/Berlin";

    it("is open from its start until just before its end, in its own time zone", () => {
        assert.equal(isOpenAt("daily 01:00-04:00 UTC", "2026-11-21T01:00:00Z"), true);
        assert.equal(isOpenAt("daily 01:00-04:00 UTC", "2026-11-21T04:00:00Z"), false);
        assert.equal(isOpenAt("daily 01:00-04:00 Europe/Berlin", "2026-11-21T00:30:00Z"), true);
    });

    it("that spans midnight continues into the next day, even if that is not listed", () => {
        assert.equal(isOpenAt(nights, "2026-11-20T21:30:00Z"), true, "Friday 22:30");
        assert.equal(isOpenAt(nights, "2026-11-21T03:30:00Z"), true, "Saturday 04:30");
        assert.equal(isOpenAt(nights, "2026-11-21T21:30:00Z"), false, "Saturday 22:30");
        assert.equal(isOpenAt(nights, "2026-11-23T03:30:00Z"), false, "Monday 04:30");
    });

    it("accepts lists and ranges of days, also across the weekend", () => {
        assert.deepEqual(parseWindow("Sat-Mon,Wed 00:00-24:00 UTC").days, ["Sat", "Sun", "Mon", "Wed"]);
    });

    it("accepts ordinary spellings of days and hours", () => {
        const { text: _, ...clean } = parseWindow("Sat,Sun 02:00-06:00 UTC");
        for (const text of [
            "Sat, Sun 2:00-6:00 UTC",
            " saturday,SUNDAY  02:00 - 06:00\tUTC\n",
            "Saturdays and Sundays 02:00\u201306:00 UTC",
            "sat - sun 2:00 to 6:00 UTC",
            "Sat..Sun 2am-6 AM UTC",
            "Sat Sun 02:00-06:00 UTC",
        ]) {
            assert.deepEqual(parseWindow(text), { text, ...clean });
        }
        assert.deepEqual(parseWindow("Tues to Thurs 1:00-2:00 UTC").days, ["Tue", "Wed", "Thu"]);
        assert.equal(parseWindow("Daily 1:00-2:00 UTC").days.length, 7);
        const { opens, closes } = parseWindow("Mon 12:30pm-12am UTC");
        assert.deepEqual([opens, closes], [750, 0]);
    });

    it("that a stopped run stored with a zone abbreviation stays readable", () => {
        assert.equal(isOpenAt("Sat 02:00-06:00 BST", "2026-11-20T21:00:00Z"), true);
    });

    for (const [text, words] of [
        ["Sat 02:00-06:00", "the time zone is missing"],
        ["Sat 2-6 UTC", "minutes"],
        ["Sat 2:00-6pm UTC", "both times or neither"],
        ["Sat 13pm-2am UTC", "00:00 to 24:00"],
        ["Sat 02:00-06:00 CEST", "Europe/Berlin"],
        ["Sat 02:00-06:00 UTC+2", "IANA"],
        ["Sat 02:00-06:00 New York", "America/New_York"],
        ["Sat- 02:00-06:00 UTC", "names no days"],
        ["22:00-05:00", "days, hours and time zone"],
        ["Mo-Fr 22:00-05:00 UTC", '"Mo-Fr" names no days'],
        ["Mon 22:00-25:00 UTC", "00:00 to 24:00"],
        ["Mon 22:00-22:00 UTC", "same time"],
        ["Mon 22:00-23:00 Europe/Nowhere", "not a time zone"],
    ] as const) {
        it(`refuses "${text}" with an explanation`, () => {
            assert.throws(
                () => parseWindow(text),
                (error: Error) => error.message.includes(words) && error.message.includes("write for example"),
            );
        });
    }
});
