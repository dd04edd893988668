import assert from "node:assert/strict";
import stringWidth from "string-width";
import { noColours } from "../../../../maintenance/report/paint";
import { liveReporter } from "../../../../maintenance/report/runReporters";
import { runTable } from "../../../../maintenance/report/runTable";
import { emptyView, withEnd, withEvent, withNote, type RunView } from "../../../../maintenance/report/runView";
import type { RunEvent } from "../../../../maintenance/base/runReporter";
import { fakeClock } from "../../../fakes/fakeClock";

const START = Date.parse("2026-11-21T12:00:00Z");
const event = (
    host: string,
    phase: string,
    state: RunEvent["state"],
    second: number,
    more: Partial<RunEvent> = {},
): RunEvent => ({
    time: new Date(START + second * 1000).toISOString(),
    host,
    phase,
    purpose: "pods",
    state,
    detail: "",
    ...more,
});

const HOSTS = ["w1", "w2", "w3"].map((host) => ({ host, role: "worker", phases: 4 }));
const SIZE = { columns: 100, rows: 20 };
const table = (view: RunView, second: number, size = SIZE) => runTable(view, START + second * 1000, noColours, size);

describe("the table of a run", () => {
    it("shows each host's progress, phase, time and latest observation", () => {
        let view = emptyView(HOSTS);
        view = withEnd(withEvent(view, event("w1", "gate", "started", 0)), "w1", "done", "", START + 30_000);
        view = withEvent(view, event("w2", "gate", "started", 30));
        view = withEvent(view, event("w2", "gate", "finished", 31));
        view = withEvent(view, event("w2", "evict-rest", "started", 31, { deadlineMs: 300_000 }));
        view = withNote(view, "w2", "pod shop/a is held by PodDisruptionBudget shop/shop");
        assert.deepEqual(table(view, 43), [
            "  host                phase       time",
            "  w1    ############  gate        30 s done",
            "  w2    ###.........  evict-rest  12 s of 300 s, 13 s in all  pod shop/a is held by PodDisruptio...",
            "  w3    ............              waiting",
            "  1 done, 1 working, 1 waiting; about 1 min left",
        ]);
    });

    it("goes back when phases are undone", () => {
        let view = withEvent(emptyView(HOSTS), event("w1", "cordon", "started", 0));
        view = withEvent(view, event("w1", "cordon", "finished", 1));
        view = withEvent(view, event("w1", "undo-cordon", "started", 2));
        view = withEvent(view, event("w1", "undo-cordon", "finished", 3));
        assert.deepEqual(view.get("w1")?.finished, []);
    });

    it("shows the reboot again when a gate within it has been repeated, and counts that gate once", () => {
        const view = [
            event("w1", "gate", "started", 0),
            event("w1", "gate", "finished", 1),
            event("w1", "reboot", "started", 1, { deadlineMs: 600_000 }),
            event("w1", "gate", "started", 121, { deadlineMs: 60_000 }),
            event("w1", "gate", "finished", 122),
        ].reduce(withEvent, emptyView(HOSTS));
        assert.match(table(view, 130)[1] ?? "", /^ {2}w1 +###\.{9} +reboot +129 s of 600 s/);
    });

    it("fits the terminal: active hosts stay, and no line is wider", () => {
        const hosts = Array.from({ length: 300 }, (_, index) => ({ host: `node-${index}`, role: "worker", phases: 4 }));
        let view = withEvent(emptyView(hosts), event("node-250", "reboot", "started", 0));
        view = withNote(view, "node-250", "x".repeat(500));
        const lines = table(view, 5, { columns: 80, rows: 10 });
        assert.ok(lines.length <= 11);
        assert.ok(lines.some((line) => line.includes("node-250")));
        assert.ok(
            lines.every((line) => line.length <= 80),
            lines.find((line) => line.length > 80),
        );
    });

    it("leaves out bar and limits where the window is narrow, and is cut where even that is too much", () => {
        let view = withEvent(emptyView(HOSTS), event("w2", "volumes-detached", "started", 0, { deadlineMs: 120_000 }));
        view = withNote(view, "w2", "volume");
        assert.deepEqual(table(view, 43, { columns: 40, rows: 20 }), [
            "  host  phase             time",
            "  w1                      waiting",
            "  w2    volumes-detached  43 s",
            "  w3                      waiting",
            "  1 working, 2 waiting",
        ]);
        assert.ok(table(view, 43, { columns: 20, rows: 20 }).every((line) => line.length < 20));
    });

    it("counts wide letters twice, and shows nothing that moves the cursor", () => {
        const view = withNote(emptyView(HOSTS), "w1", `\u001b[2J\r\n${"\u5f85\u6a5f".repeat(40)}`);
        const [, line = ""] = table(view, 0, { columns: 80, rows: 20 });
        assert.match(line, /waiting {2} \[2J {2}(\u5f85\u6a5f)+.*\.\.\.$/);
        assert.ok(stringWidth(line) < 80 && stringWidth(line) > 75, `${stringWidth(line)}`);
    });

    it("reads the window's size at each redraw, and clears lines that a narrower one has wrapped", () => {
        let written = "";
        const terminal = { write: (text: string) => (written = text), columns: 100, rows: 20 };
        const reporter = liveReporter(emptyView(HOSTS), terminal, noColours, fakeClock());
        reporter.observed("w1", "x".repeat(200));
        reporter.draw();
        terminal.columns = 50;
        reporter.draw();
        assert.ok(written.startsWith("\r\u001b[7A\u001b[J"), JSON.stringify(written));
        assert.ok(written.split("\n").every((line) => line.length <= 50 + "\r\u001b[6A\u001b[J".length));
        terminal.rows = 4;
        reporter.draw();
        assert.equal(written.split("\n").length, 5);
    });

    it("is redrawn in place, with log lines above it", () => {
        let written = "";
        const terminal = { write: (text: string) => (written += text), columns: 80, rows: 20 };
        const reporter = liveReporter(emptyView(HOSTS), terminal, noColours, fakeClock());
        reporter.draw();
        reporter.line("a line");
        assert.ok(written.includes("\u001b[6A\u001b[Jquorate: a line\n"));
    });
});
