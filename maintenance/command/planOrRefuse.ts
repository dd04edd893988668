import type { Action } from "../engine/action";
import type { Planned, RunPlan } from "../engine/plan";
import { RefusedError } from "../base/refusedError";
import type { Io } from "../base/io";

/** The plan, with its warnings told. @throws RefusedError with every reason against it */
export function planOrRefuse({ noun }: Action, planned: Planned, io: Io): RunPlan {
    if (planned.kind === "refused") {
        const next = "nothing was changed; run again when all of this is mended";
        throw new RefusedError(noun, planned.objections, next);
    }
    for (const warning of planned.warnings) io.stderr.write(`quorate: warning: ${warning}\n`);
    return planned.plan;
}
