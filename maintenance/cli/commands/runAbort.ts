import { exitCodeOf, explainStuckRun } from "../../command/carryOut";
import { execute, type Ended, type Execution } from "../../command/execution";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import type { ContinueOptions } from "../../command/runOptions";
import { abortRun, type PlanRun } from "../../engine/runPlan";
import { withOpenRun } from "../openRun";

/** Puts back what a run has changed and returns the exit status. @throws ConfigError, LockHeldError, LockLostError */
export function runAbort(options: ContinueOptions, io: Io): Promise<number> {
    return withOpenRun(options, io, takeBack);
}

/** The same for a run that is open. @throws Error that says what to do when a host is stuck */
export async function takeBack(execution: Execution): Promise<number> {
    try {
        return await exitCodeOf(await execute(execution, endOf), execution);
    } catch (error) {
        throw explainStuckRun(error, execution, "the run keeps its lock", "run `quorate abort` again");
    }
}

async function endOf(run: PlanRun): Promise<Ended> {
    const { hadTo } = run.action.words;
    const { finished, putBack } = await abortRun(run);
    const done = [...putBack.map((host) => `${host} is as it was`), ...finished.map((host) => `${host} ${hadTo}`)];
    const text = `run ${run.runId} is over; ${done.join("; ") || "nothing had to be put back"}`;
    return { state: "stopped", text, exitCode: EXIT.ok };
}
