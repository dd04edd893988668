import { randomInt } from "node:crypto";
import { createReadStream, existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { Duration } from "../../../model/duration";
import { drillJob, drillsNamed } from "../../actions/drill/drill";
import type { Scenario } from "../../actions/drill/drills";
import { evaluateTrial, type Trial } from "../../actions/drill/verdict";
import { RefusedError } from "../../base/errors";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { refuseUnwritable, replaceFile } from "../../base/replaceFile";
import type { ProberResult, Session } from "../../engine/session";
import { run } from "../../engine/run";
import { parseProbeReport } from "../../probe/reportShape";
import { NO_ROUTES } from "../../probe/routes/routeChoice";
import type { Sample } from "../../probe/sample";
import { availabilityPage } from "../../report/availabilityPage";
import { dataText } from "../../report/dataText";
import { drillHeader, drillJunit, type DrillReport, drillSummary, drillTable } from "../../report/drillReport";
import { plainTable } from "../../report/plainTable";
import { knownDrains, withoutDrained } from "../../rolling/drained";
import type { SessionOptions } from "../options/runOptions";
import { startProber } from "../proberProcess";
import { servicesOfRun } from "../routesOfRun";
import { RELAYED, sessionOf, withCluster } from "../session";
import { printResult } from "../printResult";

/** Options of `quorate drill`. */
export interface DrillOptions extends SessionOptions {
    readonly outOfService?: readonly string[];
    readonly list: boolean;
    readonly seed?: number;
    readonly repeat: number;
    readonly recoverTimeout: Duration;
    readonly requireAlert?: Duration;
    readonly junit?: string;
}

/**
 * The prober's options. It has no error budget, because requests fail on purpose and each drill has its own limits. A
 * delayed request is still sent, and its latency counts from then.
 */
const PROBER = { probe: true, budgetFailed: Number.MAX_SAFE_INTEGER, maxStall: Duration.seconds(4) };

/** Runs or lists the drills, and returns the exit status. @throws ConfigError, RefusedError, LockHeldError */
export async function runDrill(names: readonly string[], options: DrillOptions, io: Io): Promise<number> {
    const drills = drillsNamed(names);
    if (options.list) return list(drills, options, io);
    if (options.junit !== undefined) refuseUnwritable(options.junit, "--junit");
    const seed = options.seed ?? randomInt(2 ** 31);
    return withCluster(options, io, async (cluster) => {
        const job = drillJob(withoutDrained(cluster, await knownDrains(cluster)), { ...options, names, seed }, io);
        if (!options.dryRun && (await cluster.isApiRelayed?.()))
            throw new RefusedError(
                "drill",
                [`${RELAYED}, so it cannot measure what a fault does to clients`],
                "nothing was changed; run it on a machine with a direct route to the endpoint",
            );
        let result: ProberResult | undefined;
        const session: Session = {
            ...sessionOf(options, io),
            async startProber(folder, write, judge) {
                const services = await servicesOfRun(cluster, NO_ROUTES, folder, judge);
                const prober = await startProber(folder, { ...options, ...PROBER }, write, { services });
                return {
                    async stop(run) {
                        const { report, unsaved } = await prober.stop(run);
                        result = { code: 0, summary: "", report, unsaved };
                        return result;
                    },
                };
            },
        };
        const head = { schemaVersion: 1, cluster: cluster.inventory.clusterName, seed } as const;
        // A run that ends with an error has results, too.
        const [outcome] = await Promise.allSettled([run(job, session)]);
        const show = (each: DrillReport) => print(each, options, io);
        const [concluded] = await Promise.allSettled([result && concludeDrills(head, job.trials, result, show)]);
        // The run's error comes first: it says which fault is left, and how to clear it.
        if (outcome.status === "rejected") throw outcome.reason;
        if (concluded.status === "rejected") throw concluded.reason;
        const report = concluded.value;
        const hasFailed = report?.drills.some(({ verdict }) => verdict === "failed");
        if (outcome.value === EXIT.failed && hasFailed) return EXIT.overBudget;
        return outcome.value === EXIT.ok && report?.passed === false ? EXIT.overBudget : outcome.value;
    });
}

function print(report: DrillReport, options: DrillOptions, io: Io): void {
    printResult(io, options, report, (paint) => drillTable(report, paint));
    if (options.junit !== undefined) replaceFile(options.junit, drillJunit(report));
}

function list(drills: readonly Scenario[], options: DrillOptions, io: Io): number {
    const listed = drills.map(({ name, title, expected, limits, losesQuorum }) => ({
        ...{ name, title, expected, losesQuorum },
        outageLimitSeconds: limits,
    }));
    const rows = drills.map(({ name, title, limits }) => [name, title, `${limits.api} s`, `${limits.ingress} s`]);
    const heads = ["DRILL", "FAULT", "MAX API OUTAGE", "MAX APP OUTAGE"];
    printResult(io, options, listed, (paint) => plainTable(heads, rows, paint, ["DRILL", "FAULT"]));
    return EXIT.ok;
}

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
    const passed = drills.every(({ verdict }) => ["passed", "skipped"].includes(verdict));
    const report = { ...head, passed, drills, ...(measured?.services && { services: measured.services }) };
    show(report);
    if (measured === undefined) return report;
    replaceFile(file("drills.json"), dataText(report, "json"));
    replaceFile(page, availabilityPage(measured, { title: drillSummary(report), header: drillHeader(report) }));
    return report;
}
