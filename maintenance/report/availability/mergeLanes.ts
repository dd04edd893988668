import type { LaneSpan } from "../../probe/spans";

/** A value during a period. */
export type ValueSpan = Pick<LaneSpan, "value" | "start" | "end">;

/** A value and the lane that it comes from. */
export interface SourceValue {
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
