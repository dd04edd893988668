import assert from "node:assert/strict";
import { colours } from "../../../maintenance/report/paint";
import { liveReporter } from "../../../maintenance/report/runReporters";
import { animation, screenAfter } from "../../../tools/recordRun";
import { fakeClock } from "../../fakes/fakeClock";

describe("a recording of the live table", () => {
    it("shows the table once, below the lines that were printed between its redraws", () => {
        let output = "$ quorate reboot\n";
        const terminal = { write: (text) => (output += text.replaceAll("\n", "\r\n")), columns: 110, rows: 16 };
        const reporter = liveReporter(new Map(), terminal, colours, fakeClock());
        reporter.draw();
        const [command, ...table] = screenAfter(output);
        assert.match(table[0], /host +phase +time/);
        reporter.line("first");
        reporter.draw();
        reporter.line("second");
        assert.deepEqual(screenAfter(output), [command, "quorate: first", "quorate: second", ...table]);
    });

    it("wraps long lines, and scrolls", () => {
        assert.deepEqual(screenAfter(`${"x".repeat(111)}\n`), ["x".repeat(110), "x"]);
        assert.deepEqual(screenAfter(`gone\n${"kept\n".repeat(16)}`), Array(16).fill("kept"));
    });

    it("keeps the output's colours, and its text as text", () => {
        const image = animation([["$ quorate"], [`${colours.good("w1")} <script> & more`]]);
        assert.match(image, /<tspan fill="#3fb950">w1<\/tspan> &lt;script&gt; &amp; more<\/text>/);
    });
});
