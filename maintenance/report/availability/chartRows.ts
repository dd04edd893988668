import type { Span } from "../../probe/impact";
import type { ProbeReport } from "../../probe/reportShape";
import type { LaneSpan, PhaseSpan } from "../../probe/spans";
import { bySubject, type HostState, hostStates, type ValueSpan } from "./hostStates";
import { purposeOf, purposes, stateStyle } from "./looks";
/** A row of the chart: for the cluster, for a host, or for one part of the host above it. */
export interface Row {
    readonly label: string;
    readonly kind: "cluster" | "host" | "state";
    readonly bars: readonly Bar[];
}

export interface Bar extends Span, TrackPosition {
    readonly text: string;
    /** The text together with its subject. */
    readonly label: string;
    /** The CSS classes for its colour. */
    readonly cssClass: string;
}

const CLUSTER_LANES: readonly LaneSpan["lane"][] = ["virtual-address", "etcd-leader"];

/** The cluster-wide rows, then each host in the order of maintenance: its phases, and below them its state changes. */
export function chartRows({ phases, lanes }: ProbeReport): Row[] {
    const clusterRows = CLUSTER_LANES.flatMap((name) => [...bySubject(lanes, name).values()].map(clusterRow));
    const byHost = Map.groupBy(phases, ({ host }) => host);
    const states = Map.groupBy(hostStates(lanes), ({ host }) => host);
    const colours = purposes(phases);
    const others = [...states.keys()].filter((host) => !byHost.has(host));
    return [
        ...clusterRows,
        ...[...byHost].flatMap(([host, spans]) => [
            phaseRow(host, spans, colours),
            ...(states.get(host) ?? []).map((state) => stateRow(state, state.name)),
        ]),
        ...others.flatMap((host) => (states.get(host) ?? []).map((state) => stateRow(state, `${host} ${state.name}`))),
    ];
}

function clusterRow(spans: readonly LaneSpan[]): Row {
    const [first] = spans;
    const label = first?.lane === "etcd-leader" ? "etcd leader" : `VIP ${first?.subject}`;
    return { label, kind: "cluster", bars: spans.map((span) => stateBar(span, label)) };
}

function stateRow({ host, name, spans }: HostState, label: string): Row {
    return { label, kind: "state", bars: spans.map((span) => stateBar(span, `${host} ${name}`)) };
}

function stateBar({ value, start, end }: ValueSpan, what: string): Bar {
    const cssClass = `state ${stateStyle(value)}`;
    return { start, end, text: value, label: `${what}: ${value}`, cssClass, track: 0, tracks: 1 };
}

function phaseRow(label: string, spans: readonly PhaseSpan[], colours: ReadonlyMap<string, string>): Row {
    const bars = sideBySide(spans).map(({ host, phase, purpose, state, start, end, track, tracks }) => ({
        ...{ start, end, track, tracks },
        text: phase,
        label: `${host}: ${phase}, ${state}`,
        cssClass: `${colours.get(purposeOf({ phase, purpose })) ?? ""} ${state}`,
    }));
    return { label, kind: "host", bars };
}

/** The vertical position of a span among those that overlap it. */
interface TrackPosition {
    /** From 0. */
    readonly track: number;
    /** The number of tracks that are needed while it lasts. */
    readonly tracks: number;
}

/** Puts overlapping spans on separate tracks. A span that overlaps none gets the full height. Sorted by start. Pure. */
export function sideBySide<T extends Span>(spans: readonly T[]): (T & TrackPosition)[] {
    const groups: { end: number; tracks: number[]; members: { span: T; track: number }[] }[] = [];
    for (const span of spans.toSorted((left, right) => left.start - right.start)) {
        let group = groups.at(-1);
        if (group === undefined || group.end <= span.start) groups.push((group = { end: 0, tracks: [], members: [] }));
        const free = group.tracks.findIndex((end) => end <= span.start);
        const track = free === -1 ? group.tracks.length : free;
        group.tracks[track] = span.end;
        group.end = Math.max(group.end, span.end);
        group.members.push({ span, track });
    }
    return groups.flatMap(({ tracks, members }) =>
        members.map(({ span, track }) => ({ ...span, track, tracks: tracks.length })),
    );
}
