import { existsSync } from "node:fs";
import { chmod, mkdir, mkdtemp, readdir, rename, rm } from "node:fs/promises";
import path from "node:path";
import { kill, machineProcesses } from "./processes";
import { cachePath } from "./settings";
import { until } from "./wait";

const partialMark = ".partial-";

/**
 * The path of a cache entry, which `make` creates if it is missing. `make` fills a temporary directory that is renamed
 * when complete, so an interrupted run leaves no partial entry.
 */
export async function ensureCached(name: string, make: (directory: string) => Promise<void>): Promise<string> {
    const final = cachePath(name);
    if (existsSync(final)) return final;
    await mkdir(path.dirname(final), { recursive: true });
    const partial = await mkdtemp(`${final}${partialMark}${process.pid}-`);
    try {
        await chmod(partial, 0o755);
        await make(partial);
        await rename(partial, final).catch((error: unknown) => {
            if (!existsSync(final)) throw error; // otherwise another run was faster
        });
    } finally {
        await rm(partial, { recursive: true, force: true });
    }
    return final;
}

/**
 * Removes the partial entries of killed runs, and kills processes that still write to them. Live runs are left alone.
 */
export async function removeAbandonedEntries(): Promise<void> {
    for (const directory of [cachePath(), cachePath("artifacts")]) {
        const entries = await readdir(directory).catch(() => []);
        for (const entry of entries.filter(isAbandoned)) await removeAbandoned(path.join(directory, entry));
    }
}

/** Repeats until no process is found, because one may start another just before it is killed. */
async function removeAbandoned(directory: string): Promise<void> {
    await until({
        what: `the work on ${directory} to finish`,
        deadlineMs: 60_000,
        observe: () => {
            const orphans = machineProcesses().filter(({ words }) => words.some((word) => word.startsWith(directory)));
            orphans.forEach(({ pid }) => kill(pid));
            return orphans;
        },
        satisfied: (orphans) => orphans.length === 0,
        describe: (orphans) => `processes ${orphans.map(({ pid }) => pid).join(", ")}`,
    });
    await rm(directory, { recursive: true, force: true, maxRetries: 20 });
}

function isAbandoned(entry: string): boolean {
    const [, owner] = entry.split(partialMark);
    return owner !== undefined && !existsSync(`/proc/${parseInt(owner, 10)}`);
}
