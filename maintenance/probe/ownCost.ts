import { readFileSync } from "node:fs";
import type { Measurement } from "./measurement";
import { attempt } from "../../model/attempt";

/** Starts measuring the prober's own CPU time and memory, and how long it waits for a CPU. */
export function watchCost(): () => Measurement["cost"] {
    const usage = process.cpuUsage();
    const waited = waitedSeconds();
    return () => {
        const { user, system } = process.cpuUsage(usage);
        const now = waitedSeconds();
        return {
            cpuSeconds: toHundredth((user + system) / 1e6),
            peakMemoryMiB: Math.round(process.resourceUsage().maxRSS / 1024),
            waitedSeconds: waited === null || now === null ? null : toHundredth(now - waited),
        };
    };
}

/**
 * Seconds that the main thread has waited for a CPU: the second field of schedstat, in nanoseconds (Linux,
 * Documentation/scheduler/sched-stats.rst). Null if the kernel does not report it.
 */
function waitedSeconds(): number | null {
    return attempt(() => Number(readFileSync("/proc/self/schedstat", "utf8").split(" ")[1]) / 1e9) ?? null;
}

function toHundredth(value: number): number {
    return Math.round(value * 100) / 100;
}
