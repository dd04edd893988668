import { readFileSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { hostProcesses, machineCgroups } from "../../lab/hosts/cgroups";
import type { ClusterLab } from "./clusterLab";

/** The setting that limits a cgroup's disk writes, by cgroup version. */
const LIMITS = {
    1: {
        below: "/sys/fs/cgroup/blkio",
        group: /^\d+:blkio:(.*)$/m,
        file: "blkio.throttle.write_iops_device",
        words: (limit?: number) => String(limit ?? 0),
    },
    2: {
        below: "/sys/fs/cgroup",
        group: /^0::(.*)$/m,
        file: "io.max",
        words: (limit?: number) => `wiops=${limit ?? "max"}`,
    },
} as const;

/**
 * Limits the disk writes a second of a host's etcd member. One fsync takes several writes.
 * @returns a function that removes the limit
 */
export function slowDisk(lab: ClusterLab, host: string, writesPerSecond: number): () => void {
    const layout = machineCgroups();
    const { below, group, file, words } = LIMITS[layout.version];
    const etcd = hostProcesses(layout, host, lab.state).find(
        (pid) => readFileSync(`/proc/${pid}/comm`, "utf8").trim() === "etcd",
    );
    const [, place] = group.exec(readFileSync(`/proc/${etcd}/cgroup`, "utf8")) ?? [];
    if (place === undefined) throw new Error(`the etcd member of ${host} is in no control group for disks`);
    const { dev } = statSync(lab.state);
    const device = `${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`;
    const write = (limit?: number) => writeFileSync(path.join(below, place, file), `${device} ${words(limit)}\n`);
    write(writesPerSecond);
    return () => write();
}
