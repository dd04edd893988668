import { BlockedError } from "../../base/blockedError";
import type { PodControl } from "../../ports/pods";
import type { HostScope } from "../hostScope";
import { awaitProxies } from "./awaitProxies";
import { evictedBefore } from "./evictedPods";
import { refusePreemptions } from "./preemptions";
import { namedIn, replacementCauses } from "./replacementCauses";
import { WaitingPods } from "./waitingPods";
import { parseWorkloads, WORKLOADS_NOTE } from "../workloadRecord";

/**
 * Wraps a phase that moves pods, so that pods which can only run on this node do not count as missing. If a workload
 * blocks the phase, the cause is added to the error while the node is still cordoned.
 */
export function drainStep(run: (scope: HostScope) => Promise<void>): (scope: HostScope) => Promise<void> {
    return async (scope) => {
        await awaitProxies(scope);
        const waiting = new WaitingPods(scope);
        try {
            await run({ ...scope, ports: { ...scope.ports, pods: drainingPods(scope, waiting) } });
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

function drainingPods(scope: HostScope, waiting: WaitingPods): PodControl {
    const { pods } = scope.ports;
    return {
        ...pods,
        lacking: (workload) =>
            waiting.excusing([workload], async ([excused = workload]) => {
                const missing = await pods.lacking(excused);
                if (missing.length > 0 || excused === workload || scope.settings.acceptDowntime) return missing;
                // The plan has announced no downtime for these pods, because it could not know that they must wait for
                // this node.
                const last = await pods.lacking({ ...workload, readyBefore: 2, waiting: 0 });
                return last.map(
                    (text) => `${text}, and they fit on no other node; --accept-downtime evicts the last one`,
                );
            }),
        unsettled: (evicted) => waiting.excusing(evicted, (excused) => pods.unsettled(excused)),
    };
}
