import assert from "node:assert/strict";
import { paintFor } from "../../../../maintenance/report/paint";
import { runTable } from "../../../../maintenance/report/runTable";
import { emptyView, withEnd, withEvent } from "../../../../maintenance/report/runView";

const MINUTE = 60_000;

describe("the time left in the live table", () => {
    const planned = (...steps: string[]) =>
        emptyView(
            steps.flatMap((hosts, step) => hosts.split(" ").map((host) => ({ host, role: host[0]!, step, phases: 1 }))),
        );
    const started = (view, host: string, minute: number) =>
        withEvent(view, { host, phase: "reboot", state: "started", time: new Date(minute * MINUTE).toISOString() });
    const done = (view, host: string, from: number, to: number) =>
        withEnd(started(view, host, from), host, "done", "", to * MINUTE);
    const left = (view, minute: number) =>
        runTable(view, minute * MINUTE, paintFor({}, {}), { columns: 100, rows: 30 })
            .at(-1)!
            .split("; ")[1];

    it("is missing until a step has finished, and at the end", () => {
        assert.equal(left(started(planned("w1", "w2"), "w1", 0), 3), undefined);
        assert.equal(left(done(planned("w1"), "w1", 0, 5), 5), undefined);
    });

    it("counts a batch as one round, less the time that it has run", () => {
        const view = started(done(planned("w1", "w2 w3 w4", "w5 w6"), "w1", 0, 40), "w2", 40);
        assert.equal(left(view, 42), "about 1 h 18 min left");
        assert.equal(left(view, 200), "about 40 min left");
    });

    it("uses the times of the same role", () => {
        assert.equal(left(done(done(planned("w1", "c1", "c2"), "w1", 0, 2), "c1", 2, 10), 10), "about 8 min left");
    });

    it("leaves out the steps that a resumed run had finished", () => {
        assert.equal(left(done(planned("w1", "w2", "w3", "w4"), "w3", 0, 5), 5), "about 5 min left");
    });
});
