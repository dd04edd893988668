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
    const hierarchy = cpuHierarchy(layout);
    if (hierarchy === undefined) return () => undefined;
    for (const group of GROUPS) {
        const { file, value } = weightSetting(layout.version, WEIGHTS[group]);
        createGroup(groupIn(hierarchy, group, state), file, value);
    }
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

/** A cgroup whose processes get only the CPU time that nothing else on the machine wants. */
export interface IdleCgroup {
    /** Moves a process there. Its future children start there too. */
    add(pid: number): void;
    /** Has no effect while it has processes. */
    remove(): void;
}

/** For work next to a lab. @returns undefined without root, the cpu controller or Linux 5.15 */
export function createIdleCgroup(layout: CgroupLayout = machineCgroups()): IdleCgroup | undefined {
    const hierarchy = cpuHierarchy(layout);
    if (hierarchy === undefined) return undefined;
    const group = path.join(hierarchy, `quorate-idle-${process.pid}`);
    const remove = (): void => void attempt(() => rmdirSync(group));
    if (createGroup(group, "cpu.idle", "1")) return { add: (pid) => move(pid, group), remove };
    remove();
    return undefined;
}

/** The cgroup that decides a process's CPU share, from the text of its /proc/PID/cgroup. */
export function ownCgroup(text: string, version: 1 | 2): string {
    const line = version === 1 ? /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)$/m : /^0::(.*)$/m;
    return line.exec(text)?.[1] ?? "/";
}

/** The hierarchy in which new cgroups have the cpu controller, which this enables on version 2. */
function cpuHierarchy({ version, hierarchies }: CgroupLayout): string | undefined {
    return hierarchies.find((hierarchy) =>
        version === 1
            ? existsSync(path.join(hierarchy, "cpu.shares"))
            : write(path.join(hierarchy, "cgroup.subtree_control"), "+cpu"),
    );
}

function createGroup(group: string, file: string, value: string): boolean {
    return attempt(() => mkdirSync(group, { recursive: true })) && write(path.join(group, file), value);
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
    write(path.join(group, "cgroup.procs"), String(pid));
}

function write(file: string, value: string): boolean {
    return attempt(() => writeFileSync(file, value, { flag: "r+" }));
}

function attempt(work: () => void): boolean {
    try {
        work();
        return true;
    } catch {
        return false;
    }
}
