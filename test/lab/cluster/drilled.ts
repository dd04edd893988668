import assert from "node:assert/strict";
import { probeOptions } from "../../../lab/cluster/workloadsConfig";
import { drillTable } from "../../../maintenance/report/drillReport";
import { noColours } from "../../../maintenance/report/paint";
import type { ClusterLab } from "../clusterLab";
import { RATE } from "../probing";
import { healthy } from "./healthy";
import { assertNoDrift } from "./traces";

/** Runs `quorate drill`, which must exit with this status, and returns its results. */
export async function runDrill(lab: Pick<ClusterLab, "quorate">, expected: number, ...args: readonly string[]) {
    const { status, stdout, stderr } = await lab.quorate(
        "drill",
        ...args,
        ...probeOptions(RATE.light),
        "--yes",
        "-o",
        "json",
    );
    assert.notEqual(stdout, "", stderr);
    const report = JSON.parse(stdout);
    console.log(drillTable(report, noColours));
    assert.equal(status, expected, stderr.slice(-2000));
    return report.drills;
}

/** Defines a test that one drill passes. It checks the verdict, because a skipped drill also exits with 0. */
export function passesDrill(lab: ClusterLab, name: string): void {
    it(`passes ${name}, and is healthy afterwards`, async () => {
        await healthy(lab);
        const drills = await runDrill(lab, 0, name);
        assert.deepEqual(
            drills.map((drill) => [drill.name, drill.verdict]),
            [[name, "passed"]],
        );
        await healthy(lab);
    });
}

/** @param skipped the drills that the topology cannot have */
export function passesAllDrills(lab: ClusterLab, skipped: readonly string[]): void {
    it("passes all drills, and is healthy afterwards", async () => {
        const drills = await runDrill(lab, 0);
        const notPassed = drills.filter(({ verdict }) => verdict !== "passed").map(({ name }) => name);
        assert.deepEqual(new Set(notPassed), new Set(skipped));
        await healthy(lab);
        await assertNoDrift(lab);
    });
}
