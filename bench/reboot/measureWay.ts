import { mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import type { V1DaemonSet, V1Pod } from "@kubernetes/client-node";
import { outputsPath } from "../../lab/cluster/cluster";
import { type Application, ORDINARY } from "../../lab/cluster/ordinaryApplication";
import { PROBE_BODY_FILE } from "../../lab/cluster/quorate";
import { labCaPath } from "../../lab/cluster/tls";
import { applicationHost, applicationUrl } from "../../lab/cluster/workloadsConfig";
import type { Detail } from "../../lab/progress";
import { STATEFUL_RATE, underWrites } from "../../lab/stateful/measure";
import { listPages } from "../../maintenance/adapters/kubernetes/client/freshReads";
import type { Prober } from "../../maintenance/engine/session";
import type { RunOptions } from "../../maintenance/cli/options/runOptions";
import { startProber } from "../../maintenance/cli/proberProcess";
import { parseEvents } from "../../maintenance/probe/maintenanceEvents";
import { type ProbeReport, probeReportSchema } from "../../maintenance/probe/reportShape";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { inventoryBalancers, inventoryHosts } from "../../model/inventory";
import { abortableClock } from "./abortableClock";
import { openEventLog } from "./eventLog";
import { type Figures, figures } from "./figures";
import { handLoop } from "./handLoop";
import type { LabCluster } from "./labCluster";
import type { Window } from "./overhead";
import { movePrimary } from "./primary";
import { type SeenPod, startCensus } from "./podCensus";
import { putBack } from "./putBack";
import { quorate, quorateReboot } from "./quorateProgram";
import { WAYS, type WayName, handHosts, withDatabase } from "./ways";
import { awaitApplication, awaitHealthy, awaitNodes } from "./whole";
import { kubectl } from "../../lab/cluster/kubectl";
import { applyMany, MANY, SLOW_PODS } from "../../lab/cluster/manyReplicas";
import { serves } from "../../maintenance/drain/objects/podView";

// Measures one "way", that is, one method of rebooting the lab's hosts, while a prober counts failed requests.

const INGRESS_RATE = 100;
/** Requests a second to each application. Half of them need a TLS handshake, and starting more pods leaves less CPU time. */
const HTTPS_RATE = { usual: 32, withSlow: 16 };
const SLOW_REPLICAS = 6;
const PROBE_TIMEOUT = Duration.seconds(5);

const WEB: Application = { namespace: "default", name: "web", host: applicationHost };
const PROBED_URL = applicationUrl("https");

export interface WayRun {
    readonly name: WayName;
    readonly cluster: LabCluster;
    /** By default, a loop reboots all nodes and quorate all hosts. */
    readonly hosts: readonly string[] | undefined;
    /** Whether the lab has a database. */
    readonly stateful: boolean;
    /** Adds an application that needs 15 s to start. The API is not probed then. */
    readonly withSlow: boolean;
    /** The directory for the events and the prober's report. */
    readonly folder: string;
    readonly pause: Duration;
    /** Stops the run. Its changes are still rolled back. */
    readonly stop: AbortSignal;
    readonly detail: Detail;
}

/**
 * Measures one method under load, from a healthy cluster until it is healthy again. Every node is uncordoned and every
 * ingress server ready when this returns or throws.
 */
export async function measureWay(run: WayRun): Promise<Figures> {
    const { cluster } = run;
    const clock = abortableClock(run.stop);
    try {
        await resetDaemonSetBackoff(cluster);
        await awaitHealthy(clock);
        for (const application of [WEB, ORDINARY]) await awaitApplication(cluster, application, clock);
        const measure = () => (run.withSlow ? withSlowApplication(() => underLoad(run)) : underLoad(run));
        if (!run.stateful) return await measure();
        await movePrimary(handHosts(cluster.inventory)[0] ?? "");
        const { result, stateful } = await underWrites(measure);
        return { ...result, stateful };
    } finally {
        run.detail("putting everything back");
        await putBack(cluster, systemClock);
    }
}

/** Reinstalls the application for each method, so that each starts with its pods on all workers. */
async function withSlowApplication(measure: () => Promise<Figures>): Promise<Figures> {
    try {
        await applyMany(kubectl, { replicas: SLOW_REPLICAS, maxUnavailable: 1, startSeconds: SLOW_PODS.startSeconds });
        return await measure();
    } finally {
        await kubectl(["delete", "namespace", MANY.namespace, "--ignore-not-found", "--timeout=300s"]);
    }
}

/**
 * The DaemonSet controller waits twice as long after each failed pod on a node, so the reboots of one method would delay
 * the next method's pod network. It counts per generation of a DaemonSet. Changing this field and changing it back starts
 * a new generation, and restarts no pod.
 */
async function resetDaemonSetBackoff({ api, kubectl }: LabCluster): Promise<void> {
    const items = await listPages<V1DaemonSet>(api, { path: "/apis/apps/v1/daemonsets" });
    for (const { metadata, spec } of items) {
        const patch = ["patch", `daemonset/${metadata?.name}`, `--namespace=${metadata?.namespace}`, "--patch"];
        const limit = spec?.revisionHistoryLimit ?? 0;
        for (const revisionHistoryLimit of [limit + 1, limit]) {
            await kubectl([...patch, JSON.stringify({ spec: { revisionHistoryLimit } })]);
        }
    }
}

async function underLoad(run: WayRun): Promise<Figures> {
    const { cluster, folder, detail, stop } = run;
    const { inventory } = cluster;
    mkdirSync(folder, { recursive: true });
    const workers = inventoryHosts(inventory, "worker").map(({ name }) => name);
    const count = (namespace: string, labels: string) =>
        startCensus(() => podsOf(cluster, namespace, labels), workers, systemClock);
    const census = await count(WEB.namespace, "quorate.dev/workload=web");
    const slowCensus = run.withSlow ? await count(MANY.namespace, `app=${MANY.name}`) : undefined;
    let prober: Prober | undefined;
    const finished = new AbortController();
    const probeRate = run.stateful ? STATEFUL_RATE / 2 : HTTPS_RATE[run.withSlow ? "withSlow" : "usual"];
    try {
        const options = { ...proberOptions(WEB.host), probeIngress: PROBED_URL, probeCaFile: labCaPath(), probeRate };
        prober = await startProber(folder, options, (line) => detail(line.trim()), { withoutApi: run.withSlow });
        const { exited } = await probeOrdinary(path.join(folder, "ordinary"), probeRate, finished.signal);
        const window = await work(run);
        detail("waiting until the cluster is whole");
        await awaitNodes(cluster, abortableClock(stop));
        for (const application of [WEB, ORDINARY]) await awaitApplication(cluster, application, abortableClock(stop));
        finished.abort();
        await Promise.all([prober.stop(), exited]);
        return figures({
            report: readReport(path.join(folder, "availability")),
            ordinary: readReport(path.join(folder, "ordinary")),
            phases: parseEvents(readFileSync(eventsFile(folder), "utf8")).phases,
            window,
            pods: await census.stop(),
            slowPods: await slowCensus?.stop(),
            balancers: inventoryBalancers(inventory).map(({ name }) => name),
        });
    } finally {
        finished.abort();
        await Promise.all([prober?.stop(), census.stop(), slowCensus?.stop()]);
    }
}

/** Starts a second prober, which leaves the API to the first. Returns once it sends requests. */
function probeOrdinary(out: string, rate: number, stop: AbortSignal): Promise<{ readonly exited: Promise<unknown> }> {
    const target = [
        "--ingress-url",
        PROBED_URL,
        "--ingress-host-header",
        ORDINARY.host,
        "--ca-file",
        labCaPath(),
        "--no-api",
    ];
    const load = ["--rate", `${rate}`, "--method", "GET,POST", "--body-file", PROBE_BODY_FILE];
    return new Promise((resolve, reject) => {
        const onStderrLine = (line: string): void => void (line.includes("probing ") && resolve({ exited }));
        const exited = quorate("probe", [...target, ...load, "--out", out], { stop, onStderrLine });
        exited.then(({ stderr }) => reject(new Error(`the prober exited early: ${stderr}`)), reject);
    });
}

/** @returns when the work started and ended */
async function work({
    name,
    cluster,
    hosts: selected,
    stateful,
    folder,
    pause,
    stop,
    detail,
}: WayRun): Promise<Window> {
    const clock = abortableClock(stop);
    const log = openEventLog(eventsFile(folder), clock);
    const { steps } = WAYS[name];
    if (steps === undefined) {
        const start = Date.now();
        await quorateReboot({ run: quorate, log, stop, detail }, selected && ["reboot", "--host", ...selected]);
        return { start, end: Date.now() };
    }
    const { balancers, hosts, nodes } = cluster.ports;
    const kubectl = (args: readonly string[]) => {
        detail(`kubectl ${args.join(" ")}`);
        return cluster.kubectl(args, { stop });
    };
    const ports = { kubectl, balancers, hosts, nodes, clock, uninterruptibleClock: systemClock };
    const loop = { steps: stateful ? withDatabase(steps) : steps, hosts: selected ?? handHosts(cluster.inventory) };
    return handLoop({ ...loop, pause }, ports, log);
}

/** The events file that the prober reads when it stops. */
function eventsFile(folder: string): string {
    return path.join(folder, "events.ndjson");
}

/** 50 GETs and 50 POSTs a second, and the prober's own rates of API reads, writes and a watch. */
export function proberOptions(host: string): RunOptions {
    return {
        outputs: outputsPath(),
        cwd: process.cwd(),
        json: false,
        timeout: PROBE_TIMEOUT,
        probe: true,
        probeIngress: applicationUrl("http"),
        probeIngressHost: host,
        probeRate: INGRESS_RATE,
        probeMethod: ["GET", "POST"],
        probeBodyFile: PROBE_BODY_FILE,
    };
}

async function podsOf({ api }: LabCluster, namespace: string, labelSelector: string): Promise<SeenPod[]> {
    const items = await listPages<V1Pod>(api, {
        path: `/api/v1/namespaces/${namespace}/pods`,
        query: { labelSelector },
    });
    return items.map((pod) => ({ uid: pod.metadata?.uid ?? "", node: pod.spec?.nodeName ?? "", isReady: serves(pod) }));
}

function readReport(directory: string): ProbeReport {
    return probeReportSchema.parse(JSON.parse(readFileSync(path.join(directory, "report.json"), "utf8")));
}
