import { rm } from "node:fs/promises";
import type { HostImage } from "../image/hostImage";
import { removeHostPort, removeNetwork } from "../network/bridge";
import { kill, machineProcesses } from "../processes";
import { stateDirectory, statePath } from "../settings";
import { labHosts } from "../topology";
import { type BootReport, bootHosts } from "./boot";
import { machineCgroups, removeLabCgroups } from "./cgroups";
import { assertLabState, assertNothingMounted } from "./claim";
import { removeCpuShares } from "./cpuShares";
import { hostFolders } from "./folders";
import { forgetHostKey } from "./keys";
import { unmountBelow, unmountLab } from "./mounts";
import { killAllHosts, powerOff } from "./power";

/**
 * Stops all hosts, and removes their processes, mounts, cgroups, network, files and keys. Works after any crash, and if
 * there is nothing to remove.
 * @throws LabError if the state directory is not a lab's, or something in it cannot be unmounted
 */
export async function removeHosts(): Promise<void> {
    await assertLabState();
    strayProcesses().forEach(kill);
    await killAllHosts();
    await Promise.all(labHosts.map((host) => removeHostPort(host.name)));
    await unmountLab();
    await removeLabCgroups(machineCgroups());
    removeCpuShares(machineCgroups());
    await removeNetwork();
    await assertNothingMounted();
    await rm(stateDirectory(), { recursive: true, force: true });
}

/** How recreated hosts differ from the deleted ones. */
export interface Renewal {
    readonly traits?: readonly string[];
    /** Whether they get new SSH host keys, like a reinstalled machine. */
    readonly newKeys?: boolean;
}

/** Deletes the named hosts with all their data, and starts new ones from the image. */
export async function resetHosts(
    names: readonly string[],
    image: HostImage,
    { traits = [], newKeys = false }: Renewal = {},
): Promise<BootReport> {
    await Promise.all(names.map(discardHost));
    if (newKeys) await Promise.all(names.map(forgetHostKey));
    return bootHosts(names, image, () => traits);
}

/** Kills one host and removes its files. */
export async function discardHost(name: string): Promise<void> {
    await powerOff(name);
    await unmountBelow(hostFolders(name).directory);
    await rm(hostFolders(name).directory, { recursive: true, force: true });
}

/** This lab's supervisors and containers that are outside its cgroups, as after an interrupted start. */
function strayProcesses(): number[] {
    const hosts = statePath("hosts");
    const ours = machineProcesses().filter(({ words }) => belongsToLab(words, hosts));
    return ours.map(({ pid }) => pid);
}

/**
 * Whether a command line belongs to a supervisor, container or virtual machine whose files are below that directory.
 */
export function belongsToLab(words: readonly string[], hosts: string): boolean {
    const [program = "", ...args] = words;
    const runs = (name: string): boolean => program === name || program.endsWith(`/${name}`);
    if (runs("systemd-nspawn")) return args.some((word) => word.startsWith(`--directory=${hosts}/`));
    if (runs("qemu-system-x86_64")) return args.some((word) => word.startsWith(`file=${hosts}/`));
    return runs("sh") && (args[0] ?? "").startsWith(`${hosts}/`) && (args[0] ?? "").endsWith("/supervise.sh");
}
