import type { Span } from "../../probe/impact";

/** The vertical position of a span among those that overlap it. */
export interface TrackPosition {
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
