import { createHash } from "node:crypto";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { mkdir, readFile, rmdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { stateDirectory } from "../settings";
import type { LabHost, LabRole } from "../topology";

/** How the machine's control groups are mounted. */
export interface CgroupLayout {
    readonly version: 1 | 2;
    /** Mount points of all hierarchies; one on version 2. */
    readonly hierarchies: readonly string[];
}

/** The layout of this machine. */
export function machineCgroups(): CgroupLayout {
    return parseCgroupLayout(readFileSync("/proc/self/mountinfo", "utf8"));
}

/** Parses the layout from /proc/self/mountinfo. It is cgroup v1 if any v1 hierarchy is mounted. */
export function parseCgroupLayout(mountinfo: string): CgroupLayout {
    const mounts = mountinfo
        .split("\n")
        .map((line) => line.split(" "))
        .map((fields) => ({ mountPoint: fields[4] ?? "", type: fields[fields.indexOf("-") + 1] ?? "" }))
        .filter(({ mountPoint, type }) => type.startsWith("cgroup") && mountPoint.startsWith("/sys/fs/cgroup"));
    return {
        version: mounts.some(({ type }) => type === "cgroup") ? 1 : 2,
        hierarchies: mounts.map(({ mountPoint }) => mountPoint),
    };
}

/** The name of the parent cgroup of all hosts. It depends on the state directory, so that labs never share one. */
export function labCgroup(state = stateDirectory()): string {
    return `quorate-lab-${createHash("sha256").update(state).digest("hex").slice(0, 8)}`;
}

/** The host's cgroup in every hierarchy. @param state the lab's state directory */
export function hostCgroups(layout: CgroupLayout, host: string, state = stateDirectory()): string[] {
    return layout.hierarchies.map((hierarchy) => path.join(hierarchy, labCgroup(state), host));
}

/**
 * The lab's CPU weight, 1 being one thread of this machine. By default the whole lab would count as one thread, and a
 * booting worker would get as much as a control plane, which serves all requests.
 */
const labWeight = 8;
const hostWeights: Readonly<Record<LabRole, number>> = {
    controlPlane: 4,
    etcd: 2,
    loadBalancer: 2,
    worker: 1,
    bastion: 1,
};

/** Creates the host's cgroups, and gives them the machine's CPUs. */
export async function createHostCgroups(
    layout: CgroupLayout,
    { name: host, role }: LabHost,
    weight = hostWeights[role],
): Promise<void> {
    for (const hierarchy of layout.hierarchies) {
        const above = path.join(hierarchy, labCgroup());
        await mkdir(path.join(above, host), { recursive: true });
        await Promise.all([hierarchy, above].map(delegateControllers));
        await setWeight(layout, above, labWeight);
        await setWeight(layout, path.join(above, host), weight);
        for (const file of ["cpuset.cpus", "cpuset.mems"]) {
            await copySetting(path.join(hierarchy, file), path.join(above, file));
            await copySetting(path.join(above, file), path.join(above, host, file));
        }
    }
}

/** The host's processes, including its supervisor. @param state the lab's state directory */
export function hostProcesses(layout: CgroupLayout, host: string, state = stateDirectory()): number[] {
    return [...new Set(hostCgroups(layout, host, state).flatMap(processesBelow))];
}

/** Processes of every host of this lab. */
export function labProcesses(layout: CgroupLayout): number[] {
    const groups = layout.hierarchies.map((hierarchy) => path.join(hierarchy, labCgroup()));
    return [...new Set(groups.flatMap(processesBelow))];
}

/** Removes every control group of this lab that holds no process any more. */
export async function removeLabCgroups(layout: CgroupLayout): Promise<void> {
    for (const hierarchy of layout.hierarchies) await removeTree(path.join(hierarchy, labCgroup()));
}

/** Processes of a cgroup and of those below it; none if it does not exist. */
export function processesBelow(group: string): number[] {
    return groupsBelow(group).flatMap((folder) => {
        try {
            return readFileSync(path.join(folder, "cgroup.procs"), "utf8").split("\n").filter(Boolean).map(Number);
        } catch {
            return []; // removed between the listing and the reading
        }
    });
}

/** The cgroup and its descendants, deepest last. */
function groupsBelow(group: string): string[] {
    try {
        const below = readdirSync(group, { withFileTypes: true }).filter((entry) => entry.isDirectory());
        return [group, ...below.flatMap((entry) => groupsBelow(path.join(group, entry.name)))];
    } catch {
        return [];
    }
}

async function removeTree(group: string): Promise<void> {
    for (const folder of groupsBelow(group).reverse()) await rmdir(folder).catch(() => undefined);
}

/** cgroup v2 only: enables the controllers for child cgroups. Fails harmlessly if a controller is unavailable. */
async function delegateControllers(group: string): Promise<void> {
    const file = path.join(group, "cgroup.subtree_control");
    for (const controller of ["cpu", "cpuset", "io", "memory", "pids"]) {
        await writeFile(file, `+${controller}`, { flag: "r+" }).catch(() => undefined);
    }
}

/** Does nothing in a hierarchy without the cpu controller. */
async function setWeight({ version }: CgroupLayout, group: string, weight: number): Promise<void> {
    const { file, value } = weightSetting(version, weight);
    if (existsSync(path.join(group, file))) await writeFile(path.join(group, file), value);
}

/** The file of a cgroup and its content for a CPU weight, 1 being a thread of normal priority. */
export function weightSetting(version: 1 | 2, weight: number): { file: string; value: string } {
    const [file, unit] = version === 1 ? ["cpu.shares", 1024] : ["cpu.weight", 100];
    return { file, value: String(weight * unit) };
}

async function copySetting(from: string, to: string): Promise<void> {
    const value = await readFile(from, "utf8").catch(() => "");
    if (value.trim()) await writeFile(to, value, { flag: "r+" });
}
