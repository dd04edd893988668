import { randomInt } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ConfigError } from "../../../model/configError";
import { accessTo } from "../clusterAccess";
import { outputsSource } from "../clusterSource";
import { dataFormat } from "../options/commonOptions";
import { messageOf } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { readCaFile } from "../../probe/caFile";
import { ingressTargets, type ProbePlan } from "../../probe/clusterTargets";
import { type IngressRequests, readBody } from "../../probe/ingressRequests";
import { BUDGET_QUERY, exceededSoFar } from "../../probe/interimBudget";
import { preciseNow } from "../../probe/preciseClock";
import { followPhases, parseEvents } from "../../probe/maintenanceEvents";
import { probe } from "../../probe/probe";
import { probeReport } from "../../probe/probeReport";
import type { ProbeReport } from "../../probe/reportShape";
import { COUNTS_REPORT, requestCounter } from "../../probe/requestCounts";
import { openSampleLog, type SampleLog } from "../../probe/sampleLog";
import { suggestApplication } from "../../probe/suggestApplication";
import type { Target } from "../../probe/target";
import { readStackOutputs, type StackOutputs } from "../../adapters/pulumi/stackOutputs";
import { availabilityPage } from "../../report/availabilityPage";
import { availabilityTable } from "../../report/availabilityTable";
import { dataText } from "../../report/dataText";
import { paintFor } from "../../report/paint";
import { printable } from "../../base/textWidth";
import { readTextFile } from "../../base/textFile";
import type { ProbeOptions } from "./probeCommand";

/**
 * The exit statuses of `quorate probe`. Unlike other commands, it exits 2 for any failure, because the result is then
 * inconclusive.
 */
const EXIT_OF: Readonly<Record<ProbeReport["verdict"], number>> = {
    "within budget": 0,
    "over budget": 1,
    inconclusive: 2,
};

/** Probes, prints the summary, writes the report and returns the exit status. @throws ConfigError */
export async function runProbe(options: ProbeOptions, io: Io): Promise<number> {
    try {
        const report = await measure(options, io);
        const format = dataFormat(options);
        const table = () => `${availabilityTable(report, paintFor(io.stdout, io.environment))}\n`;
        io.stdout.write(format === undefined ? table() : dataText(report, format));
        return EXIT_OF[report.verdict];
    } catch (error) {
        if (error instanceof ConfigError) throw error;
        io.stderr.write(`${messageOf(error) ?? ""}\n`);
        return EXIT_OF.inconclusive;
    }
}

async function measure(options: ProbeOptions, io: Io): Promise<ProbeReport> {
    io.goFirst?.();
    const outputs = await readStackOutputs(outputsSource(options));
    const plan = planOf(options, outputs);
    const access = options.api ? accessTo(outputs, options, io.environment) : undefined;
    const { out, events } = options;
    if (out !== undefined) makeFolder(out);
    const stop = new AbortController();
    if (options.untilInputEnds) stopOnStdinClose(stop, io);
    else io.onInterrupt?.(() => stop.abort());
    const log = openSampleLog(out === undefined ? undefined : join(out, "samples.ndjson"));
    const measured = await probe({
        inventory: outputs.inventory,
        access,
        plan,
        namespace: options.namespace,
        seed: options.seed ?? randomInt(2 ** 31),
        duration: options.duration,
        deadline: options.timeout,
        latest: options.maxStall,
        maxInFlight: options.maxInFlight,
        log,
        stop: stop.signal,
        started(targets) {
            if (options.untilInputEnds) reportToRun(targets, log, options, io);
            io.stderr.write(`quorate: ${startLine(targets, options)}\n`);
        },
        warn: (line) => io.stderr.write(`quorate: warning: ${printable(line)}\n`),
    }).finally(() => log.close());
    const suggestedApplication =
        access && plan.ingressUrl === undefined && (await suggestApplication(outputs.inventory, access));
    const report = {
        ...probeReport({ ...measured, events: parseEvents(eventsText(events)) }, budgetOf(options)),
        ...(suggestedApplication && { suggestedApplication }),
    };
    if (out !== undefined) writeReport(out, report);
    return report;
}

/**
 * Stops when standard input closes, and ignores signals. A signal to the whole process group is meant for the parent
 * run, which keeps working for a while and must be measured to its end.
 */
function stopOnStdinClose(stop: AbortController, io: Io): void {
    const end = () => stop.abort();
    void io.readStdin().then(end, end);
    const leaveIt = () => undefined;
    io.onInterrupt?.(leaveIt, leaveIt);
}

/** Reports progress to the run that started this prober, until the process exits. */
function reportToRun(targets: readonly Target[], { samples }: SampleLog, options: ProbeOptions, io: Io): void {
    const phases = followPhases(() => eventsText(options.events));
    const count = requestCounter({ targets, samples }, options.budgetFailed, phases);
    const reportCounts = () => io.stderr.write(`${COUNTS_REPORT.prefix} ${JSON.stringify(count())}\n`);
    setInterval(reportCounts, COUNTS_REPORT.everyMilliseconds).unref();
    process.on(BUDGET_QUERY.signal, () => {
        reportCounts();
        const soFar = { targets, samples, phases: phases(), end: preciseNow() };
        io.stderr.write(`${BUDGET_QUERY.prefix} ${exceededSoFar(soFar, budgetOf(options)).join("; ")}\n`);
    });
}

function planOf(options: ProbeOptions, { inventory }: StackOutputs): ProbePlan {
    const plan = {
        ingressUrl: options.ingressUrl,
        ingressHost: options.ingressHostHeader,
        ingressCa: options.caFile === undefined ? undefined : readCaFile(options.caFile, "--ca-file"),
        ingressServed: options.expectStatus,
        ingressRequests: requestsOf(options),
        ingressRate: options.rate,
        apiRate: options.api ? options.apiRate : 0,
        backendRate: options.backendRate,
    };
    if (ingressTargets(inventory, plan).length === 0 && !options.api) {
        throw new ConfigError("command line", [
            {
                path: "--ingress-url",
                message: "is missing and --no-api is set, so there is nothing to probe; specify a URL",
            },
        ]);
    }
    return plan;
}

/** @throws ConfigError for options that would have no effect */
function requestsOf({ ingressUrl, method, bodyFile, contentType }: ProbeOptions): IngressRequests {
    const methods = method ?? ["GET"];
    if ((bodyFile ?? contentType) !== undefined && methods.every((name) => name === "GET")) {
        const message = "a GET has no body or content type; add --method POST (during a run: --probe-method)";
        throw new ConfigError("command line", [{ path: "--method", message }]);
    }
    if (method !== undefined && ingressUrl === undefined) {
        const message = "applies only to an application; add --ingress-url (during a run: --probe-ingress)";
        throw new ConfigError("command line", [{ path: "--method", message }]);
    }
    return { methods, contentType, body: bodyFile === undefined ? undefined : readBody(bodyFile, "--body-file") };
}

function budgetOf({ budgetFailed, budgetOutage, minRate, maxStall }: ProbeOptions) {
    return { failed: budgetFailed, outage: budgetOutage, minRate, maxStall };
}

function startLine(targets: readonly Target[], { duration }: ProbeOptions): string {
    const rate = Math.round(targets.reduce((sum, target) => sum + target.rate, 0));
    const end = duration === undefined ? "until stopped (SIGINT or SIGTERM)" : `for ${duration}`;
    return `probing ${targets.length} targets, ${rate} requests per second, ${end}`;
}

/** Another process may still be writing the file, or may never have created it. */
function eventsText(path: string | undefined): string {
    if (path === undefined || !existsSync(path)) return "";
    return readTextFile(path, { source: "--events", maxMiB: 256, lenient: true });
}

function makeFolder(path: string): void {
    try {
        mkdirSync(path, { recursive: true });
    } catch (error) {
        throw new ConfigError("command line", [
            {
                path: `--out ${path}`,
                message: `cannot be created: ${(error as Error).message}; choose a writable directory`,
            },
        ]);
    }
}

function writeReport(out: string, report: ProbeReport): void {
    writeFileSync(join(out, "report.json"), `${JSON.stringify(report, null, 2)}\n`);
    writeFileSync(join(out, "report.html"), availabilityPage(report));
}
