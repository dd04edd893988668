import { mkdirSync } from "node:fs";
import path from "node:path";
import { whileLocked } from "../../lab/lock";
import { Progress } from "../../lab/progress";
import { statePath } from "../../lab/settings";
import { systemClock } from "../../maintenance/base/clock";
import { DEFAULT_BATCH_LIMIT as DEFAULT } from "../../maintenance/ports/batchLimit";
import { interruption } from "../rounds";
import { spreadText, table } from "../table";
import { ensureUp } from "./benchmark";
import { openEventLog } from "./eventLog";
import { quorate, quorateReboot } from "./quorateProgram";

/** Times `quorate reboot` of the lab's workers in batches and one at a time, without load. @param size by default quorate's own @returns the report */
export async function compareBatches(size: number | undefined, rounds: number): Promise<string> {
    const [progress, stop] = [new Progress(), interruption()];
    await ensureUp(progress);
    const folder = statePath("bench-reboot", new Date().toISOString().replaceAll(/[:.]/g, "-"));
    mkdirSync(folder, { recursive: true });
    progress.note(`events: ${folder}`);
    const seconds = (round: number, workers: number | undefined): Promise<number> =>
        progress.during(`round ${round} of ${rounds}, batches of ${workers ?? DEFAULT}`, async (detail) => {
            const log = openEventLog(path.join(folder, `round-${round}-${workers ?? "default"}.ndjson`), systemClock);
            const limit = workers === undefined ? [] : ["--max-parallel-workers", String(workers)];
            const options = ["--role", "worker", ...limit];
            const start = performance.now();
            await quorateReboot({ run: quorate, log, stop, detail }, ["reboot", ...options]);
            return (performance.now() - start) / 1000;
        });
    const times: { readonly batched: number; readonly single: number }[] = [];
    await whileLocked(async () => {
        for (let round = 1; round <= rounds; round++)
            times.push({ batched: await seconds(round, size), single: await seconds(round, 1) });
    });
    const batched = times.map((time) => time.batched);
    const single = times.map((time) => time.single);
    const ratios = times.map((time) => time.batched / time.single);
    return table(
        ["", `batches of ${size ?? DEFAULT}`, "one at a time", "ratio"],
        [["wall time, s", spreadText(batched, 1), spreadText(single, 1), spreadText(ratios, 2)]],
    );
}
