import assert from "node:assert/strict";
import { pending, type Results, resultTable, type Run, withRun } from "../../runner/longResults";

const PASS: Run = { commit: "aaaaaaaa", digest: "now", passed: 3, failed: 0, skipped: 0, seconds: 90 };

const recorded = (...runs: readonly [string, Partial<Run>][]): Results =>
    runs.reduce<Results>((results, [name, run]) => withRun(results, name, { ...PASS, ...run }), {});

describe("results of long tests", () => {
    it("spare a test only if its last run passed whole, on the same code", () => {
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
        assert.deepEqual(pending(names, results, "now"), names.slice(1));
    });

    it("put tests that never ran first, then those that never passed", () => {
        const results = recorded(["a", { digest: "before" }], ["b", {}], ["b", { failed: 1 }], ["c", { failed: 1 }]);
        assert.deepEqual(pending(["a", "b", "c", "d", "e"], results, "now"), ["d", "e", "c", "a", "b"]);
    });

    it("are a table of the existing tests that marks other code and skipped cases", () => {
        const results = recorded(
            ["a", {}],
            ["b", { failed: 2, commit: "bbbbbbbb+", digest: "before" }],
            ["c", { skipped: 1 }],
            ["removed", {}],
        );
        assert.deepEqual(resultTable(["a", "b", "c", "d"], results, "now").split("\n"), [
            "| Test | Result         | Passed | Failed | Skipped | Time    | Commit                 |",
            "| ---- | -------------- | ------ | ------ | ------- | ------- | ---------------------- |",
            "| a    | passed         | 3      | 0      | 0       | 1.5 min | aaaaaaaa               |",
            "| b    | failed         | 3      | 2      | 0       | 1.5 min | bbbbbbbb+ (other code) |",
            "| c    | partly skipped | 3      | 0      | 1       | 1.5 min | aaaaaaaa               |",
            "| d    | not run        |        |        |         |         |                        |",
            "",
            "1 of 4 long tests have passed on this code; the listed runs took 4.5 min",
        ]);
    });
});
