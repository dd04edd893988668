import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import pLimit from "p-limit";
import { type Counts, sum } from "./counts";
import { type Output, wasInterrupted } from "./programs";

/** Tests, or a check, that run in a separate process. */
export interface Job {
    readonly title: string;
    /** It spends most of its time waiting for other processes, so it needs no core to itself. */
    readonly mostlyWaits?: boolean;
    readonly run: (output: Output) => Promise<Counts>;
}

const CORES = Math.min(os.availableParallelism(), 8);

/**
 * Runs jobs in their order: for each core, one that computes and three that mostly wait. Each job's output is printed in one piece
 * when it finishes.
 */
export async function runJobs(jobs: readonly Job[]): Promise<Counts> {
    const [computing, waiting] = [pLimit(CORES), pLimit(3 * CORES)];
    const directory = mkdtempSync(path.join(os.tmpdir(), "quorate-test-"));
    const run = async ({ title, run }: Job, index: number): Promise<Counts> => {
        if (wasInterrupted()) return sum([]);
        const file = path.join(directory, String(index));
        const output = openSync(file, "w");
        const started = performance.now();
        const counts = await run(output);
        const seconds = ((performance.now() - started) / 1000).toFixed(1);
        closeSync(output);
        process.stdout.write(`\n-- ${title}: ${seconds} s\n${readFileSync(file, "utf8")}`);
        return counts;
    };
    try {
        return sum(
            await Promise.all(jobs.map((job, index) => (job.mostlyWaits ? waiting : computing)(run, job, index))),
        );
    } finally {
        rmSync(directory, { recursive: true, force: true });
    }
}
