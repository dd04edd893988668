import { Duration } from "../../../model/duration";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { operatorAddress } from "../../base/operator";
import { activePause, faultAdvice, faultText, pauseText, type UnattendedState } from "../../ports/unattended";
import { unattendedReport } from "../../report/unattendedReport";
import { REFUSES } from "../matchClusterFile";
import type { ClusterOptions } from "../options/commonOptions";
import { withCluster } from "../session";
import { printResult } from "../printResult";
import { usageError } from "../usageError";

/** Options of `quorate pause`. */
export interface PauseOptions extends ClusterOptions {
    readonly for: Duration;
    readonly reason: string;
}

/** Options of `quorate unpause`. */
export interface UnpauseOptions extends ClusterOptions {
    readonly acceptFaults?: string;
}

const LONGEST = Duration.parse("365d");

/** Stores a pause. @throws ConfigError */
export async function runPause(options: PauseOptions, io: Io): Promise<void> {
    const { for: length, reason } = options;
    if (length.milliseconds <= 0 || length.isLongerThan(LONGEST))
        throw usageError("--for", `is ${length}; expected more than 0s, and at most 365d`);
    const by = operatorAddress(io.environment);
    await update(options, io, (state, now) => ({
        ...state,
        pause: { by, reason, until: new Date(now.getTime() + length.milliseconds).toISOString() },
    }));
}

/** Ends a pause or accepts a fault, but never both: they may be different operators' decisions. Returns the exit status. */
export async function runUnpause(options: UnpauseOptions, io: Io): Promise<number> {
    const { fault } = await update(options, io, (state) => {
        const isAccepting = options.acceptFaults !== undefined;
        if (isAccepting && options.acceptFaults !== state.fault?.runId) return state;
        // A timer that is still refused says so again. A failed repair keeps its count of attempts.
        const schedules = Object.entries(state.schedules).map(
            ([name, each]) =>
                [name, isAccepting || !each.blocked?.failedRepair ? { ...each, blocked: undefined } : each] as const,
        );
        return { ...state, [isAccepting ? "fault" : "pause"]: undefined, schedules: Object.fromEntries(schedules) };
    });
    return fault ? EXIT.unhealthy : EXIT.ok;
}

/** Prints the new state. */
function update(
    options: ClusterOptions,
    io: Io,
    change: (state: UnattendedState, now: Date) => UnattendedState,
): Promise<UnattendedState> {
    return withCluster(
        options,
        io,
        async (cluster) => {
            const { unattended, clock } = cluster.ports(undefined, () => undefined);
            const now = clock.now();
            const state = await unattended.update((found) => change(found, now));
            printResult(io, options, unattendedReport(state, now), () => stateText(state, now));
            return state;
        },
        REFUSES.none,
    );
}

function stateText(state: UnattendedState, now: Date): string {
    const [pause, { fault }] = [activePause(state, now), state];
    const lines = [
        ...(pause ? [pauseText(pause)] : []),
        ...(fault ? [`${faultText(fault)}; ${faultAdvice(fault)}`] : []),
    ];
    return (lines.length === 0 ? ["allowed"] : lines).map((line) => `Unattended runs are ${line}`).join("\n");
}
