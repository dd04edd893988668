import { createReadStream, existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { evaluateTrial, type Trial } from "../../actions/drill/verdict";
import { replaceFile } from "../../base/replaceFile";
import type { ProberResult } from "../../engine/prober";
import { parseProbeReport } from "../../probe/reportShape";
import type { Sample } from "../../probe/sample";
import { availabilityPage } from "../../report/availabilityPage";
import { dataText } from "../../report/dataText";
import { drillHeader, type DrillReport, drillSummary } from "../../report/drillReport";

/** Evaluates the trials, shows the results, and then adds them to the prober's directory and page, which may fail. */
export async function concludeDrills(
    head: Omit<DrillReport, "passed" | "drills">,
    trials: readonly Trial[],
    { report: page, unsaved }: ProberResult,
    show: (report: DrillReport) => void,
): Promise<DrillReport> {
    const file = (name: string) => join(dirname(page), name);
    // Samples that stop in the middle of an outage would make it look short.
    const measured =
        unsaved === undefined && existsSync(file("report.json"))
            ? parseProbeReport(readFileSync(file("report.json"), "utf8"), file("report.json"))
            : undefined;
    const counted = new Set(measured?.targets.filter((target) => target.counted).map(({ name }) => name));
    const samples: Sample[] = [];
    for await (const line of measured ? createInterface(createReadStream(file("samples.ndjson"))) : []) {
        const sample = JSON.parse(line) as Sample;
        if (counted.has(sample.target)) samples.push(sample);
    }
    const nextFault = (index: number) => trials.slice(index + 1).find((next) => next.injectedAt)?.injectedAt;
    const drills = trials.map((trial, index) => evaluateTrial(trial, samples, nextFault(index)));
    const report = { ...head, passed: drills.every(({ verdict }) => ["passed", "skipped"].includes(verdict)), drills };
    show(report);
    if (measured === undefined) return report;
    replaceFile(file("drills.json"), dataText(report, "json"));
    replaceFile(page, availabilityPage(measured, { title: drillSummary(report), header: drillHeader(report) }));
    return report;
}
