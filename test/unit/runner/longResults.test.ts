import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { longTestFile } from "../../runner/longRecord";
import { pending, type Results, resultTable, type Run, withPass } from "../../runner/longResults";
import { RELEASE_GATE } from "../../runner/releaseGate";

const HOUR = 3_600_000;
const PASS: Run = { commit: "aaaaaaaa", digest: "now", passed: 3, failed: 0, skipped: 0, seconds: 90 };

const recorded = (...runs: readonly [string, Partial<Run>][]): Results =>
    Object.fromEntries(runs.map(([name, run]) => [name, { ...PASS, ...run }]));

describe("results of long tests", () => {
    it("skip a test only if its last run was complete and passed, on the same code", () => {
        const results = recorded(
            ["done", { commit: "bbbbbbbb+" }],
            ["failed", { failed: 1 }],
            ["partly", { skipped: 1 }],
            ["skipped", { passed: 0, skipped: 3 }],
            ["older", { digest: "before" }],
            ["edited", { digest: undefined }],
            ["flaky", {}],
            ["flaky", { failed: 1 }],
        );
        const names = Object.keys(results);
        assert.deepEqual(
            pending(names, results, () => "now"),
            names.slice(1),
        );
    });

    it("put tests that never ran first, and do not let one that always skips starve the others", () => {
        const results = recorded(["a", { finishedAt: 2, passed: 0, skipped: 3 }], ["b", { finishedAt: 1 }]);
        assert.deepEqual(
            pending(["a", "b", "c"], results, () => "later"),
            ["c", "b", "a"],
        );
    });

    it("put the oldest result first, so that the tests rotate", () => {
        const results = recorded(["a", { finishedAt: 2 }], ["b", { finishedAt: 1 }], ["c", {}]);
        assert.deepEqual(
            pending(["a", "b", "c"], results, () => "later"),
            ["c", "b", "a"],
        );
    });

    it("are required for a release only of tests that exist", () => {
        for (const name of RELEASE_GATE) assert.ok(existsSync(longTestFile(name)), name);
    });

    it("are a table of the existing tests that marks other code and skipped cases", () => {
        const results = recorded(
            ["a", { finishedAt: 97 * HOUR }],
            ["b", { finishedAt: 0, failed: 2, commit: "bbbbbbbb+", digest: "before" }],
            ["c", { skipped: 1 }],
            ["removed", {}],
        );
        assert.deepEqual(resultTable(["a", "b", "c", "d"], results, () => "now", 100 * HOUR).split("\n"), [
            "| Test | Result         | Passed | Failed | Skipped | Time    | Age     | Commit                 |",
            "| ---- | -------------- | ------ | ------ | ------- | ------- | ------- | ---------------------- |",
            "| a    | passed         | 3      | 0      | 0       | 1.5 min | 3 h     | aaaaaaaa               |",
            "| b    | failed         | 3      | 2      | 0       | 1.5 min | 4 d     | bbbbbbbb+ (other code) |",
            "| c    | partly skipped | 3      | 0      | 1       | 1.5 min | unknown | aaaaaaaa               |",
            "| d    | not run        |        |        |         |         |         |                        |",
            "",
            "1 of 4 long tests have passed on this code; the listed runs took 4.5 min",
        ]);
    });

    it("keep each test's last pass in the committed page", () => {
        let page = "# Passes\n\n| Test | Commit | Time |\n| ---- | ------ | ---- |\n";
        page = withPass(page, "rotate", PASS);
        page = withPass(page, "drain", PASS);
        page = withPass(page, "rotate", { ...PASS, commit: "bbbbbbbb", seconds: 600 });
        for (const change of [{ failed: 1 }, { skipped: 1 }, { digest: undefined }])
            page = withPass(page, "drain", { ...PASS, commit: "cccccccc", ...change });
        assert.deepEqual(page.split("\n"), [
            "# Passes",
            "",
            "| Test   | Commit   | Time     |",
            "| ------ | -------- | -------- |",
            "| drain  | aaaaaaaa | 1.5 min  |",
            "| rotate | bbbbbbbb | 10.0 min |",
            "",
        ]);
    });
});
