import assert from "node:assert/strict";
import { followEvents } from "../../../../maintenance/probe/maintenanceEvents";
import { requestCounter } from "../../../../maintenance/probe/requestCounts";
import { noColours } from "../../../../maintenance/report/paint";
import { countLines } from "../../../../maintenance/report/runCounts";
import { liveReporter } from "../../../../maintenance/report/runReporters";
import { emptyView } from "../../../../maintenance/report/runView";
import { fakeClock } from "../../../fakes/fakeClock";
import { BACKEND, INGRESS, sample, tallyOf } from "../probe/probeSamples";

describe("the counts of a run in progress", () => {
    it("cover every target of the error budget, and no inconclusive request", () => {
        const other = { ...INGRESS, name: "other", kind: "a new kind" };
        const tally = tallyOf([sample({ planned: 0 }), sample({ planned: 0, ok: false, target: BACKEND.name })]);
        const count = requestCounter({ targets: [INGRESS, BACKEND, other], tally }, 3, () => ({ phases: [] }));
        assert.deepEqual(count(), { requests: 1, failed: 0, accepted: 0, allowed: 3 });
        tally.add(sample({ planned: 1, ok: false, target: "other" }));
        tally.add(sample({ planned: 1, ok: false, judged: false }));
        assert.deepEqual(count(), { requests: 2, failed: 1, accepted: 0, allowed: 3 });
    });

    it("follow an events file whose last line is incomplete", () => {
        const line = (phase) => `${JSON.stringify({ time: 1, host: "w1", phase, state: "started" })}\n`;
        const whole = line("cordon") + line("reboot");
        let text = whole.slice(0, -10);
        const read = followEvents(() => text);
        const names = () => read().phases.map(({ phase }) => phase);
        assert.deepEqual(names(), ["cordon"]);
        text = whole;
        assert.deepEqual(names(), ["cordon", "reboot"]);
    });

    it("are printed at the first failure, over the budget, every 10 s while requests fail, and else every minute", () => {
        const lines: string[] = [];
        const take = countLines((line) => lines.push(line));
        for (let second = 1; second <= 170; second++) {
            const failed = Math.min(15, Math.max(0, second - 70));
            take(second * 1000, { requests: second * 10, failed, accepted: 0, allowed: 2 });
        }
        assert.deepEqual(lines, [
            "1:00 elapsed, 0 of 600 requests failed",
            "1:11 elapsed, 1 of 710 requests failed: within the error budget of 2",
            "1:13 elapsed, 3 of 730 requests failed: over the error budget of 2",
            "1:23 elapsed, 13 of 830 requests failed: over the error budget of 2",
            "1:33 elapsed, 15 of 930 requests failed: over the error budget of 2",
            "2:33 elapsed, 15 of 1530 requests failed: over the error budget of 2",
        ]);
    });

    it("are the last line of the live table, which shows when they are stale", async () => {
        let written = "";
        const [terminal, clock] = [{ write: (text: string) => (written = text), columns: 120 }, fakeClock()];
        const live = liveReporter(emptyView([{ host: "w1", role: "worker", phases: 1 }]), terminal, noColours, clock);
        const lastLine = () => (live.draw(), written.split("\n").at(-2));
        await clock.pause(42_000);
        assert.equal(lastLine(), "  0:42 elapsed");
        live.counts({ requests: 208, failed: 188, accepted: 0, allowed: 0 });
        assert.equal(lastLine(), "  0:42 elapsed, 188 of 208 requests failed: over the error budget of 0");
        await clock.pause(6000);
        assert.match(lastLine()!, /^ {2}0:48 elapsed, 188 .*; the prober does not report$/);
    });
});
