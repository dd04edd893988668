import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { REBOOT_SEQUENCES } from "../../../../maintenance/actions/reboot/reboot";
import type { RunPlan } from "../../../../maintenance/engine/plan";
import { openDisplay } from "../../../../maintenance/engine/runDisplay";
import { fakeIo } from "../../../fakes/fakeIo";

describe("a run on a terminal", () => {
    let folder: string;
    beforeEach(() => (folder = mkdtempSync(join(tmpdir(), "run-"))));
    afterEach(() => rmSync(folder, { recursive: true }));

    function shownOn(TERM: string): string {
        let shown = "";
        const stderr = { isTTY: true, write: (text: string) => (shown += text) };
        const { io } = fakeIo({ environment: { TERM }, stderr });
        const plan: RunPlan = { steps: [{ role: "worker", hosts: ["w1"] }], skipped: [] };
        const display = openDisplay(
            { folder, format: undefined, plan, sequences: REBOOT_SEQUENCES, isRolling: true },
            io,
        );
        display.reporter.line("begun");
        display.close();
        return shown;
    }

    it("is shown as a table that is redrawn", () => assert.ok(shownOn("xterm").includes("\x1b[")));

    it("is shown in plain lines with TERM=dumb", () => assert.match(shownOn("dumb"), /^[\w :]*begun\n$/));
});
