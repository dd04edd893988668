import { readFileSync, readdirSync } from "node:fs";

const SAMPLE_MS = 500;
/** USER_HZ, the unit of times in /proc. */
const TICKS_A_SECOND = 100;

/** What the child processes of a piece of work used, with all their descendants. */
export interface Usage {
    readonly seconds: number;
    /** Up to the last sample of each process. */
    readonly cpuSeconds: number;
    /** The largest sum of resident sets in one sample. */
    readonly peakBytes: number;
}

/** A line of /proc/PID/stat. */
export interface ProcessStat {
    readonly pid: number;
    readonly parent: number;
    readonly ticks: number;
}

/** Runs `work`, and samples this process's descendants meanwhile. Linux only. */
export async function usageOf(work: () => Promise<void>): Promise<Usage> {
    const ticks = new Map<number, number>();
    let peakBytes = 0;
    const sampler = setInterval(() => {
        const pids = readdirSync("/proc").filter((entry) => /^\d+$/.test(entry));
        const tree = descendants(
            process.pid,
            pids.flatMap((pid) => parseStat(procFile(pid, "stat")) ?? []),
        );
        for (const member of tree) ticks.set(member.pid, member.ticks);
        peakBytes = Math.max(peakBytes, sum(tree.map(({ pid }) => residentBytes(pid))));
    }, SAMPLE_MS);
    const start = performance.now();
    await work().finally(() => clearInterval(sampler));
    const seconds = (performance.now() - start) / 1000;
    return { seconds, cpuSeconds: sum([...ticks.values()]) / TICKS_A_SECOND, peakBytes };
}

/** Undefined for the empty text of a process that has exited. A program's name may contain spaces and parentheses. */
export function parseStat(line: string): ProcessStat | undefined {
    if (line === "") return undefined;
    const fields = line
        .slice(line.lastIndexOf(")") + 2)
        .split(" ")
        .map(Number);
    return { pid: parseInt(line, 10), parent: fields[1] ?? 0, ticks: sum(fields.slice(11, 13)) };
}

/** The children of a process, their children, and so on. */
export function descendants(pid: number, all: readonly ProcessStat[]): ProcessStat[] {
    return all.filter(({ parent }) => parent === pid).flatMap((child) => [child, ...descendants(child.pid, all)]);
}

function residentBytes(pid: number): number {
    return Number(/^VmRSS:\s*(\d+) kB/m.exec(procFile(pid, "status"))?.[1] ?? 0) * 1024;
}

function procFile(pid: number | string, name: string): string {
    try {
        return readFileSync(`/proc/${pid}/${name}`, "utf8");
    } catch {
        return "";
    }
}

function sum(values: readonly number[]): number {
    return values.reduce((total, value) => total + value, 0);
}
