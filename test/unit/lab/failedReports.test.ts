import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { saveFailedReports } from "../../lab/failedReports";

describe("availability reports of a test's lab", () => {
    let base;
    before(() => (base = mkdtempSync(path.join(os.tmpdir(), "quorate-reports-"))));
    after(() => rmSync(base, { recursive: true }));

    it("are saved only if they are over budget, without the run's other files", () => {
        const [from, to] = [path.join(base, "runs"), path.join(base, "out")];
        assert.deepEqual(saveFailedReports(from, to), []);
        for (const [run, verdict] of Object.entries({ good: "within budget", bad: "over budget" })) {
            mkdirSync(path.join(from, run, "availability"), { recursive: true });
            writeFileSync(path.join(from, run, "availability/report.json"), JSON.stringify({ verdict }, null, 2));
            writeFileSync(path.join(from, run, "journal.ndjson"), "");
        }
        assert.deepEqual(saveFailedReports(from, to), [path.join(to, "bad/availability")]);
        assert.deepEqual(readdirSync(to, { recursive: true }), [
            "bad",
            "bad/availability",
            "bad/availability/report.json",
        ]);
    });
});
