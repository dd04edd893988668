import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { constants, getPriority } from "node:os";
import path from "node:path";
import { stateDirectory } from "../settings";
import { type CgroupLayout, labCgroup, machineCgroups, processesBelow, weightSetting } from "./cgroups";

/**
 * CPU weights next to that of the lab's hosts, 1 being a thread of normal priority. A prober raises its own priority to
 * nice -14, which has that weight, but the kernel compares priorities only within a cgroup or a session's autogroup.
 */
const WEIGHTS = { clients: 2, probers: 23 } as const;
type Group = keyof typeof WEIGHTS;
const GROUPS = Object.keys(WEIGHTS) as Group[];

/** A prober takes longer from raising its priority to its first request. */
const INTERVAL_MS = 100;

/** Where the processes of the machine that use a lab run. Not below the hosts' cgroup, whose processes `down` kills. */
function groupIn(hierarchy: string, group: Group, state: string): string {
    return path.join(hierarchy, `${labCgroup(state)}-${group}`);
}

/**
 * Gives this process and its future children a CPU share of their own, and a larger one to each that raises its priority.
 * Changes nothing without root or the cpu controller.
 * @returns a function that moves this process back, and removes the cgroups unless they are still in use
 */
export function takeCpuShare(state: string = stateDirectory(), layout: CgroupLayout = machineCgroups()): () => void {
    const origin = ownCgroup(readFileSync("/proc/self/cgroup", "utf8"), layout.version);
    const hierarchy = layout.hierarchies.find((candidate) => createGroups(candidate, layout, state));
    if (hierarchy === undefined) return () => undefined;
    const clients = groupIn(hierarchy, "clients", state);
    move(process.pid, clients);
    const timer = setInterval(() => {
        for (const pid of processesBelow(clients).filter(hasHighPriority))
            move(pid, groupIn(hierarchy, "probers", state));
    }, INTERVAL_MS).unref();
    return () => {
        clearInterval(timer);
        move(process.pid, path.join(hierarchy, origin));
        for (const group of GROUPS) attempt(() => rmdirSync(groupIn(hierarchy, group, state)));
    };
}

/** Removes the cgroups of {@link takeCpuShare}. Their processes keep running, in the root cgroup. */
export function removeCpuShares({ hierarchies }: CgroupLayout, state: string = stateDirectory()): void {
    for (const hierarchy of hierarchies) {
        for (const group of GROUPS.map((name) => groupIn(hierarchy, name, state))) {
            for (const pid of processesBelow(group)) move(pid, hierarchy);
            attempt(() => rmdirSync(group));
        }
    }
}

/** The cgroup that decides a process's CPU share, from the text of its /proc/PID/cgroup. */
export function ownCgroup(text: string, version: 1 | 2): string {
    const line = version === 1 ? /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)$/m : /^0::(.*)$/m;
    return line.exec(text)?.[1] ?? "/";
}

/** @returns false if this is not the hierarchy of the cpu controller, or we may not change it */
function createGroups(hierarchy: string, { version }: CgroupLayout, state: string): boolean {
    if (version === 1 && !existsSync(path.join(hierarchy, "cpu.shares"))) return false;
    return attempt(() => {
        if (version === 2) writeFileSync(path.join(hierarchy, "cgroup.subtree_control"), "+cpu", { flag: "r+" });
        for (const group of GROUPS) {
            const directory = groupIn(hierarchy, group, state);
            const { file, value } = weightSetting(version, WEIGHTS[group]);
            mkdirSync(directory, { recursive: true });
            writeFileSync(path.join(directory, file), value);
        }
    });
}

function hasHighPriority(pid: number): boolean {
    try {
        return getPriority(pid) <= constants.priority.PRIORITY_HIGH;
    } catch {
        return false; // It has exited.
    }
}

/** The process may have exited, and `down` may have removed the cgroup. */
function move(pid: number, group: string): void {
    attempt(() => writeFileSync(path.join(group, "cgroup.procs"), String(pid), { flag: "r+" }));
}

function attempt(work: () => void): boolean {
    try {
        work();
        return true;
    } catch {
        return false;
    }
}
