import { copyFile, rm, truncate, writeFile } from "node:fs/promises";
import path from "node:path";
import { run } from "../process";
import type { LabHost } from "../topology";
import { type HostFolders, createHostFolders, foldersIn } from "./folders";
import { writeHostFiles } from "./hostFiles";
import { mountHost, unmountBelow } from "./mounts";

/** Both files are sparse. */
const diskBytes = 16 * 1024 ** 3;
const swapBytes = 256 * 1024 ** 2;

/** Runs in a private mount namespace, so that the cache's containerd store is never left mounted in the lab's state. */
const writeFileSystem = `set -e
[ -z "$3" ] || mount --bind -o ro "$3" "$1/var/lib/containerd"
exec mke2fs -q -t ext4 -E lazy_journal_init=1 -d "$1" "$2"`;

/**
 * Writes a new virtual machine's disks, kernel and initrd. Its root file system is assembled like a container's and then
 * copied, so the machine does not depend on the cache afterwards.
 *
 * @param layers the image's directories, the uppermost first
 * @param containerdStore the contents of its /var/lib/containerd, if any
 */
export async function createVmDisks(
    host: LabHost,
    { directory, vm }: HostFolders,
    layers: readonly string[],
    containerdStore: string | undefined,
    traits: readonly string[],
): Promise<void> {
    const staging = foldersIn(path.join(directory, "staging"));
    await removeStaging(staging);
    try {
        await createHostFolders(staging);
        await mountHost(staging, layers);
        await writeHostFiles(host, staging, traits);
        await copyFile(path.join(staging.root, "vmlinuz"), vm.kernel);
        await copyFile(path.join(staging.root, "initrd.img"), vm.initrd);
        await createSparseFile(vm.disk, diskBytes);
        await run("unshare", [
            "--mount",
            "sh",
            "-c",
            writeFileSystem,
            "sh",
            staging.root,
            vm.disk,
            containerdStore ?? "",
        ]);
        await createSparseFile(vm.swap, swapBytes);
        await run("mkswap", [vm.swap]);
    } finally {
        await removeStaging(staging);
    }
}

async function removeStaging({ directory }: HostFolders): Promise<void> {
    await unmountBelow(directory);
    await rm(directory, { recursive: true, force: true });
}

async function createSparseFile(file: string, bytes: number): Promise<void> {
    await writeFile(file, "", { mode: 0o600 });
    await truncate(file, bytes);
}
