/** Results that are collected round by round, until the user interrupts. */
export interface Rounds<Name extends string, Figures> {
    readonly stop: AbortSignal;
    /** Records the figures of one subject. @param round counted from 0 */
    readonly measured: (round: number, name: Name, figures: Figures) => void;
    /** Rounds in which anything was measured. */
    readonly done: () => Partial<Record<Name, Figures>>[];
}

/** Aborted by SIGINT or SIGTERM. */
export function interruption(): AbortSignal {
    const stop = new AbortController();
    for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => stop.abort());
    return stop.signal;
}

export function recordRounds<Name extends string, Figures>(count: number): Rounds<Name, Figures> {
    const found = Array.from({ length: count }, (): Partial<Record<Name, Figures>> => ({}));
    return {
        stop: interruption(),
        measured: (round, name, figures) =>
            void (found[round] = { ...found[round], [name]: figures } as (typeof found)[number]),
        done: () => found.filter((round) => Object.keys(round).length > 0),
    };
}
