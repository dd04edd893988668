import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Writable } from "node:stream";
import { Duration } from "../../model/duration";
import { errorLine } from "../base/errorLine";
import { streamedBytes } from "../base/textFile";
import type { Measured, Prober } from "../engine/prober";
import { valuesOf } from "../probe/applications";
import { BUDGET_QUERY } from "../probe/interimBudget";
import { parseProbeReport } from "../probe/reportShape";
import { availabilityDetails } from "../report/availabilityTable";
import { noColours } from "../report/paint";
import { runVerdict } from "../report/runVerdict";
import { entryArguments } from "./installation";
import type { RunOptions } from "./options/runOptions";

const QUERY_TIMEOUT = Duration.seconds(30);

/**
 * Starts the prober in a process of its own, so that what the run does cannot slow it down, and returns once it sends
 * requests.
 * @throws Error when it ends before that
 */
export function startProber(
    folder: string,
    options: RunOptions,
    write: (text: string) => unknown,
    flags: readonly string[] = [],
): Promise<Prober> {
    const out = availabilityFolder(folder);
    // Input that this process has read from a pipe goes to the prober on descriptors 3 and up.
    const piped = (["cluster", "outputs", "kubeconfig", "probeBodyFile", "probeCaFile"] as const).flatMap((name) => {
        const bytes = streamedBytes(options[name] ?? "");
        return bytes === undefined ? [] : [{ name, bytes }];
    });
    const paths = Object.fromEntries(piped.map(({ name }, index) => [name, `/dev/fd/${3 + index}`]));
    const child = spawn(
        process.execPath,
        [...process.execArgv, ...commandLine(folder, out, { ...options, ...paths }), ...flags],
        {
            // Its standard input ends with this process, however that comes about, and the prober then ends, too.
            stdio: ["pipe", "pipe", "pipe", ...piped.map(() => "pipe" as const)],
            // A Ctrl-C at the terminal, or its end, is for the run, which ends the prober when it has come to its own end.
            detached: true,
        },
    ) as ChildProcessWithoutNullStreams;
    piped.forEach(({ bytes }, index) => (child.stdio[3 + index] as Writable).on("error", () => undefined).end(bytes));
    child.stdin.on("error", () => undefined);
    child.stdout.resume();
    const ended = new Promise<number>((resolve) => child.on("close", (code) => resolve(code ?? -1)));
    // Before its first request it does not look at its input.
    process.once("exit", () => child.kill("SIGTERM"));
    const responses = new EventEmitter();
    return new Promise((resolve, reject) => {
        createInterface(child.stderr).on("line", (line) => {
            if (line.startsWith(BUDGET_QUERY.prefix))
                return void responses.emit("budget", line.slice(BUDGET_QUERY.prefix.length).trim());
            write(`${line}\n`);
            if (!line.includes("probing ")) return;
            resolve({
                exceededSoFar: () => queryBudget(child, responses),
                async stop() {
                    child.stdin.end();
                    const code = await ended;
                    return {
                        code,
                        ...resultOf(join(out, "report.json"), options),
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

async function queryBudget(child: ChildProcessWithoutNullStreams, responses: EventEmitter): Promise<string> {
    if (!child.kill(BUDGET_QUERY.signal)) throw new Error("the prober has exited");
    const signal = AbortSignal.timeout(QUERY_TIMEOUT.milliseconds);
    const [exceeded] = (await once(responses, "budget", { signal }).catch(() => {
        throw new Error(`the prober did not respond within ${QUERY_TIMEOUT}`);
    })) as [string];
    return exceeded;
}

function resultOf(path: string, { verbose }: RunOptions): Pick<Measured, "summary" | "exceeded"> {
    try {
        const report = parseProbeReport(readFileSync(path, "utf8"), path);
        const summary = `${verbose ? `${availabilityDetails(report, noColours)}\n\n` : ""}${runVerdict(report)}\n`;
        return { summary, exceeded: report.exceeded.join("; ") };
    } catch (error) {
        return { summary: `Availability is unknown: the prober left no readable report (${errorLine(error)})\n` };
    }
}

/** Where the report goes: `availability`, and `availability-2` and so on for each time that a run is resumed. */
function availabilityFolder(folder: string): string {
    for (let attempt = 1; ; attempt++) {
        const path = join(folder, attempt === 1 ? "availability" : `availability-${attempt}`);
        if (!existsSync(path)) return path;
    }
}

/** Arguments of the child, its program first. */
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
