import type { Measurement } from "../../../../maintenance/probe/measurement";
import type { Sample } from "../../../../maintenance/probe/sample";
import { Tally } from "../../../../maintenance/probe/tally";
import type { Target } from "../../../../maintenance/probe/target";

/** A successful 2 ms request to `ingress/new`, with the given overrides. */
export function sample(change: Partial<Sample> & { planned: number }): Sample {
    const { planned } = change;
    const ok = change.ok ?? true;
    return {
        target: "ingress/new",
        kind: "ingress",
        channel: 0,
        start: planned,
        end: planned + 2,
        stalled: 0,
        judged: true,
        ok,
        status: ok ? 200 : null,
        error: ok ? null : "timeout",
        detail: ok ? "" : "no answer",
        connection: "new",
        retriedOnFreshConnection: false,
        pod: null,
        ...change,
    };
}

export const INGRESS: Target = {
    name: "ingress/new",
    kind: "ingress",
    connection: "new",
    channels: 1,
    rate: 10,
    counted: true,
};

export const BACKEND: Target = { ...INGRESS, name: "backend/cp1", counted: false };

export function tallyOf(samples: readonly Sample[], targets: readonly Target[] = [INGRESS], start = 0, timeout = 5000) {
    const tally = new Tally(targets, start, timeout);
    for (const each of samples) tally.add(each);
    return tally;
}

/** A 10 s measurement that starts at time 0, and in which every scheduled request was sent. */
export function measurement(samples: readonly Sample[], change: Partial<Measurement> = {}): Measurement {
    const targets = change.targets ?? [INGRESS];
    const sentCount = (name: string) => samples.filter(({ target }) => target === name).length;
    return {
        cluster: "sample",
        seed: 1,
        start: 0,
        end: 10_000,
        targets,
        dispatch: new Map(targets.map(({ name }) => [name, { planned: sentCount(name), crowded: 0, missed: 0 }])),
        tally: tallyOf(samples, targets, change.start),
        stalls: [],
        watch: null,
        cost: { cpuSeconds: 0.5, peakMemoryMiB: 100, waitedSeconds: null },
        events: { phases: [], lanes: [], unreadableLines: 0 },
        ...change,
    };
}

/** One request every `interval` ms for 10 s. `outcome` returns each request's result from its time. */
export function every(interval: number, outcome: (planned: number) => Partial<Sample> = () => ({})): Sample[] {
    return Array.from({ length: 10_000 / interval }, (_, index) =>
        sample({ planned: index * interval, ...outcome(index * interval) }),
    );
}
