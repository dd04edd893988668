import type { Duration } from "../../../model/duration";
import type { Overload } from "../../ports/faults";
import type { AvailabilityGap } from "../../ports/gaps";
import { distributionOf } from "../../ports/distributions/distribution";
import { type Impact, impactOf, lostWritesIn } from "../../probe/impact";
import type { Sample } from "../../probe/sample";
import type { DrillResult } from "../../report/drillReport";
import type { AlertWatch } from "./alertWatch";
import type { Scenario } from "./drills";
import { hostsOf, type PlacedFault } from "./plan";
import { expectedResponse } from "./responses";
import type { DrillFacts } from "./targets";

// Decides whether a drill has passed, from its timings and the prober's samples.

/** One execution of a scenario; its phases fill it in. Times are milliseconds since 1970. */
export interface Trial {
    readonly scenario: Scenario;
    /** Counted from 1. */
    readonly round: number;
    /** Why the cluster cannot have this drill. */
    readonly skipped?: string | undefined;
    /** The cluster's availability gaps before the run. */
    readonly gaps: readonly AvailabilityGap[];
    faults: readonly PlacedFault[];
    before?: DrillFacts;
    /** etcd's term just before the fault, if a drill expects an election. */
    etcdTerm?: number;
    /** Names the pods of its hosts that have not recovered from the fault. */
    unreadyPods?: () => Promise<string[]>;
    injectedAt?: number;
    clearedAt?: number;
    healthyAt?: number;
    /** Undefined without an Alertmanager that could be queried before the fault. */
    alerts?: AlertWatch | undefined;
    /** Set if a required alert has not fired; `error` is that of the last query. */
    missingAlert?: { readonly timeout: Duration; readonly error: string };
    stopOverload?: () => Promise<Overload>;
    overload?: Overload | undefined;
    /** Why it could not be completed. */
    error?: string;
}

/** Below this share of conclusive requests, the prober was too busy to measure. */
const MIN_CONCLUSIVE = 0.9;

/** Whether a gap can explain a fault's outage, or a reaction that never came. The other gaps affect only planned maintenance. */
const CAUSES: Readonly<Record<string, (fault: PlacedFault) => boolean>> = {
    // These faults leave the API server's port open although it cannot serve. If the health check did mark it down, the
    // gap is not the cause.
    "readyz-check": ({ drill: { fault, response }, detectedAt }) =>
        (detectedAt === undefined || response?.[0] !== "out-of-rotation") &&
        (["partition", "disk"].includes(fault.kind) ||
            ("servers" in fault && fault.servers.some((server) => ["kube-apiserver", "etcd"].includes(server)))),
    "slow-check": ({ drill: { response } }) => response?.[0] === "out-of-rotation",
    "vip-check": ({ drill: { target } }) => target === "vip-owner",
    nopreempt: ({ drill: { fault } }) => fault.kind === "reset" || fault.kind === "isolate",
    "single-endpoint": ({ drill: { target } }) => !["kube-scheduler", "kube-controller-manager"].includes(target),
    "vip-move": ({ drill: { target }, detectedAt }) => target === "vip-owner" && detectedAt === undefined,
};

/**
 * Evaluates a trial by what the prober's clients saw from the injection until the cluster was healthy. Pure.
 * @param nextFault until then, a lost write counts against this trial
 */
export function evaluateTrial(trial: Trial, samples: readonly Sample[], nextFault = Infinity): DrillResult {
    const { scenario, round, faults, before, injectedAt, clearedAt, healthyAt, skipped, error } = trial;
    const head = { name: scenario.name, title: scenario.title, round, hosts: hostsOf(faults) };
    if (before === undefined || injectedAt === undefined) {
        const reasons = [skipped ?? error ?? "the run stopped before this drill"];
        return { ...head, verdict: skipped === undefined ? "not run" : "skipped", reasons, figures: null };
    }
    const impact = impactOf(samples, { start: injectedAt, end: healthyAt ?? Infinity });
    const lostWrites = lostWritesIn(samples, { start: injectedAt, end: nextFault });
    const detections = faults
        .filter(({ drill }) => expectedResponse(drill, before))
        .map(({ detectedAt = Infinity }) => detectedAt);
    const figures = {
        injectedAt: new Date(injectedAt).toISOString(),
        detectSeconds: secondsBetween(injectedAt, Math.max(...detections)),
        recoverSeconds: Math.max(impact.api.outageSeconds, impact.ingress.outageSeconds),
        healthySeconds: secondsBetween(clearedAt, healthyAt),
        api: impact.api,
        ingress: impact.ingress,
        watch: impact.watch,
        lostWrites,
    };
    const { alerts, missingAlert, overload } = trial;
    const measured = {
        ...head,
        figures,
        ...(alerts && { alerts: alerts.names }),
        ...(overload && { overload: { sent: overload.sent, served: overload.served } }),
    };
    const whyInconclusive = inconclusiveReason(trial, impact);
    const { reasons, gaps } =
        whyInconclusive === undefined ? overLimits(trial, before, impact) : { reasons: [], gaps: [] };
    const failures = [
        ...(lostWrites > 0
            ? [`${lostWrites} acknowledged ${lostWrites === 1 ? "write was" : "writes were"} lost`]
            : []),
        ...reasons,
        ...(missingAlert?.error === ""
            ? [`no new alert fired within ${missingAlert.timeout}: check the alerting rules, and the gate's matchers`]
            : []),
        ...(clearedAt !== undefined && error !== undefined ? [error] : []),
    ];
    if (failures.length > 0)
        return { ...measured, verdict: "failed", reasons: failures, ...(gaps.length > 0 && { gaps }) };
    const unknown = whyInconclusive ?? missingAlert?.error;
    return { ...measured, verdict: unknown ? "inconclusive" : "passed", reasons: unknown ? [unknown] : [] };
}

/** Null if either moment never came. */
function secondsBetween(from = NaN, to = NaN): number | null {
    return Number.isFinite(to - from) ? Math.max(0, Math.round((to - from) / 100) / 10) : null;
}

function inconclusiveReason({ clearedAt, error }: Trial, { conclusiveShare }: Impact): string | undefined {
    if (clearedAt === undefined) return error ?? "the drill was interrupted";
    if (conclusiveShare >= MIN_CONCLUSIVE) return undefined;
    return `the prober measured only ${Math.floor(conclusiveShare * 100)}% of the requests to a target; see the report, and if it lacked CPU time, lower --probe-rate`;
}

/** The limits that were exceeded, and the gaps that can explain that. */
function overLimits(trial: Trial, before: DrillFacts, impact: Impact): { reasons: string[]; gaps: AvailabilityGap[] } {
    const { scenario, faults, injectedAt } = trial;
    const isApiOver = impact.api.outageSeconds > scenario.limits.api;
    const found = faults.map((fault) => {
        const late = lateness(fault, before, secondsBetween(injectedAt, fault.detectedAt));
        const isUnnoticed = late !== undefined && fault.detectedAt === undefined;
        const gaps = trial.gaps.filter(
            ({ id, affects }) =>
                (isApiOver || isUnnoticed) && affects.some((host) => fault.hosts.includes(host)) && CAUSES[id]?.(fault),
        );
        if (late === undefined) return { reasons: [], gaps };
        return { reasons: [isUnnoticed && gaps.length > 0 ? late.found : `${late.found}: ${late.cause}`], gaps };
    });
    const gaps = [...new Set(found.flatMap((each) => each.gaps))];
    const reasons = [
        ...found.flatMap((each) => each.reasons),
        ...outages(trial, before, impact),
        ...[...new Set(gaps.map(({ id }) => `the likely cause is the availability gap ${id}`))],
    ];
    return { reasons, gaps };
}

/** Undefined if the cluster has reacted in time, or does not have to. */
function lateness({ drill, hosts: [host = ""] }: PlacedFault, before: DrillFacts, seconds: number | null) {
    const response = expectedResponse(drill, before);
    if (response === undefined || (seconds !== null && seconds <= response.limit)) return undefined;
    const { title, limit } = response;
    const found =
        seconds === null ? `expected that ${title} within ${limit} s` : `${title} after ${seconds} s, limit ${limit} s`;
    const cause = distributionOf(before.inventory).hasStack
        ? response.cause({ host, target: drill.target, before }, limit)
        : response.causeWithoutStack(before.inventory);
    return { found, cause };
}

function outages(trial: Trial, before: DrillFacts, { api, ingress }: Impact): string[] {
    const { limits } = trial.scenario;
    const exceeded = (what: string, seconds: number, limit: number, why?: string) =>
        seconds > limit ? [`${what} was unavailable for ${seconds} s, limit ${limit} s${why ? `: ${why}` : ""}`] : [];
    return [
        ...exceeded("the API", api.outageSeconds, limits.api),
        ...exceeded("the application", ingress.outageSeconds, limits.ingress, applicationCause(trial, before)),
    ];
}

/** The likely cause of the application's outage, if one is known. */
function applicationCause({ faults }: Trial, { application, inventory }: DrillFacts): string | undefined {
    const hosts = hostsOf(faults);
    if (application?.nodes.every((node) => hosts.includes(node))) {
        const replicas = application.nodes.length === 1 ? "has one replica, on" : "has all its replicas on";
        return `Service ${application.service} ${replicas} ${hosts.join(", ")}; run at least two, on different nodes`;
    }
    if (distributionOf(inventory).hasStack || !faults.some(({ drill }) => drill.target === "worker")) return undefined;
    return (
        "a Service routes to a failed pod until its node is NotReady; use an ingress controller that retries on another pod, " +
        "or set `externalTrafficPolicy: Local` on a NodePort Service and have the load balancer check its nodes every second"
    );
}
