import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { EventEmitter } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { createSecureContext } from "node:tls";
import { ConfigError } from "../../model/configError";
import { Duration } from "../../model/duration";
import { errorLine } from "../base/errors";
import type { Io } from "../base/io";
import { streamedBytes } from "../base/textFile";
import { trusting } from "../base/trust";
import type { ProberResult, Prober } from "../engine/session";
import { applicationsOf, valuesOf } from "../probe/applications";
import { readCaFile } from "../probe/caFile";
import { parseEndpoint } from "../probe/clusterTargets";
import { firstHandshake } from "../probe/firstHandshake";
import { BUDGET_QUERY } from "../probe/interimBudget";
import { parseProbeReport, PROBE_EXIT } from "../probe/reportShape";
import { COUNTS_REPORT, type RequestCounts } from "../probe/requestCounts";
import { NO_ROUTES, type RouteChoice } from "../probe/routes/routeChoice";
import { exceededByServices } from "../probe/services/outages";
import type { ServiceWatch } from "../probe/services/serviceWatch";
import { availabilityDetails } from "../report/availabilityTable";
import { noColours } from "../report/paint";
import { isApiOnly, runVerdict } from "../report/runVerdict";
import { entryArguments } from "./installation";
import type { RunOptions } from "./options/runOptions";

const HANDSHAKE_TIMEOUT = Duration.seconds(5);
/** For the response to a query, from the last sign of life. A prober waits for applications to recover before it responds. */
const QUERY_TIMEOUT = Duration.seconds(30);
/** A prober that should stop, and reports nothing for this long, is killed. The report of a long run takes many seconds to write. */
const STOP_TIMEOUT = Duration.seconds(120);

/** What a run has prepared for its prober. */
export interface Measured {
    readonly choice?: RouteChoice;
    readonly withoutApi?: boolean;
    /** It stays in the run's process, which has the journal, and may reach the API only through SSH. It ends with the prober. */
    readonly services?: ServiceWatch | undefined;
}

/**
 * Starts the prober in its own process, so that the run cannot slow it down. Returns once it is sending requests.
 * @throws Error if it exits before that
 */
export function startProber(
    folder: string,
    options: RunOptions,
    write: (text: string) => unknown,
    { choice = NO_ROUTES, withoutApi = false, services }: Measured = {},
): Promise<Prober> {
    const out = attemptFolders(folder).at(-1) ?? folder;
    // The routes, and input that this process has read from a pipe, go to the prober on descriptors 3 and up.
    const streamed = (["cluster", "outputs", "kubeconfig", "probeBodyFile", "probeCaFile"] as const).flatMap((name) => {
        const bytes = streamedBytes(options[name] ?? "");
        return bytes === undefined ? [] : [{ name, bytes }];
    });
    const piped = [{ name: "routes", bytes: Buffer.from(JSON.stringify(choice)) }, ...streamed];
    const flags = ["--routes", "/dev/fd/3", "--output", "json", ...(withoutApi ? ["--no-api"] : [])];
    const paths = Object.fromEntries(piped.map(({ name }, index) => [name, `/dev/fd/${3 + index}`]));
    const child = spawn(
        process.execPath,
        [...process.execArgv, ...commandLine(folder, out, { ...options, ...paths }), ...flags],
        {
            // The prober stops when its standard input closes, which happens however this process exits.
            stdio: ["pipe", "pipe", "pipe", ...piped.map(() => "pipe" as const)],
            // Ctrl-C and SIGHUP are meant for the run, which stops the prober when it has finished.
            detached: true,
        },
    ) as ChildProcessWithoutNullStreams;
    piped.forEach(({ bytes }, index) => (child.stdio[3 + index] as Writable).on("error", () => undefined).end(bytes));
    child.stdin.on("error", () => undefined);
    // The report also comes on standard output, so that a full disk does not cost the verdict.
    const printed = text(child.stdout).catch(errorLine);
    const ended = new Promise<number>((resolve) => child.on("close", (code) => resolve(code ?? -1)));
    // Until its first request, the prober does not watch its standard input.
    const terminate = () => child.kill("SIGTERM");
    process.once("exit", terminate);
    void ended.then(() => process.off("exit", terminate));
    void ended.then(() => services?.stop.abort());
    const responses = new EventEmitter();
    return new Promise((resolve, reject) => {
        createInterface(child.stderr).on("line", (line) => {
            if (line.startsWith(COUNTS_REPORT.prefix)) return void emitCounts(line, responses);
            if (line.startsWith(BUDGET_QUERY.prefix))
                return void responses.emit("budget", line.slice(BUDGET_QUERY.prefix.length).trim());
            write(`${line}\n`);
            if (!line.includes("probing ")) return;
            resolve({
                async exceededSoFar() {
                    const [ofRequests, report] = await Promise.all([queryBudget(child, responses), services?.report()]);
                    return [...exceededByServices(report, options.budgetOutage), ofRequests].filter(Boolean).join("; ");
                },
                awaitedServices: async (since) => services?.awaited(since) ?? [],
                onCounts: (listener) => void responses.on("counts", listener),
                async stop(run) {
                    const kill = setTimeout(() => child.kill("SIGKILL"), STOP_TIMEOUT.milliseconds);
                    responses.on("counts", () => kill.refresh());
                    child.stdin.end(JSON.stringify({ run, services: await services?.report() }));
                    const code = await ended;
                    clearTimeout(kill);
                    return {
                        code,
                        ...resultOf(await printed, options),
                        report: join(out, "report.html"),
                    };
                },
            });
        });
        child.on("error", reject);
        void ended.then((code) =>
            reject(
                new Error(
                    `the prober exited with status ${code} before its first request; fix the error above, or pass --no-probe`,
                ),
            ),
        );
    });
}

/**
 * Checks the certificates of a new run's applications, before its plan is shown. A dry run only warns.
 * @throws ConfigError for a certificate that would keep the prober from starting
 */
export async function checkCertificates(options: RunOptions, io: Io): Promise<void> {
    const { probeIngress, probeIngressHost, probeCaFile } = options;
    // Skip this for an unattended run, which may have nothing to do, or an earlier run to finish.
    if (!options.probe || options.unattended) return;
    const secure = applicationsOf(probeIngress, probeIngressHost).filter(
        ({ url }) => /^(https|wss):/i.test(url) && URL.canParse(url),
    );
    if (secure.length === 0) return;
    const secureContext = createSecureContext(
        trusting(probeCaFile === undefined ? undefined : readCaFile(probeCaFile, "--probe-ca-file")),
    );
    for (const { url, host } of secure) {
        const endpoint = { ...parseEndpoint(url, host), secureContext };
        await firstHandshake(endpoint, HANDSHAKE_TIMEOUT.milliseconds, "--probe-ingress").catch((error: unknown) => {
            if (!options.dryRun || !(error instanceof ConfigError)) throw error;
            for (const { path, message } of error.problems)
                io.stderr.write(`quorate: warning: the run would not start: ${path}: ${message}\n`);
        });
    }
}

/** A prober that is killed may leave half a line. */
function emitCounts(line: string, responses: EventEmitter): void {
    if (line.endsWith("}"))
        responses.emit("counts", JSON.parse(line.slice(COUNTS_REPORT.prefix.length)) as RequestCounts);
}

function queryBudget(child: ChildProcessWithoutNullStreams, responses: EventEmitter): Promise<string> {
    return new Promise((resolve, reject) => {
        if (!child.kill(BUDGET_QUERY.signal)) throw new Error("the prober has exited");
        const giveUp = () => reject(new Error(`the prober did not respond within ${QUERY_TIMEOUT}`));
        const timer = setTimeout(giveUp, QUERY_TIMEOUT.milliseconds);
        const refresh = () => timer.refresh();
        responses.on("counts", refresh);
        responses.once("budget", (exceeded: string) => {
            responses.off("counts", refresh);
            clearTimeout(timer);
            resolve(exceeded);
        });
    });
}

/** Whether the newest report in a run's directory covers an application that the operator has named. */
export function hasMeasuredApplication(folder: string): boolean {
    const reports = attemptFolders(folder).map((attempt) => join(attempt, "report.json"));
    const path = reports.findLast((each) => existsSync(each));
    const targets = path === undefined ? [] : parseProbeReport(readFileSync(path, "utf8"), path).targets;
    return targets.some(({ kind, workload }) => kind === "ingress" && workload === undefined);
}

function resultOf(printed: string, { verbose }: RunOptions): Pick<ProberResult, "summary"> & Partial<ProberResult> {
    try {
        const report = parseProbeReport(printed, "the report");
        const summary = `${verbose ? `${availabilityDetails(report, noColours)}\n\n` : ""}${runVerdict(report)}\n`;
        const { verdict, exceeded, unsaved } = report;
        return {
            code: PROBE_EXIT[verdict],
            summary,
            exceeded: exceeded.join("; "),
            isApiOnly: isApiOnly(report),
            services: report.services,
            unsaved,
        };
    } catch (error) {
        // A crash also exits with 1, which would mean "over budget".
        const summary = `Availability is unknown: the prober left no readable report (${errorLine(error)})\n`;
        return { code: -1, summary };
    }
}

/** Where reports go: `availability`, and `availability-2` and so on for each time that a run is resumed. The last does not exist yet. */
function attemptFolders(folder: string): string[] {
    for (const paths = [join(folder, "availability")]; ; paths.push(join(folder, `availability-${paths.length + 1}`)))
        if (!existsSync(paths.at(-1) ?? "")) return paths;
}

/** The prober's arguments, starting with the executable. */
export function commandLine(folder: string, out: string, options: RunOptions): string[] {
    const given: readonly (readonly [string, string | number | Duration | undefined])[] = [
        ["--cluster", options.cluster],
        ["--outputs", options.outputs],
        ["--stack", options.stack],
        ["--cwd", options.stack === undefined ? undefined : options.cwd],
        ["--kubeconfig", options.kubeconfig],
        ["--context", options.context],
        ...valuesOf(options.probeIngress).map((url) => ["--ingress-url", url] as const),
        ...valuesOf(options.probeIngressHost).map((host) => ["--ingress-host-header", host] as const),
        ["--ca-file", options.probeCaFile],
        ["--method", options.probeMethod?.join(",")],
        ["--body-file", options.probeBodyFile],
        ["--content-type", options.probeContentType],
        ["--expect-status", options.probeExpectStatus],
        ["--timeout", options.probeTimeout],
        ["--rate", options.probeRate],
        ["--budget-failed", options.budgetFailed],
        ["--budget-outage", options.budgetOutage],
        ["--min-rate", options.minRate],
        ["--max-stall", options.maxStall],
        ["--events", join(folder, "events.ndjson")],
        ["--out", out],
    ];
    return [
        ...entryArguments(),
        "probe",
        "--until-input-ends",
        ...given.flatMap(([name, value]) => (value === undefined ? [] : [name, String(value)])),
    ];
}
