import type { LaneEvent } from "../maintenanceEvents";

/** The state of one subject, as the availability report shows it. */
export type LaneValue = Pick<LaneEvent, "subject" | "value">;

/** States by subject. */
export type LaneValues = ReadonlyMap<string, string>;

/** An event for each subject that is new or has changed. Pure. @param time milliseconds since 1970 */
export function laneChanges(
    lane: LaneEvent["lane"],
    before: LaneValues,
    now: readonly LaneValue[],
    time: number,
): LaneEvent[] {
    return now
        .filter(({ subject, value }) => before.get(subject) !== value)
        .map(({ subject, value }) => ({ time, lane, subject, value }));
}
