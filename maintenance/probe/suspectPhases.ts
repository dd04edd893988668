import { z } from "zod";
import type { Sample } from "./sample";
import type { PhaseSpan } from "./spans";

/** A phase that a failure fell into, or that ended shortly before it. */
export const suspectSchema = z.object({
    host: z.string(),
    phase: z.string(),
    relation: z.enum(["during", "after"]),
    /** From the phase's start for `during`, from its end for `after`. */
    milliseconds: z.number(),
});

export type Suspect = z.output<typeof suspectSchema>;

/** A failure up to this many milliseconds after a phase may still be its effect, for example on a closed connection. */
const AFTER_PHASE_MS = 10_000;

/**
 * The phases that may have caused a failure, most likely first: those that were running when the request was due,
 * latest start first; then those that started while it was in flight. If none was running, the last one that finished
 * within the previous 10 s.
 */
export function suspectPhases(
    { planned, end }: Pick<Sample, "planned" | "end">,
    phases: readonly PhaseSpan[],
): Suspect[] {
    const during = phases
        .filter((phase) => phase.start <= end && phase.end >= planned)
        .toSorted(
            (left, right) => Number(left.start > planned) - Number(right.start > planned) || right.start - left.start,
        );
    if (during.length > 0) {
        return during.map(({ host, phase, start }) => ({
            host,
            phase,
            relation: "during",
            milliseconds: Math.round(Math.max(0, planned - start)),
        }));
    }
    return phases
        .filter((phase) => phase.end < planned && planned - phase.end <= AFTER_PHASE_MS)
        .toSorted((left, right) => right.end - left.end)
        .slice(0, 1)
        .map(({ host, phase, end: ended }) => ({
            host,
            phase,
            relation: "after",
            milliseconds: Math.round(planned - ended),
        }));
}

/**
 * Returns {@link suspectPhases} for failures that come in the order of their planned times. It checks only the phases
 * near each, because a run of hundreds of hosts has thousands of both.
 * @param phases by their start
 */
export function suspectFinder(phases: readonly PhaseSpan[]): (failure: Pick<Sample, "planned" | "end">) => Suspect[] {
    let near: PhaseSpan[] = [];
    let next = 0;
    return (failure) => {
        const until = Math.max(failure.planned, failure.end);
        for (let phase = phases[next]; phase !== undefined && phase.start <= until; phase = phases[++next])
            near.push(phase);
        near = near.filter(({ end }) => failure.planned - end <= AFTER_PHASE_MS);
        return suspectPhases(failure, near);
    };
}
