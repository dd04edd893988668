import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { checkout } from "./programs";

/** The network namespace of a test process's lab. */
export const labNamespace = (pid: number): string => `quorate-test-${pid}`;

/** Creates a directory for a lab of this process. The lab's state belongs in its subdirectory `state`. */
export const newLabDirectory = (): string => mkdtempSync(path.join(os.tmpdir(), `quorate-hosts-${process.pid}-`));

/** The entries of the temporary directory that are labs whose test process has exited. */
export function abandonedLabs(
    entries: readonly string[],
    isRunning: (pid: number) => boolean,
): { readonly entry: string; readonly pid: number }[] {
    return entries
        .map((entry) => ({ entry, pid: Number(/^quorate-hosts-(\d+)-\w{6}$/.exec(entry)?.[1]) }))
        .filter(({ pid }) => pid > 0 && !isRunning(pid));
}

/** Removes the labs of tests that crashed, hung or were killed. @returns a message for each lab that remains */
export function removeAbandonedLabs(): string[] {
    const labs = abandonedLabs(readdirSync(os.tmpdir()), (pid) => existsSync(`/proc/${pid}`));
    return labs.flatMap(({ entry, pid }) => {
        const directory = path.join(os.tmpdir(), entry);
        const state = path.join(directory, "state");
        removeNamespace(labNamespace(pid));
        if (existsSync(state) && !down(state)) return `the abandoned lab in ${state} could not be removed; see above`;
        rmSync(directory, { recursive: true, force: true });
        return [];
    });
}

/** Also kills the programs that the test has started there, one of which may hold the lab's lock. */
function removeNamespace(name: string): void {
    if (!existsSync(`/run/netns/${name}`)) return;
    const pids = spawnSync("ip", ["netns", "pids", name], { encoding: "utf8" }).stdout.match(/\d+/g) ?? [];
    for (const pid of pids) {
        try {
            process.kill(Number(pid), "SIGKILL");
        } catch {
            // The process has already exited.
        }
    }
    spawnSync("ip", ["netns", "delete", name], { stdio: "inherit" });
}

/** In an empty network namespace, because `down` deletes the bridge, which has the same name in the machine's own lab. */
function down(state: string): boolean {
    const env = { ...process.env, QUORATE_LAB_STATE: state };
    const args = ["--net", "npm", "run", "--silent", "lab", "--", "down"];
    return spawnSync("unshare", args, { cwd: checkout, env, stdio: "inherit" }).status === 0;
}
