import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { GETS_AND_POSTS } from "../../lab/cluster/quorate";
import { applicationHost, probeOptions, type Scheme } from "../../lab/cluster/workloadsConfig";
import { labNetwork } from "../../lab/topology";
import { parseProbeReport, type ProbeReport } from "../../maintenance/probe/reportShape";
import { newestRun } from "./cluster/runFolders";
import type { ClusterLab } from "./clusterLab";

/**
 * Generous prober limits. The cluster and its clients share two cores, and these tests do not measure the machine's
 * speed, so late requests and slow responses still count as successes.
 */
const GENEROUS_LIMITS = { stall: "4s", answer: "15s" };
/** The same limits, as options of `quorate probe` and of a run's prober. */
export const PATIENT: readonly string[] = ["--max-stall", GENEROUS_LIMITS.stall, "--timeout", GENEROUS_LIMITS.answer];
export const PATIENT_RUN: readonly string[] = [
    "--max-stall",
    GENEROUS_LIMITS.stall,
    "--probe-timeout",
    GENEROUS_LIMITS.answer,
];

/**
 * Requests a second to the application during a run. Use `full` only in long tests: it needs two fast cores, and a
 * slower machine fails requests even without a disruption.
 */
export const RATE = { light: 20, full: 100 } as const;

/** The route that a run checks through each host's ingress. */
export const ROUTE: readonly string[] = ["--ingress-host", applicationHost, "--ingress-path", "/hostname"];

/** Run options for probing the API, and the application at this many requests per second, half of them POSTs. */
export function underLoad(rate: number, host = applicationHost, scheme?: Scheme): string[] {
    return [...probeOptions(rate, host, scheme), ...GETS_AND_POSTS, ...PATIENT_RUN];
}

/** 50 requests a second to the application, on new and keep-alive connections, and probes of the API. */
export const APPLICATION: readonly string[] = [
    ...["--ingress-url", `http://${labNetwork.virtualAddress}/hostname`],
    ...["--ingress-host-header", applicationHost, "--rate", "50"],
];
/** 20 API reads and writes a second, and a watch. Five control planes on two cores can serve about 25. */
export const API: readonly string[] = ["--api-rate", "20"];

/** The request counts from the newest run's prober. */
export function countedInRun(lab: Pick<ClusterLab, "runs">): Counted {
    return countRequests(reportIn(path.join(newestRun(lab), "availability")));
}

/** The prober of a released version writes an earlier format. */
function reportIn(directory: string): ProbeReport {
    const file = path.join(directory, "report.json");
    return parseProbeReport(readFileSync(file, "utf8"), file);
}

/** The counts as text. */
export function countedText(lab: Pick<ClusterLab, "runs">): string {
    const { sent, failed, seconds, stalled } = countedInRun(lab);
    return `${failed} of ${sent} requests failed in ${Math.round(seconds)} s; the prober stalled for ${Math.round(stalled)} ms at most`;
}

/** Requests that count against the error budget. */
export interface Counted {
    readonly sent: number;
    readonly failed: number;
    readonly seconds: number;
    /** The prober's longest stall, in ms. */
    readonly stalled: number;
}

function countRequests({ targets, start, end, stalls }: ProbeReport): Counted {
    const ours = targets.filter((target) => target.counted);
    const sum = (key: "sent" | "failed") => ours.reduce((total, target) => total + target[key], 0);
    return {
        sent: sum("sent"),
        failed: sum("failed"),
        seconds: (end - start) / 1000,
        stalled: Math.max(0, ...stalls.map(({ milliseconds }) => milliseconds)),
    };
}

/** The prober's report and output. */
export interface ProbeResult {
    readonly report: ProbeReport;
    readonly output: string;
}

/** Runs `quorate probe` during some work, without asserting its result. @param options its targets and rates */
export async function probeDuring(
    lab: Pick<ClusterLab, "state" | "startQuorate">,
    name: string,
    work: (prober: ChildProcess) => Promise<void>,
    options: readonly string[],
): Promise<ProbeResult> {
    const out = path.join(lab.state, "probes", name);
    const prober = lab.startQuorate("probe", ...options, "--out", out);
    let output = "";
    const exited = new Promise<number | null>((resolve) => prober.once("close", resolve));
    const probing = new Promise<void>((resolve, reject) => {
        prober.stderr?.on("data", (data: Buffer) => {
            output += data.toString();
            if (output.includes("probing")) resolve();
        });
        void exited.then((code) => reject(new Error(`the prober ended early with ${code}: ${output}`)));
    });
    prober.stdout?.on("data", (data: Buffer) => (output += data.toString()));
    await probing;
    try {
        await work(prober);
    } finally {
        prober.kill("SIGTERM");
        await exited;
    }
    return { report: reportIn(out), output };
}

/**
 * Runs `quorate probe` during some work, and asserts a valid measurement without a failed request.
 * @param load its targets and rates
 */
export async function whileProbing(
    lab: Pick<ClusterLab, "state" | "startQuorate">,
    name: string,
    work: () => Promise<void>,
    load = APPLICATION,
): Promise<ProbeReport> {
    const { report, output } = await probeDuring(lab, name, work, [...load, ...PATIENT]);
    const { sent, failed, seconds } = countRequests(report);
    const slowest = Math.max(...report.targets.filter((target) => target.counted).map(({ latency }) => latency.max));
    console.log(
        `      ${name}: ${failed} of ${sent} requests failed in ${seconds.toFixed(0)} s; the slowest took ${slowest.toFixed(0)} ms`,
    );
    assert.equal(report.verdict, "within budget", output);
    return report;
}
