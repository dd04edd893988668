import { carryOut } from "../../command/carryOut";
import type { Io } from "../../base/io";
import type { ContinueOptions } from "../../command/runOptions";
import { withOpenRun } from "../openRun";

/** Goes on with a run and returns the exit status. @throws ConfigError, LockHeldError */
export function runResume(options: ContinueOptions, io: Io): Promise<number> {
    return withOpenRun(options, io, carryOut);
}
