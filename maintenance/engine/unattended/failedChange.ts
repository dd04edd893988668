import { InterruptedError } from "../../base/errors";
import type { Context } from "../../phases/hostScope";
import { PREEMPTED_NOTE } from "../../phases/pods/preemptions";
import { allPhases, type PlanRun } from "../action";
import { hostsIn } from "../journal/runState";

const INTERRUPTED = new InterruptedError("").message;

/**
 * Describes a host that was changed and then rolled back, which must stop unattended runs. That host keeps its new
 * packages, so it is no longer due, and the next invocation would install them on another host. A drain that
 * has caused a preemption stops them too, because the next invocation would repeat it.
 */
export function failedChange<C extends Context>({ sequences, journal: { entries } }: PlanRun<C>): string | undefined {
    const preempted = entries.filter((entry) => entry.kind === "note").find(({ key }) => key === PREEMPTED_NOTE);
    if (preempted) return `during the drain of ${preempted.host}, ${preempted.value}`;
    const changes = Object.values(sequences)
        .flatMap((sequence) => allPhases(sequence))
        .filter(({ purpose }) => purpose === "change")
        .map(({ name }) => name);
    const phases = entries.filter((entry) => entry.kind === "phase");
    const changed = hostsIn(entries, ["put-back"]).filter((name) =>
        phases.some(({ host, phase }) => host === name && changes.includes(phase)),
    );
    const failure = phases.find(
        ({ host, state, detail }) => changed.includes(host) && state === "failed" && !detail?.startsWith(INTERRUPTED),
    );
    return failure && `${failure.host} failed in phase ${failure.phase}: ${failure.detail}`;
}
