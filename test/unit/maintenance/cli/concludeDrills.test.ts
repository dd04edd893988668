import assert from "node:assert/strict";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DRILLS, scenarioOf } from "../../../../maintenance/actions/drill/drills";
import { concludeDrills } from "../../../../maintenance/cli/commands/runDrill";
import { sampleDisruptionFacts } from "../checks/disruption/sampleDisruptionFacts";

const REPORT = join(__dirname, "../../../fixtures/released/probe/0.4.0-report.json");

describe("the results of drills", () => {
    const drill = DRILLS.find(({ name }) => name === "api-server-hung");
    const trial = {
        ...{ scenario: scenarioOf([drill]), round: 1, gaps: [], injectedAt: 1000, clearedAt: 8000, healthyAt: 9000 },
        before: { ...sampleDisruptionFacts(), observedAt: new Date(0), leases: [] },
        faults: [{ drill, hosts: ["cp1"], detectedAt: 2000 }],
    };
    let folder, shown;
    const conclude = (unsaved?) =>
        concludeDrills({ cluster: "prod" }, [trial], { report: join(folder, "report.html"), unsaved }, ({ drills }) =>
            shown.push(drills[0].verdict),
        );

    beforeEach(() => {
        [folder, shown] = [mkdtempSync(join(tmpdir(), "quorate-drills-")), []];
        copyFileSync(REPORT, join(folder, "report.json"));
        const { name: target, kind } = JSON.parse(readFileSync(REPORT, "utf8")).targets.find(({ counted }) => counted);
        const sample = { target, kind, planned: 1500, start: 1500, end: 1510, ok: true, judged: true, error: null };
        writeFileSync(join(folder, "samples.ndjson"), `${JSON.stringify(sample)}\n`);
    });
    afterEach(() => rmSync(folder, { recursive: true }));

    it("are inconclusive if a full disk has cut the samples short", async () => {
        await conclude();
        await conclude("the samples are incomplete");
        assert.deepEqual(shown, ["passed", "inconclusive"]);
    });

    it("are shown although they cannot be saved", async () => {
        mkdirSync(join(folder, "drills.json"));
        await assert.rejects(conclude(), /drills\.json/);
        assert.deepEqual(shown, ["passed"]);
    });
});
