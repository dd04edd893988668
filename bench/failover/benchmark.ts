import path from "node:path";
import { outputsPath } from "../../lab/cluster/cluster";
import { whileLocked } from "../../lab/lock";
import { prepareLab } from "../../lab/prepare";
import { Progress } from "../../lab/progress";
import { statePath } from "../../lab/settings";
import { readStackOutputs } from "../../maintenance/adapters/pulumi/stackOutputs";
import { ensureUp } from "../reboot/benchmark";
import { FAILURES, type FailureName, possible } from "./failures";
import type { Figures } from "./figures";
import { measureFailure } from "./measureFailure";

export interface BenchOptions {
    readonly rounds: number;
    readonly failures: readonly FailureName[];
    readonly stop: AbortSignal;
    /** Told of each failure as soon as it is measured. @param round counted from 0 */
    readonly measured: (round: number, failure: FailureName, figures: Figures) => void;
}

/** Has one thing after the other fail on the lab, round by round. The lab is started where it is not up and healthy. */
export async function measure({ rounds, failures, stop, measured }: BenchOptions): Promise<void> {
    const progress = new Progress();
    await ensureUp(progress);
    const folder = statePath("bench-failover", new Date().toISOString().replaceAll(/[:.]/g, "-"));
    progress.note(`availability reports: ${folder}`);
    const { inventory } = await readStackOutputs({ kind: "file", path: outputsPath() });
    await whileLocked(async () => {
        const { image } = await prepareLab(progress);
        for (let round = 0; round < rounds; round++) {
            for (const name of possible(failures, inventory)) {
                stop.throwIfAborted();
                const into = path.join(folder, `round-${round + 1}-${name}`);
                const title = `round ${round + 1} of ${rounds}, ${FAILURES[name].title}`;
                const found = await progress.during(title, (detail) =>
                    measureFailure({ name, image, folder: into, stop, detail }),
                );
                measured(round, name, found);
            }
        }
    });
}
