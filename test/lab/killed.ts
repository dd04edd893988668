import { type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync, readdirSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { kill } from "../../lab/processes";

/** The time limit for a process to exit after SIGINT. */
const STOP_MS = 120_000;

/** Kills a process and all its descendants with SIGKILL, to simulate a crash of the machine. */
export async function crash(child: ChildProcess): Promise<void> {
    const exited = child.exitCode === null && child.signalCode === null ? once(child, "exit") : undefined;
    // List them before the first kill, because orphans get another parent.
    treeOf(child.pid ?? -1).forEach(kill);
    await exited;
}

/** Sends SIGINT, as Ctrl-C would, and kills the process if it does not exit in time. */
export async function interrupt(child: ChildProcess): Promise<void> {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, "exit");
    child.kill("SIGINT");
    await Promise.race([exited, pause(STOP_MS, undefined, { ref: false })]);
    await crash(child);
}

/** A process and its descendants, parents first. */
function treeOf(root: number): number[] {
    const parents = new Map(
        readdirSync("/proc")
            .filter((entry) => /^\d+$/.test(entry))
            .map((entry) => [Number(entry), parentOf(entry)]),
    );
    const below = (pid: number): number[] => [
        pid,
        ...[...parents].filter(([, parent]) => parent === pid).flatMap(([child]) => below(child)),
    ];
    return root > 0 ? below(root) : [];
}

function parentOf(pid: string): number {
    try {
        return Number(
            readFileSync(`/proc/${pid}/stat`, "utf8")
                .replace(/^.*\) /s, "")
                .split(" ")[1],
        );
    } catch {
        return 0; // the process has exited
    }
}
