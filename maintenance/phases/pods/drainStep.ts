import { BlockedError } from "../../base/errors";
import type { HostScope } from "../hostScope";
import { awaitProxies } from "./awaitProxies";
import { evictedBefore } from "./evictedPods";
import { refusePreemptions } from "./preemptions";
import { namedIn, replacementCauses } from "./replacementCauses";
import { WaitingPods, type DrainScope } from "./waitingPods";
import { parseWorkloads, WORKLOADS_NOTE } from "../workloadRecord";
import { podsThere } from "./evictPods";

/**
 * Wraps a phase that moves pods, so that pods which can only run on this node do not count as missing. If a workload
 * blocks the phase, the cause is added to the error while the node is still cordoned.
 */
export function drainStep(run: (scope: DrainScope) => Promise<void>): (scope: HostScope) => Promise<void> {
    return async (scope) => {
        await awaitProxies(scope, async () => (await podsThere(scope)).length === 0);
        const waiting = new WaitingPods(scope);
        try {
            await run({ ...scope, waiting });
        } catch (error) {
            if (!(error instanceof BlockedError)) throw error;
            await refusePreemptions(scope);
            const known = [...parseWorkloads(scope.notes.read(WORKLOADS_NOTE)), ...evictedBefore(scope)];
            const causes = await replacementCauses(scope, namedIn(error.message, known));
            throw new BlockedError(error.subject, [...error.seen, ...causes], error.next);
        }
        await refusePreemptions(scope);
        await waiting.record();
    };
}
