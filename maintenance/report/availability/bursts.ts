import type { ReportedFailure } from "../../probe/reportShape";

/** Failures that are close in time, reported as one event. */
export interface Burst {
    /** The planned times of the first and the last failure. */
    readonly start: number;
    readonly end: number;
    readonly failures: readonly ReportedFailure[];
}

/** Failures further apart than this many milliseconds are two events. */
const MAX_GAP_MS = 2000;

/** @param failures sorted by planned time */
export function bursts(failures: readonly ReportedFailure[]): Burst[] {
    const groups: ReportedFailure[][] = [];
    let last = -Infinity;
    for (const failure of failures) {
        const group = groups.at(-1);
        if (group === undefined || failure.planned - last > MAX_GAP_MS) groups.push([failure]);
        else group.push(failure);
        last = failure.planned;
    }
    return groups.map((group) => ({
        start: group[0]?.planned ?? 0,
        end: group.at(-1)?.planned ?? 0,
        failures: group,
    }));
}

/** How often each word occurs, the most frequent first. */
export function tally(words: readonly string[]): { readonly word: string; readonly count: number }[] {
    const counts = new Map<string, number>();
    for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
    return [...counts].map(([word, count]) => ({ word, count })).toSorted((left, right) => right.count - left.count);
}
