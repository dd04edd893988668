/** The part of a sample that outages are computed from. */
export interface Outcome {
    readonly channel: number;
    readonly planned: number;
    readonly ok: boolean;
}

/**
 * The longest time, in milliseconds, from a failed request to the next successful one or to the end of the run, by
 * planned times. Each keep-alive connection is evaluated separately, because healthy ones would hide a broken one.
 */
export function longestOutage(outcomes: readonly Outcome[], runEnd: number): number {
    const channels = Map.groupBy(outcomes, ({ channel }) => channel);
    return Math.max(0, ...[...channels.values()].map((channel) => longestIn(channel, runEnd)));
}

function longestIn(outcomes: readonly Outcome[], runEnd: number): number {
    let longest = 0;
    let since: number | undefined;
    for (const { planned, ok } of outcomes.toSorted((left, right) => left.planned - right.planned)) {
        if (!ok) since ??= planned;
        else if (since !== undefined) {
            longest = Math.max(longest, planned - since);
            since = undefined;
        }
    }
    return since === undefined ? longest : Math.max(longest, runEnd - since);
}
