import os from "node:os";
import { type Counts, sum } from "./counts";
import { type Job, runJobs } from "./jobs";
import { mocha, runProgram, testFiles } from "./programs";

/** Contract and integration tests mostly wait for other processes, so several files run for each CPU. */
const WAITING_JOBS = Math.min(2 * os.availableParallelism(), 16);

/** These wait for nothing, and share a process because Pulumi's SDK takes seconds to load. */
const PULUMI_MOCKS = /^test\/contract\/(components|policies)\//;

/** A job that runs mocha with these arguments. */
export const tests = (title: string, words: readonly string[]): Job => ({
    title,
    run: (output) => mocha(title, words, output),
});

const installations = new Map<string, Promise<Counts>>();

/** Installs the programs that these tests start, once for each run. */
export function installPrograms(kind: "contract" | "integration"): Promise<Counts> {
    const installation =
        installations.get(kind) ?? runProgram(`programs for ${kind} tests`, `test/${kind}/installPrograms.ts`);
    installations.set(kind, installation);
    return installation;
}

/** One process for each file of a directory. Its programs are installed first, or concurrent files would each build them. */
export async function fileByFile(kind: "contract" | "integration"): Promise<Counts> {
    const installed = await installPrograms(kind);
    const files = testFiles(`test/${kind}`);
    const mocked = files.filter((file) => PULUMI_MOCKS.test(file));
    const jobs = [
        ...(mocked.length > 0 ? [tests("components and policies", mocked)] : []),
        ...files.filter((file) => !mocked.includes(file)).map((file) => tests(file, [file])),
    ];
    return sum([installed, await runJobs(jobs, WAITING_JOBS)]);
}
