import type { LaneEvent } from "../maintenanceEvents";
import type { Clock } from "../../base/clock";
import { laneChanges, type LaneValues, unreachableValues, type LaneQuery } from "./laneQueries";

/**
 * Polls every query until the returned function is called, and emits each subject's first state and every change. Polls
 * of one query never overlap. A failed query is a state too, so nothing is thrown. An event has the time at which its
 * poll started, since an unreachable subject has not responded since then.
 */
export function observeLanes(
    queries: readonly LaneQuery[],
    clock: Clock,
    emit: (event: LaneEvent) => void,
): () => void {
    let isStopped = false;
    const observe = async (query: LaneQuery): Promise<void> => {
        let known: LaneValues = new Map();
        while (!isStopped) {
            const time = clock.now().getTime();
            const values = await query.poll().catch(() => unreachableValues(query));
            if (isStopped) return;
            laneChanges(query.lane, known, values, time).forEach(emit);
            known = new Map([...known, ...values.map(({ subject, value }) => [subject, value] as const)]);
            await clock.pause(query.pause.milliseconds);
        }
    };
    // If events cannot be written, the observation stops, but the run continues.
    for (const query of queries) observe(query).catch(() => undefined);
    return () => (isStopped = true);
}
