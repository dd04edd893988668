import type { StatefulFigures } from "../../lab/stateful/measure";
import type { PhaseEvent } from "../../maintenance/probe/maintenanceEvents";
import type { ProbeReport } from "../../maintenance/probe/reportShape";
import { phaseSpans } from "../../maintenance/probe/spans";
import { type Overhead, type Window, overhead } from "./overhead";
import { movedTwice } from "./podMoves";
import type { PodCounts } from "./podCensus";

/** The raw measurement of one run of a method. */
export interface RunMeasurement {
    readonly report: ProbeReport;
    /** The report of the prober that measured the ordinary application at the same time. */
    readonly ordinary: ProbeReport;
    readonly phases: readonly PhaseEvent[];
    /** From the start of the work to its end. The prober ran longer. */
    readonly window: Window;
    readonly pods: PodCounts;
    /** Those of the application that starts slowly, if there is one. */
    readonly slowPods?: PodCounts | undefined;
    /** Hosts that are load balancers. */
    readonly balancers: readonly string[];
}

/** Requests of one kind, open loop. */
export interface Requests {
    readonly failed: number;
    readonly sent: number;
}

/** The results of one run of a method. Times are in seconds. */
export interface Figures {
    /** To `web`, which has a PDB and a preStop hook. */
    readonly ingress: Requests;
    /** To the application that has neither. */
    readonly ordinary: Requests;
    readonly api: Requests;
    /** One ingress request a second, as the article measured. */
    readonly closedLoop: Requests;
    /** The longest time from a failure to the next success, over all counted targets. */
    readonly longestOutage: number;
    readonly time: Time;
    /** The part of the wall time in which pods were moved to restore their spread. */
    readonly restoringSpread: number;
    /** Includes those moves. */
    readonly podsMovedTwice: number;
    readonly fewestReady: { readonly web: number; readonly slow: number | null };
    /** Only in a stateful profile. */
    readonly stateful?: StatefulFigures;
    /** Why the measurement is inconclusive; empty if it is valid. */
    readonly invalid: readonly string[];
    /** The figures without the load balancers' reboots, which come last; absent if they were not rebooted. */
    readonly withoutBalancers?: { readonly ingressFailed: number; readonly apiFailed: number; readonly time: Time };
}

/** Where the time went, in seconds. */
export interface Time {
    readonly wall: number;
    readonly needed: number;
    readonly ratio: number | null;
    readonly rest: readonly { readonly phase: string; readonly seconds: number }[];
}

type Group = "ingress" | "api";
const groupOf = (target: string): Group => (target.startsWith("ingress") ? "ingress" : "api");

/** Combines the prober's report with the run's events. Only counted targets are included. */
export function figures({ report, ordinary, phases, window, pods, slowPods, balancers }: RunMeasurement): Figures {
    const counted = [...report.targets, ...ordinary.targets].filter(({ counted: counts }) => counts);
    const closed = report.closedLoop.filter(({ target }) => target === "ingress/new");
    const spans = phaseSpans(phases, window.end);
    const moves = spans.filter(({ phase }) => phase === "restore-spread");
    const balancersFrom = spans.find(({ host }) => balancers.includes(host))?.start;
    return {
        ingress: requestsOf(report, "ingress"),
        ordinary: requestsOf(ordinary, "ingress"),
        api: requestsOf(report, "api"),
        closedLoop: { failed: sum(closed.map(({ failed }) => failed)), sent: sum(closed.map((one) => one.requests)) },
        longestOutage: Math.max(0, ...counted.map(({ longestOutage }) => longestOutage)) / 1000,
        time: inSeconds(overhead(spans, window)),
        restoringSpread: sum(moves.map(({ start, end }) => end - start)) / 1000,
        podsMovedTwice: movedTwice(pods.created, pods.byNode),
        fewestReady: { web: pods.fewestReady, slow: slowPods?.fewestReady ?? null },
        invalid: [...report.invalid, ...ordinary.invalid],
        ...(balancersFrom !== undefined && {
            withoutBalancers: {
                ingressFailed:
                    failedBefore(report, "ingress", balancersFrom) + failedBefore(ordinary, "ingress", balancersFrom),
                apiFailed: failedBefore(report, "api", balancersFrom),
                time: inSeconds(overhead(spans, { start: window.start, end: balancersFrom })),
            },
        }),
    };
}

/** The requests of one kind that users would send. */
export function requestsOf(report: ProbeReport, group: Group): Requests {
    const targets = report.targets.filter(({ name, counted }) => counted && groupOf(name) === group);
    return { failed: sum(targets.map(({ failed }) => failed)), sent: sum(targets.map(({ sent }) => sent)) };
}

function failedBefore({ failures }: ProbeReport, group: Group, time: number): number {
    return failures.filter((one) => one.counted && groupOf(one.target) === group && one.planned < time).length;
}

function inSeconds({ wall, needed, ratio, rest }: Overhead): Time {
    return {
        wall: wall / 1000,
        needed: needed / 1000,
        ratio,
        rest: rest.map(({ phase, milliseconds }) => ({ phase, seconds: milliseconds / 1000 })),
    };
}

function sum(values: readonly number[]): number {
    return values.reduce((total, value) => total + value, 0);
}
