import { mkdir } from "node:fs/promises";
import path from "node:path";
import { statePath } from "../settings";

/** The local paths of one host's files. */
export interface HostFolders {
    readonly directory: string;
    /** The host's file system: an overlay of `upper` over the image. */
    readonly root: string;
    readonly upper: string;
    readonly work: string;
    /**
     * The real directories behind the host's /var/lib/containerd, kubelet and etcd, because overlays cannot be nested.
     */
    readonly data: Readonly<Record<DataFolder, string>>;
    /** Mounted on `data.etcd` of a host with the trait `etcd-disk`. */
    readonly etcdDisk: string;
    /** The files of a virtual machine, which uses neither the overlay nor `data`. */
    readonly vm: Readonly<Record<"disk" | "swap" | "kernel" | "initrd", string>>;
    readonly consoleLog: string;
    readonly supervisor: string;
    readonly supervisorPid: string;
    /** The overlay's lower directories at its first mount, separated by colons. */
    readonly lower: string;
    /** Created once the host's own files are written. Lists its traits. */
    readonly prepared: string;
}

type DataFolder = "containerd" | "kubelet" | "etcd";

/** The paths of one host. Creates nothing. */
export function hostFolders(name: string): HostFolders {
    return foldersIn(statePath("hosts", name));
}

/** A host's directory layout, below any directory. */
export function foldersIn(directory: string): HostFolders {
    const inside = (entry: string): string => path.join(directory, entry);
    return {
        directory,
        root: inside("root"),
        upper: inside("upper"),
        work: inside("work"),
        data: { containerd: inside("containerd"), kubelet: inside("kubelet"), etcd: inside("etcd") },
        etcdDisk: inside("etcd.img"),
        vm: { disk: inside("disk.img"), swap: inside("swap.img"), kernel: inside("vmlinuz"), initrd: inside("initrd") },
        consoleLog: inside("console.log"),
        supervisor: inside("supervise.sh"),
        supervisorPid: inside("supervisor.pid"),
        lower: inside("lower"),
        prepared: inside("prepared"),
    };
}

/** Creates one host's directories, except `containerd`, which is copied later. */
export async function createHostFolders(folders: HostFolders): Promise<void> {
    const { root, upper, work, data } = folders;
    for (const folder of [root, upper, work, data.kubelet, data.etcd]) await mkdir(folder, { recursive: true });
}
