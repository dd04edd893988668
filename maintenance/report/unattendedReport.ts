import { activePause, type Pause, type RunFault, type UnattendedState } from "../ports/unattended";

/** The state of unattended runs, as `-o json` prints it. Times are ISO 8601, UTC. */
export interface UnattendedReport {
    /** Null if there is no pause, or it has expired. */
    readonly pause: Pause | null;
    readonly fault: RunFault | null;
    readonly schedules: readonly {
        readonly name: string;
        readonly seenAt: string;
        readonly blockedSince: string | null;
    }[];
}

export function unattendedReport(state: UnattendedState, now: Date): UnattendedReport {
    return {
        pause: activePause(state, now) ?? null,
        fault: state.fault ?? null,
        schedules: Object.entries(state.schedules).map(([name, { seenAt, blocked }]) => ({
            name,
            seenAt,
            blockedSince: blocked?.since ?? null,
        })),
    };
}
