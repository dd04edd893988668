import { randomInt } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { ConfigError } from "../../../model/configError";
import type { Duration } from "../../../model/duration";
import type { ClusterAccess } from "../../adapters/kubernetes/client/kubeconfig";
import { readStackOutputs, type StackOutputs } from "../../adapters/pulumi/stackOutputs";
import { errorLine } from "../../base/errors";
import { EXIT, messageOf } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { replaceFile } from "../../base/replaceFile";
import { readTextFile } from "../../base/textFile";
import { printable } from "../../base/printable";
import { isRecovering } from "../../probe/excusedSpans";
import type { Repeatable } from "../../probe/applications";
import { readCaFile } from "../../probe/caFile";
import { ingressTargets, type ProbePlan } from "../../probe/clusterTargets";
import { type IngressRequests, type Method, readBody } from "../../probe/ingressRequests";
import { BUDGET_QUERY, exceededSoFar } from "../../probe/interimBudget";
import { type DowntimeEvents, eventsText, followEvents, readEvents } from "../../probe/maintenanceEvents";
import type { Measurement } from "../../probe/measurement";
import { preciseNow } from "../../probe/preciseClock";
import { probe } from "../../probe/probe";
import { probeReport } from "../../probe/probeReport";
import { PROBE_EXIT, type ProbeReport, probeReportSchema } from "../../probe/reportShape";
import { COUNTS_REPORT, requestCounter } from "../../probe/requestCounts";
import { chooseRoutes } from "../../probe/routes/chooseRoutes";
import { openRouteReader } from "../../probe/routes/clusterRoutes";
import { NO_ROUTES, type RouteChoice, routeChoiceSchema } from "../../probe/routes/routeChoice";
import { openSampleLog } from "../../probe/sampleLog";
import type { ServedStatuses } from "../../probe/servedStatuses";
import { watchServices } from "../../probe/services/serviceWatch";
import { phaseSpans } from "../../probe/spans";
import { suspectPhases } from "../../probe/suspectPhases";
import type { Target } from "../../probe/target";
import { availabilityPage } from "../../report/availabilityPage";
import { availabilityTable } from "../../report/availabilityTable";
import { accessTo } from "../clusterAccess";
import { outputsSource } from "../clusterSource";
import type { BudgetOptions } from "../options/budgetOptions";
import type { ClusterOptions } from "../options/commonOptions";
import { printResult } from "../printResult";
import { usageError } from "../usageError";

/** Options of `quorate probe`. Rates are requests a second. */
export interface ProbeOptions extends ClusterOptions, BudgetOptions {
    readonly ingressUrl?: Repeatable;
    readonly ingressHostHeader?: Repeatable;
    readonly caFile?: string;
    readonly method?: readonly Method[];
    readonly bodyFile?: string;
    readonly contentType?: string;
    readonly expectStatus: ServedStatuses;
    readonly rate: number;
    readonly api: boolean;
    readonly apiRate: number;
    readonly backendRate: number;
    readonly namespace: string;
    readonly duration?: Duration;
    readonly maxInFlight: number;
    readonly seed?: number;
    readonly routes?: string;
    readonly events?: string;
    readonly out?: string;
    readonly untilInputEnds: boolean;
}

/** How often a prober checks whether the applications have recovered from an announced outage. */
const RECOVERY_CHECK_MILLISECONDS = 250;

/** Probes, prints the summary, writes the report and returns the exit status. @throws ConfigError */
export async function runProbe(options: ProbeOptions, io: Io): Promise<number> {
    try {
        const report = await measure(options, io);
        printResult(io, options, report, (paint) => availabilityTable(report, paint));
        if (report.unsaved === undefined) return PROBE_EXIT[report.verdict];
        if (!options.untilInputEnds) io.stderr.write(`quorate: ${printable(report.unsaved)}\n`);
        return EXIT.failed;
    } catch (error) {
        if (error instanceof ConfigError) throw error;
        io.stderr.write(`${messageOf(error) ?? ""}\n`);
        return PROBE_EXIT.inconclusive;
    }
}

async function measure(options: ProbeOptions, io: Io): Promise<ProbeReport> {
    io.goFirst?.();
    const outputs = await readStackOutputs(outputsSource(options));
    const given = planOf(options, outputs);
    const access = options.api ? accessTo(outputs, options, io.environment) : undefined;
    const { out, events } = options;
    if (out !== undefined) makeFolder(out);
    const stop = new AbortController();
    let lastCheck = (): Promise<void> => Promise.resolve();
    const input = options.untilInputEnds ? inputOfRun(io) : undefined;
    if (input) void input.then(() => lastCheck()).finally(() => stop.abort());
    else io.onInterrupt?.(() => stop.abort());
    const follow = followEvents(() => eventsText(events));
    const choice = given.choice ?? (await ownChoice(given, outputs, access));
    const log = openSampleLog(out === undefined ? undefined : join(out, "samples.ndjson"));
    const own = access && !input ? await watchServices(access, outputs.inventory) : undefined;
    let failure: string | undefined;
    const measured = await probe({
        inventory: outputs.inventory,
        access,
        plan: { ...given, choice },
        namespace: options.namespace,
        seed: options.seed ?? randomInt(2 ** 31),
        duration: options.duration,
        deadline: options.timeout,
        latest: options.maxStall,
        maxInFlight: options.maxInFlight,
        log,
        stop: stop.signal,
        started(run, checkRoutes) {
            if (options.untilInputEnds) lastCheck = reportToRun(run, checkRoutes, follow, options, io);
            io.stderr.write(`quorate: ${startLine(run.targets, options)}\n`);
        },
        warn: (line) => io.stderr.write(`quorate: warning: ${printable(line)}\n`),
        isTaken: (address) => isTaken(address, outputs, follow()),
    }).finally(async () => (own?.stop.abort(), (failure = await log.close())));
    const ofRun = probeReportSchema.pick({ run: true, services: true }).parse(JSON.parse((await input) || "{}"));
    const services = ofRun.services ?? (await own?.report());
    const report = {
        ...probeReport({ ...measured, events: readEvents(events), services }, budgetOf(options)),
        ...(ofRun.run && { run: ofRun.run }),
        ...(choice.unmeasured.length > 0 && { unmeasured: choice.unmeasured }),
        ...(failure !== undefined && { unsaved: `the samples in ${out} are incomplete (${failure})` }),
    };
    return out === undefined ? report : saveReport(out, report);
}

/** The routes of a prober that no run has started. */
async function ownChoice(plan: ProbePlan, { inventory }: StackOutputs, access?: ClusterAccess): Promise<RouteChoice> {
    if (access === undefined || plan.ingressUrl !== undefined) return NO_ROUTES;
    return chooseRoutes(inventory, openRouteReader(access, inventory), { named: [] });
}

/** Whether a phase is in progress on the node with this address, or has just ended there. */
function isTaken(address: string, { inventory }: StackOutputs, { phases }: DowntimeEvents): boolean {
    const [name, now] = [inventory.hosts.find((host) => host.address === address)?.name, preciseNow()];
    const own = phases.filter(({ host }) => host === name);
    return suspectPhases({ planned: now, end: now }, phaseSpans(own, now)).length > 0;
}

/**
 * What the run writes before it closes standard input: its name, and the report of its Services. Signals are ignored: one to the whole
 * process group is meant for the run, which keeps working for a while and must be measured to its end.
 */
function inputOfRun(io: Io): Promise<string> {
    const leaveIt = () => undefined;
    io.onInterrupt?.(leaveIt, leaveIt);
    return io.readStdin().catch(() => "");
}

/**
 * Reports progress to the run that started this prober, until the process exits.
 * @returns the check that precedes each response to the run, and the verdict: at one request a second, the samples so
 * far may not show that a route has just broken
 */
function reportToRun(
    run: Pick<Measurement, "targets" | "tally">,
    checkRoutes: () => Promise<void>,
    events: () => DowntimeEvents,
    options: ProbeOptions,
    io: Io,
): () => Promise<void> {
    const count = requestCounter(run, options.budgetFailed, events);
    const reportCounts = () => io.stderr.write(`${COUNTS_REPORT.prefix} ${JSON.stringify(count())}\n`);
    setInterval(reportCounts, COUNTS_REPORT.everyMilliseconds).unref();
    const check = async (): Promise<void> => {
        while (isRecovering(run, events().outages, preciseNow())) await setTimeout(RECOVERY_CHECK_MILLISECONDS);
        await checkRoutes();
    };
    const respond = async (): Promise<void> => {
        await check();
        reportCounts();
        const soFar = { ...run, ...events(), end: preciseNow() };
        io.stderr.write(`${BUDGET_QUERY.prefix} ${exceededSoFar(soFar, budgetOf(options)).join("; ")}\n`);
    };
    process.on(BUDGET_QUERY.signal, () => void respond());
    return check;
}

function planOf(options: ProbeOptions, { inventory }: StackOutputs): ProbePlan {
    const routes = options.routes && readTextFile(options.routes, { source: "--routes", maxMiB: 1 });
    const plan = {
        choice: routes ? routeChoiceSchema.parse(JSON.parse(routes)) : undefined,
        ingressUrl: options.ingressUrl,
        ingressHost: options.ingressHostHeader,
        ingressCa: options.caFile === undefined ? undefined : readCaFile(options.caFile, "--ca-file"),
        ingressServed: options.expectStatus,
        ingressRequests: requestsOf(options),
        ingressRate: options.rate,
        apiRate: options.api ? options.apiRate : 0,
        backendRate: options.backendRate,
    };
    if (ingressTargets(inventory, plan).length === 0 && !plan.choice && !options.api) {
        throw usageError(
            "--ingress-url",
            "is missing and --no-api is set, so there is nothing to probe; specify a URL",
        );
    }
    return plan;
}

/** @throws ConfigError for options that would have no effect */
function requestsOf({ ingressUrl, method, bodyFile, contentType }: ProbeOptions): IngressRequests {
    const methods = method ?? ["GET"];
    if ((bodyFile ?? contentType) !== undefined && methods.every((name) => name === "GET")) {
        const message = "a GET has no body or content type; add --method POST (during a run: --probe-method)";
        throw usageError("--method", message);
    }
    if (method !== undefined && ingressUrl === undefined) {
        const message = "applies only to an application; add --ingress-url (during a run: --probe-ingress)";
        throw usageError("--method", message);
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

function makeFolder(path: string): void {
    try {
        mkdirSync(path, { recursive: true });
    } catch (error) {
        throw usageError(
            `--out ${path}`,
            `cannot be created: ${(error as Error).message}; choose a writable directory`,
        );
    }
}

/** Each file is complete or missing. Returns the report, which says so if one is missing. */
function saveReport(out: string, report: ProbeReport): ProbeReport {
    const [json, page] = [join(out, "report.json"), join(out, "report.html")];
    try {
        // An earlier measurement's files must not pass for this one's.
        for (const path of [json, page]) rmSync(path, { force: true });
        replaceFile(json, `${JSON.stringify(report, null, 2)}\n`);
        replaceFile(page, availabilityPage(report));
        return report;
    } catch (error) {
        return { ...report, unsaved: `the report could not be saved in ${out} (${errorLine(error)})` };
    }
}
