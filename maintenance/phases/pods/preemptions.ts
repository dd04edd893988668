import { RefusedError } from "../../base/errors";
import { ownerKey } from "../../drain/objects/podOwners";
import type { EvictablePod } from "../../ports/pods";
import { type Preemption, preemptions } from "../../drain/replacements/preemptions";
import type { HostScope } from "../hostScope";
import { parseWorkloads, WORKLOADS_NOTE } from "../workloadRecord";
import { orBlocked, retryUntilAccepted } from "../waits";

// quorate has no copy of the scheduler, so pods that seemed to fit may still preempt others. The scheduler's events
// show that.

/** The journal note that describes the preemptions that a host's drain has caused. */
export const PREEMPTED_NOTE = "preempted";
/** The journal note with a {@link Baseline}, only if one of the host's pods may preempt. */
const BASELINE_NOTE = "preemptions-before";

interface Baseline {
    /** The workloads of those pods. */
    readonly workloads: readonly string[];
    /** The IDs of earlier preemptions. */
    readonly known: readonly string[];
}

/** Before the first eviction, notes which preemptions are not the drain's. @throws if the API cannot be read */
export async function notePreemptions({ notes, ports }: HostScope, pods: readonly EvictablePod[]): Promise<void> {
    const workloads = [...new Set(pods.filter(({ mayPreempt }) => mayPreempt).map(ownerKey))];
    if (workloads.length === 0 || notes.read(BASELINE_NOTE) !== undefined) return;
    const known = (await preemptions(ports.reads)).map(({ id }) => id);
    await notes.write(BASELINE_NOTE, JSON.stringify({ workloads, known } satisfies Baseline));
}

/**
 * Rolls the host back if a replacement has preempted a pod, which gives that pod room again. Its workload then counts
 * as disrupted by the run. The policy `force` only warns.
 * @throws RefusedError; BlockedError if that cannot be checked
 */
export async function refusePreemptions(scope: HostScope): Promise<void> {
    const { host, notes, action, settings, progress } = scope;
    const caused = await causedPreemptions(scope);
    if (caused.length === 0) return;
    const seen = caused.map(({ pod, by }) => `the scheduler has preempted pod ${pod} to make room for ${by.pod}`);
    if (settings.policy === "force") return progress.warn(seen.join("; "));
    const victims = caused.flatMap(({ workload }) => (workload ? [{ ...workload, bound: [] }] : []));
    await notes.write(WORKLOADS_NOTE, JSON.stringify([...victims, ...parseWorkloads(notes.read(WORKLOADS_NOTE))]));
    await notes.write(PREEMPTED_NOTE, seen.join("; "));
    throw new RefusedError(`${action.noun} of ${host.name}`, seen, "add a worker, or lower requests");
}

async function causedPreemptions(scope: HostScope): Promise<readonly Preemption[]> {
    const { notes, ports, settings } = scope;
    const note = notes.read(BASELINE_NOTE);
    if (note === undefined) return [];
    const { workloads, known } = JSON.parse(note) as Baseline;
    let all: readonly Preemption[] = [];
    const wait = { what: "the scheduler's events about preemptions", deadline: settings.deadlines.drain };
    await orBlocked(scope, "check that these credentials can list events, then run again", async () => {
        all = await retryUntilAccepted(scope, wait, () => preemptions(ports.reads));
    });
    return all.filter(({ id, by }) => !known.includes(id) && workloads.includes(ownerKey(by)));
}
