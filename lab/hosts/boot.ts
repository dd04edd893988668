import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { chmod, open, readFile, writeFile } from "node:fs/promises";
import os from "node:os";
import type { HostImage } from "../image/hostImage";
import { LabError } from "../errors";
import { copyContainerdStore } from "../image/containerdStore";
import { addTapPort, ensureNetwork, removeHostPort } from "../network/bridge";
import { labProfile } from "../profiles";
import { type LabHost, findHost } from "../topology";
import { claimState } from "./claim";
import { createHostCgroups, hostCgroups, hostProcesses, machineCgroups } from "./cgroups";
import { type HostFolders, createHostFolders, hostFolders } from "./folders";
import { writeHostFiles } from "./hostFiles";
import { ensureKeys } from "./keys";
import { mountEtcdDisk, mountHost } from "./mounts";
import { machineAccelerator } from "./qemu";
import { awaitSsh } from "./reachable";
import { type BootSettings, renderSupervisor } from "./supervisor";
import { hostTraits, isVm } from "./traits";
import { createVmDisks } from "./vmDisks";

/** What {@link bootHosts} found and did. */
export interface BootReport {
    /** Hosts that were started now. */
    readonly started: readonly string[];
    /** Hosts that run on an older image than the one given; `resetHosts` brings them to the new one. */
    readonly outdated: readonly string[];
}

/**
 * Starts the named hosts that are not running, concurrently, and returns when all accept SSH. New hosts are created
 * from the image, and existing ones keep their files.
 * @param traitsOf the traits of a new host; with `vm`, the image must come from `ensureVmImage`
 * @throws LabError if an existing host lacks a requested trait
 */
export async function bootHosts(
    names: readonly string[],
    image: HostImage,
    traitsOf: (name: string) => readonly string[] = () => [],
): Promise<BootReport> {
    const hosts = names.map(findHost);
    await claimState();
    await ensureNetwork();
    await ensureKeys();
    const results = await Promise.all(hosts.map((host) => bootIfDown(host, image, traitsOf(host.name))));
    await Promise.all(hosts.map((host, index) => awaitSsh(host, results[index]?.supervisor)));
    const namesWith = (key: keyof Boot): string[] => names.filter((_, index) => results[index]?.[key]);
    return { started: namesWith("supervisor"), outdated: namesWith("outdated") };
}

/** Starts one host; spare hosts as well. */
export async function bootHost(name: string, image: HostImage): Promise<void> {
    await bootHosts([name], image);
}

/** Whether a host has processes. */
export function isRunning(name: string): boolean {
    return hostProcesses(machineCgroups(), name).length > 0;
}

interface Boot {
    /** Set if the host was started now. */
    readonly supervisor?: ChildProcess;
    readonly outdated: boolean;
}

async function bootIfDown(host: LabHost, image: HostImage, wanted: readonly string[]): Promise<Boot> {
    const folders = hostFolders(host.name);
    await createHostFolders(folders);
    const traits = requireTraits(host, wanted);
    const vm = traits.includes("vm");
    const outdated = vm ? false : await mountHost(folders, image.lower);
    if (isRunning(host.name)) return { outdated };
    if (traits.includes("etcd-disk")) await mountEtcdDisk(folders);
    if (!existsSync(folders.prepared)) await prepare(host, folders, image, traits);
    await removeHostPort(host.name);
    if (vm) await addTapPort(host.name);
    return { supervisor: await launch(host, folders), outdated };
}

/** Traits are fixed when a host is created. @returns those that it has, or will have */
function requireTraits(host: LabHost, traits: readonly string[]): readonly string[] {
    const existing = hostTraits(host.name) ?? traits;
    const [has, wanted] = [existing.join(","), traits.join(",")];
    if (wanted === "" || has === wanted) return existing;
    throw new LabError(
        `${host.name} was created with ${has ? `traits ${has}` : "no traits"}; recreate it: npm run lab -- ` +
            `reset ${host.name} --traits ${wanted}`,
    );
}

async function prepare(
    host: LabHost,
    folders: HostFolders,
    image: HostImage,
    traits: readonly string[],
): Promise<void> {
    const store = host.role === "controlPlane" || host.role === "worker" ? image.containerdStore : undefined;
    if (traits.includes("vm")) {
        await createVmDisks(host, folders, image.lower, store, traits);
    } else {
        await copyContainerdStore(store, folders.data.containerd);
        await writeHostFiles(host, folders, traits);
    }
    await writeFile(folders.prepared, traits.join(","));
}

/** Starts the host's supervisor, which outlives this process. */
async function launch(host: LabHost, folders: HostFolders): Promise<ChildProcess> {
    const layout = machineCgroups();
    const cpu = host.role === "worker" ? (await labProfile()).workerCpu : undefined;
    await createHostCgroups(layout, host, cpu?.weight);
    const settings: BootSettings = {
        cgroupVersion: layout.version,
        cgroups: hostCgroups(layout, host.name),
        kernelWithConfig: existsSync("/proc/config.gz") ? os.release() : undefined,
        accelerator: isVm(host.name) ? machineAccelerator() : undefined,
        timerSlackNs: cpu?.timerSlackNs,
    };
    await writeFile(folders.supervisor, renderSupervisor(host, folders, settings));
    await chmod(folders.supervisor, 0o755);
    const log = await open(folders.consoleLog, "a");
    const child = spawn("/bin/sh", [folders.supervisor], {
        detached: true,
        stdio: ["ignore", log.fd, log.fd],
        cwd: "/",
    });
    child.unref();
    await log.close();
    return child;
}

/** The last lines of a host's console, for errors. */
export async function consoleTail(name: string, lines = 15): Promise<string> {
    const text = await readFile(hostFolders(name).consoleLog, "utf8").catch(() => "(no console log)");
    return text.trimEnd().split("\n").slice(-lines).join("\n");
}
