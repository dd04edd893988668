import assert from "node:assert/strict";
import fc from "fast-check";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { type BashHost, bashHost } from "../bashHost";
import { SERIES, snapshotFunctions } from "./program";

type Keep = NonNullable<NonNullable<ClusterConfigInput["snapshots"]>["keep"]>;

const HOUR = 3_600_000;
const START = Date.parse("2026-01-01T00:30:00Z");
/** The current time in these tests. */
const NOW = Date.parse("2026-12-01T00:00:00Z");

const nameAt = (time: number) => `${SERIES}-${new Date(time).toISOString().replace(/[-:]|\.\d+/g, "")}-cp1`;

/** Names that stay, the newest first. @param pruning bash that reads names, the oldest first */
function retained(host: BashHost, names: readonly string[], keep: Keep, pruning = "sort -r | stay"): readonly string[] {
    const now = `unset EPOCHSECONDS; EPOCHSECONDS=${NOW / 1000}`;
    const stay = 'stay() { judge | sed -n "s/^keep \\([^ ]*\\).*/\\1/p"; }';
    const { code, stdout, stderr } = host.run(
        snapshotFunctions(`${now}\n${stay}\nprintf '%s\\n' ${names.join(" ")} | ${pruning}`, { keep }),
    );
    assert.equal(code, 0, stderr);
    return stdout.trim().split("\n");
}

/** Times of snapshots, a few hours or days apart, the oldest first. */
const histories = fc
    .array(fc.integer({ min: 1, max: 60 }), { minLength: 1, maxLength: 25 })
    .map((gaps) => gaps.map((_, index) => START + gaps.slice(0, index + 1).reduce((sum, gap) => sum + gap, 0) * HOUR));
const choices = fc.record({
    last: fc.integer({ min: 1, max: 4 }),
    hourly: fc.integer({ min: 0, max: 4 }),
    daily: fc.integer({ min: 0, max: 4 }),
    weekly: fc.integer({ min: 0, max: 4 }),
});
const RUNS = { numRuns: 20 };

describe("the retention of snapshots @slow", function () {
    this.timeout(120_000);
    const host = bashHost();

    it("keeps the newest of each hour, day and week, from Monday on by UTC", () => {
        const times = [
            "2026-11-16T00:10:00Z",
            "2026-11-22T23:50:00Z",
            "2026-11-23T00:10:00Z",
            "2026-11-24T10:10:00Z",
            "2026-11-24T10:50:00Z",
            "2026-11-24T11:10:00Z",
        ].map((time) => nameAt(Date.parse(time)));
        const retainedWith = (keep: Keep) =>
            retained(host(), times, { last: 1, hourly: 0, daily: 0, weekly: 0, ...keep });
        const [, sunday, monday, , lastOfTen, newest] = times;
        assert.deepEqual(retainedWith({}), [newest]);
        assert.deepEqual(retainedWith({ hourly: 2 }), [newest, lastOfTen]);
        assert.deepEqual(retainedWith({ daily: 3 }), [newest, monday, sunday]);
        assert.deepEqual(retainedWith({ weekly: 2 }), [newest, sunday]);
        assert.deepEqual(retainedWith({ last: 3 }), [...times].reverse().slice(0, 3));
    });

    it("lets no snapshot that is dated in the future displace others", () => {
        const right = nameAt(NOW - HOUR);
        const wrong = [1, 2, 3].map((day) => nameAt(NOW + day * 24 * HOUR));
        const keep = { last: 2, hourly: 1, daily: 1, weekly: 1 };
        assert.deepEqual(retained(host(), [right, ...wrong], keep), [...wrong.toReversed(), right]);
    });

    it("keeps the one that is being restored", () => {
        const names = [3, 2, 1].map((day) => nameAt(NOW - day * 24 * HOUR));
        host().write("/var/lib/quorate/restore", `{"id":"0a","snapshot":"${names[0]}","holder":"me"}`);
        const keep = { last: 1, hourly: 0, daily: 0, weekly: 0 };
        assert.deepEqual(retained(host(), names, keep), [names[2], names[0]]);
    });

    it("keeps on-demand snapshots by their own count, and lets them displace no scheduled one", () => {
        const scheduled = [50, 2, 1].map((hours) => nameAt(NOW - hours * HOUR));
        const onDemand = [900, 800, 0.5].map((hours) => `${nameAt(NOW - hours * HOUR)}.on-demand`);
        for (const name of [...scheduled, ...onDemand])
            for (const ending of ["json", "tar.zst.age"]) host().write(`/var/backups/quorate/${name}.${ending}`, "");
        const keep = { last: 1, hourly: 2, daily: 0, weekly: 0, onDemand: 2 };
        const pruned = '{ prune "own disk"; ls -r /var/backups/quorate/ | sed -n "s/.json$//p"; }';
        assert.deepEqual(retained(host(), [], keep, pruned), [onDemand[2], scheduled[2], scheduled[1], onDemand[1]]);
    });

    it("never deletes the newest", async () => {
        const check = fc.property(histories, choices, (times, keep) => {
            const names = times.map(nameAt);
            assert.equal(retained(host(), names, keep)[0], names.at(-1));
        });
        await fc.assert(check, RUNS);
    });

    it("keeps no fewer snapshots when the retention is increased", async () => {
        const check = fc.property(
            histories,
            choices,
            fc.constantFrom("last", "hourly", "daily", "weekly"),
            (times, keep, key) => {
                const names = times.map(nameAt);
                const more = retained(host(), names, { ...keep, [key]: keep[key] + 1 });
                assert.deepEqual(
                    retained(host(), names, keep).filter((name) => !more.includes(name)),
                    [],
                );
            },
        );
        await fc.assert(check, RUNS);
    });

    it("gives the same result whether it runs after each snapshot or once at the end", async () => {
        const eachTime =
            '{ all=; while read -r new; do all=$(printf "%s\\n" "$new" $all | stay); done; printf "%s\\n" "$all"; }';
        const check = fc.property(histories, choices, (times, keep) => {
            const names = times.map(nameAt);
            assert.deepEqual(retained(host(), names, keep, eachTime), retained(host(), names, keep));
        });
        await fc.assert(check, { numRuns: 8 });
    });
});
