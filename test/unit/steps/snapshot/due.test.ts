import assert from "node:assert/strict";
import { RECIPIENTS } from "../../../fakes/ageKeys";
import { bashHost } from "../bashHost";
import { SERIES, snapshotFunctions } from "./program";

describe("the time at which a snapshot is due", () => {
    const host = bashHost();

    /** Whether a control plane takes a snapshot at a given time on 28 November 2026. `places[0]` is its local disk. */
    function isDue(
        time: string,
        present: readonly string[],
        { place = 0, interval = "1h", stagger = 0 } = {},
    ): boolean {
        for (const name of present) {
            for (const ending of ["json", "tar.zst.age"]) host().write(`/var/backups/quorate/${name}.${ending}`, "");
        }
        const now = Date.parse(`2026-11-28T${time}Z`) / 1000;
        const ask = `unset EPOCHSECONDS; EPOCHSECONDS=${now} stagger=${stagger}\nis_due "\${places[0]}" && echo due || echo "not due"`;
        const { stdout, stderr } = host().run(snapshotFunctions(ask, { interval }, place));
        assert.equal(stderr, "");
        return stdout === "due\n";
    }
    const snapshotAt = (time: string, series = SERIES) => `${series}-20261128T${time}Z-cp2`;

    it("is the first check after a full interval, and no other until the next", () => {
        assert.equal(isDue("10:00:20", []), true);
        assert.equal(isDue("10:59:59", [snapshotAt("100020")]), false);
        assert.equal(isDue("11:00:00", []), true);
    });

    it("follows the day by UTC, whatever the interval", () => {
        assert.equal(isDue("11:59:59", [snapshotAt("060010")], { interval: "6h" }), false);
        assert.equal(isDue("12:00:01", [], { interval: "6h" }), true);
    });

    it("is later for the next control plane with the same store, which takes over if there is still none", () => {
        const stagger = 300;
        assert.equal(isDue("10:04:59", [], { place: 1, stagger }), false);
        assert.equal(isDue("10:05:00", [], { place: 1, stagger }), true);
        assert.equal(isDue("10:05:00", [], { place: 2, stagger }), false);
        assert.equal(isDue("10:10:00", [], { place: 2, stagger }), true);
        assert.equal(isDue("10:15:00", [snapshotAt("100600")], { place: 2, stagger }), false);
    });

    it("does not move for an on-demand snapshot", () =>
        assert.ok(isDue("10:00:20", [`${snapshotAt("100010")}.on-demand`])));

    it("is the same for all control planes without a shared store", () =>
        assert.ok(isDue("10:00:20", [], { place: 2 })));

    it("is now if the newest one is for a key that is no longer configured, which status does not count", () => {
        const name = `/var/backups/quorate/${snapshotAt("100001")}`;
        const encryptedFor = (recipients) => host().write(`${name}.json`, JSON.stringify({ recipients }));
        const newest = () =>
            host()
                .run(snapshotFunctions('latest() { echo z; }; is_due "${places[0]}"; echo "${newest[@]}"'))
                .stdout.trim();
        host().write(`${name}.tar.zst.age`, "");
        encryptedFor(RECIPIENTS.toReversed());
        assert.deepEqual([isDue("10:30:00", []), newest()], [false, snapshotAt("100001")]);
        encryptedFor([RECIPIENTS[1]]);
        assert.deepEqual([isDue("10:30:00", []), newest()], [true, ""]);
    });

    it("ignores a snapshot without a manifest, of an earlier cluster, or from the future", () => {
        host().write(`/var/backups/quorate/${snapshotAt("100001")}.tar.zst.age`, "");
        assert.equal(isDue("10:00:20", [snapshotAt("100002", "sample-00000000"), snapshotAt("120000")]), true);
    });
});
