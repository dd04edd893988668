import assert from "node:assert/strict";
import { mkdtempSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeRunFolder, runIds } from "../../../../../maintenance/engine/journal/runFolder";

describe("the runs on this machine", () => {
    let runs;
    before(() => (runs = mkdtempSync(join(tmpdir(), "quorate-runs-"))));
    after(() => rmSync(runs, { recursive: true }));

    it("are ordered by their start, and within one second by their last change", () => {
        const changedAt = { "20261121-220001-0000": 1, "20261121-220000-1111": 3, "20261121-220000-ffff": 2 };
        for (const [id, time] of Object.entries(changedAt)) utimesSync(makeRunFolder(runs, id), time, time);
        assert.deepEqual(runIds(runs), Object.keys(changedAt));
    });
});
