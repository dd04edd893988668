import assert from "node:assert/strict";
import { statusReport } from "../../../../maintenance/report/statusReport";
import { lineReporter, withoutShortWaits } from "../../../../maintenance/report/runReporters";
import { statusSummary, statusTable } from "../../../../maintenance/report/statusTable";
import { paintFor } from "../../../../maintenance/report/paint";
import { fakeClock } from "../../../fakes/fakeClock";
import { observation } from "../../../fakes/sampleFacts";

describe("output for a person", () => {
    it("has no line for a short wait, and one a minute for a long one, whose list changes", async () => {
        const [lines, clock] = [[], fakeClock()];
        const [reporter, printDue] = withoutShortWaits(
            lineReporter((line) => lines.push(line)),
            clock,
        );
        for (let second = 0; second < 100; second++) {
            if (second < 20) reporter.observed("w1", "2 pods");
            if (second === 20) reporter.event({ host: "w1", phase: "drain", status: "done", time: clock.now() });
            if (second < 80) reporter.observed("w2", `${100 - second} pods`);
            printDue();
            await clock.pause(1000);
        }
        assert.deepEqual(lines.join("").match(/\d+ pods/g), ["70 pods", "21 pods"]);
    });

    it("has the verdict of `status` without its tables", () => {
        const [report, paint] = [statusReport(observation()), paintFor({}, {})];
        assert.match(statusSummary(report, paint), /^stack last applied .*\n\ncluster sample is healthy .*$/);
        assert.ok(statusTable(report, paint).endsWith(`\n\n${statusSummary(report, paint)}`));
    });
});
