import type { ClusterInventory } from "../../../model/inventory";
import { type Impact, impactOf, lostWritesIn } from "../../probe/impact";
import type { Sample } from "../../probe/sample";
import type { DrillResult } from "../../report/drillReport";
import type { Drill } from "./drills";
import { type Response, RESPONSES } from "./responses";
import type { DrillFacts } from "./targets";

/** One execution of a drill; its phases fill it in. Times are milliseconds since 1970. */
export interface Trial {
    readonly drill: Drill;
    /** Counted from 1. */
    readonly round: number;
    /** Why the cluster cannot have this drill. */
    readonly skipped?: string;
    hosts: readonly string[];
    before?: DrillFacts;
    /** Names the pods of its hosts that have not recovered from the fault. */
    unreadyPods?: () => Promise<string[]>;
    injectedAt?: number;
    detectedAt?: number;
    clearedAt?: number;
    healthyAt?: number;
    /** Why it could not be completed. */
    error?: string;
}

/** Below this share of judged requests, the prober was too busy to measure. */
const MIN_JUDGED = 0.9;

/** The reaction that a drill expects of this cluster, and its time limit in seconds. */
export function expectedResponse(
    { response }: Drill,
    inventory: ClusterInventory,
): (Response & { readonly limit: number }) | undefined {
    if (response === undefined) return undefined;
    const found = RESPONSES[response[0]];
    if (found.isVisible?.(inventory) === false) return undefined;
    return { ...found, limit: response[1] + (found.delay?.(inventory) ?? 0) };
}

/**
 * Judges a trial by what the prober's clients saw from the injection until the cluster was healthy. Pure.
 * @param nextFault until then, a lost write counts against this trial
 */
export function judgeTrial(trial: Trial, samples: readonly Sample[], nextFault = Infinity): DrillResult {
    const { drill, round, hosts, before, injectedAt, detectedAt, clearedAt, healthyAt, skipped, error } = trial;
    const head = { name: drill.name, title: drill.title, round, hosts };
    if (before === undefined || injectedAt === undefined) {
        const reasons = [skipped ?? error ?? "the run stopped before this drill"];
        return { ...head, verdict: skipped === undefined ? "not run" : "skipped", reasons, figures: null };
    }
    const impact = impactOf(samples, { start: injectedAt, end: healthyAt ?? Infinity });
    const lostWrites = lostWritesIn(samples, { start: injectedAt, end: nextFault });
    const seconds = (from: number | undefined, to: number | undefined) =>
        from === undefined || to === undefined ? null : Math.max(0, Math.round((to - from) / 100) / 10);
    const figures = {
        injectedAt: new Date(injectedAt).toISOString(),
        detectSeconds: seconds(injectedAt, detectedAt),
        recoverSeconds: Math.max(impact.api.outageSeconds, impact.ingress.outageSeconds),
        healthySeconds: seconds(clearedAt, healthyAt),
        api: impact.api,
        ingress: impact.ingress,
        watch: impact.watch,
        lostWrites,
    };
    const doubt = doubtOf(trial, impact);
    const failures = [
        ...(lostWrites > 0
            ? [`${lostWrites} acknowledged ${lostWrites === 1 ? "write was" : "writes were"} lost`]
            : []),
        ...(doubt === undefined ? [...late(trial, before, figures.detectSeconds), ...outages(trial, impact)] : []),
        ...(clearedAt !== undefined && error !== undefined ? [error] : []),
    ];
    if (failures.length > 0) return { ...head, verdict: "failed", reasons: failures, figures };
    return { ...head, verdict: doubt ? "inconclusive" : "passed", reasons: doubt ? [doubt] : [], figures };
}

function doubtOf({ clearedAt, error }: Trial, { judgedShare }: Impact): string | undefined {
    if (clearedAt === undefined) return error ?? "the drill was interrupted";
    if (judgedShare >= MIN_JUDGED) return undefined;
    return `the prober measured only ${Math.floor(judgedShare * 100)}% of the requests to a target; see the report, and if it lacked CPU time, lower --probe-rate`;
}

function late({ drill, hosts: [host = ""] }: Trial, before: DrillFacts, seconds: number | null): string[] {
    const response = expectedResponse(drill, before.inventory);
    if (response === undefined || (seconds !== null && seconds <= response.limit)) return [];
    const { title, limit } = response;
    const found =
        seconds === null ? `expected that ${title} within ${limit} s` : `${title} after ${seconds} s, limit ${limit} s`;
    return [`${found}: ${response.cause({ host, target: drill.target, before }, limit)}`];
}

function outages({ drill: { limits }, hosts, before }: Trial, { api, ingress }: Impact): string[] {
    const application = before?.application;
    const isAlone = application !== undefined && application.nodes.every((node) => hosts.includes(node));
    const replicas = application?.nodes.length === 1 ? "has one replica, on" : "has all its replicas on";
    const cause = isAlone
        ? `: Service ${application.service} ${replicas} ${hosts.join(", ")}; run at least two, on different nodes`
        : "";
    const exceeded = (what: string, seconds: number, limit: number, why = "") =>
        seconds > limit ? [`${what} was unavailable for ${seconds} s, limit ${limit} s${why}`] : [];
    return [
        ...exceeded("the API", api.outageSeconds, limits.api),
        ...exceeded("the application", ingress.outageSeconds, limits.ingress, cause),
    ];
}
