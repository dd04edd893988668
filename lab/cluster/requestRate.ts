import os from "node:os";
import { setTimeout } from "node:timers/promises";

const SAMPLE_MS = 3_000;

/** A reboot under 100 requests a second needs all of two fast cores; the tests use 20 on two slow ones. */
const RATES = [
    { cores: 3, rate: 100 },
    { cores: 2, rate: 50 },
    { cores: 1, rate: 20 },
];
const LOWEST_RATE = 10;

/** Application requests a second for a machine on which the running lab leaves so many cores idle. */
export function requestRate(idle: number): number {
    return RATES.find(({ cores }) => idle >= cores)?.rate ?? LOWEST_RATE;
}

/** Measures for a few seconds how many cores are idle, of those that this process may use. */
export async function idleCores(): Promise<number> {
    const idleMs = (): number => os.cpus().reduce((sum, { times }) => sum + times.idle, 0);
    const [before, started] = [idleMs(), performance.now()];
    await setTimeout(SAMPLE_MS);
    const idle = (idleMs() - before) / (performance.now() - started);
    // In a container the sum includes other tenants' cores. The lab itself needs about one.
    return os.availableParallelism() < os.cpus().length ? Math.min(idle, os.availableParallelism() - 1) : idle;
}
