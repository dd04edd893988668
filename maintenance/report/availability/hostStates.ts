import type { LaneSpan } from "../../probe/spans";
import { stateStyle, type StateStyle } from "./looks";

/** A part of a host whose state changed during the run. */
export interface HostState {
    readonly host: string;
    /** `node`, `balancer`, or the backends in which the host is a server. */
    readonly name: string;
    readonly spans: readonly ValueSpan[];
}

/**
 * Groups lanes by host, to show them below its phases: the node, the load balancer's reachability, and the backend
 * servers, merged across load balancers. Lanes that never changed are left out. Pure.
 */
export function hostStates(lanes: readonly LaneSpan[]): HostState[] {
    const nodes = [...bySubject(lanes, "node")];
    const servers = lanes.filter(({ lane }) => lane === "balancer-server").map(serverSpan);
    return [
        ...nodes.map(([host, spans]) => ({ host, name: "node", spans })),
        ...balancers(servers),
        ...mergeIdentical(backends(servers)),
    ].filter(({ spans }) => spans.length > 1);
}

/** The spans of one kind of lane, by subject. */
export function bySubject(lanes: readonly LaneSpan[], kind: LaneSpan["lane"]): Map<string, LaneSpan[]> {
    const own = lanes.filter(({ lane }) => lane === kind);
    return Map.groupBy(own, ({ subject }) => subject);
}

interface ServerSpan extends ValueSpan {
    readonly balancer: string;
    readonly backend: string;
    readonly host: string;
}

/** Parses a subject of the form `balancer/backend/host`. A shorter subject is taken as the server's name. */
function serverSpan({ subject, value, start, end }: LaneSpan): ServerSpan {
    const [balancer = "", ...rest] = subject.split("/");
    const host = rest.at(-1) ?? balancer;
    return { balancer, backend: rest.slice(0, -1).join("/") || "server", host, value, start, end };
}

/** A load balancer is unreachable when none of its servers could be queried. */
function balancers(servers: readonly ServerSpan[]): HostState[] {
    return [...Map.groupBy(servers, ({ balancer }) => balancer)].map(([host, spans]) => ({
        host,
        name: "balancer",
        spans: mergeLanes(
            Map.groupBy(spans, ({ backend, host: server }) => `${backend}/${server}`),
            (values) => (values.every(({ value }) => stateStyle(value) === "silent") ? "no answer" : "reachable"),
        ),
    }));
}

function backends(servers: readonly ServerSpan[]): HostState[] {
    return [...Map.groupBy(servers, ({ backend, host }) => `${backend}\n${host}`).values()].flatMap((spans) =>
        spans.slice(0, 1).map(({ backend, host }) => ({
            host,
            name: backend,
            spans: mergeLanes(
                Map.groupBy(spans, ({ balancer }) => balancer),
                onBalancers,
            ),
        })),
    );
}

const WORST: readonly StateStyle[] = ["off", "held", "on", "silent"];

/** The worst state, and on which load balancers unless it is all. Unreachable load balancers are ignored. */
function onBalancers(values: readonly SourceValue[]): string {
    const worst = values.toSorted((left, right) => rank(left) - rank(right))[0]?.value ?? "";
    const there = values.filter(({ value }) => value === worst).map(({ source }) => source);
    const reported = values.filter(({ value }) => stateStyle(value) !== "silent");
    return there.length >= reported.length ? worst : `${worst} at ${there.join(", ")}`;
}

function rank({ value }: SourceValue): number {
    return WORST.indexOf(stateStyle(value));
}

/** Merges backends that a host left and rejoined at the same times. */
function mergeIdentical(states: readonly HostState[]): HostState[] {
    return [...Map.groupBy(states, ({ host, spans }) => JSON.stringify([host, spans])).values()].flatMap((same) =>
        same.slice(0, 1).map((first) => ({ ...first, name: same.map(({ name }) => name).join(", ") })),
    );
}

/** A value during a period. */
export type ValueSpan = Pick<LaneSpan, "value" | "start" | "end">;

/** A value and the lane that it comes from. */
interface SourceValue {
    readonly source: string;
    readonly value: string;
}

/**
 * Merges several lanes into one. `join` combines their values at each time, and adjacent equal spans are joined. Pure.
 */
export function mergeLanes(
    lanes: ReadonlyMap<string, readonly ValueSpan[]>,
    join: (values: readonly SourceValue[]) => string,
): ValueSpan[] {
    const all = [...lanes].flatMap(([source, spans]) => spans.map((span) => ({ ...span, source })));
    const times = [...new Set(all.flatMap(({ start, end }) => [start, end]))].toSorted((left, right) => left - right);
    const merged: { value: string; start: number; end: number }[] = [];
    for (const [index, start] of times.slice(0, -1).entries()) {
        const end = times[index + 1] ?? start;
        const values = all.filter((span) => span.start <= start && span.end > start);
        if (values.length === 0) continue;
        const value = join(values);
        const last = merged.at(-1);
        if (last?.value === value && last.end === start) last.end = end;
        else merged.push({ value, start, end });
    }
    return merged;
}
