import { inventoryMembers } from "../../model/inventory";
import type { MemberDisk } from "../ports/etcd";
import { valueOf } from "./facts/queryResult";
import type { Observation } from "./facts/clusterFacts";
import type { SharedFacts } from "./facts/sharedFacts";
import { problem, warning, type Check, type Finding } from "../base/check";

const MEBI = 2 ** 20;
/** Space for a few WAL files of 64 MiB each, and for the copy that a defragmentation or a new follower needs. */
const MIN_FREE_BYTES = 1024 * MEBI;
/** Below this share, kubelet evicts pods (its default for `imagefs.available`), and no snapshot is taken. */
const FREE_SHARE = 0.15;
/** The 99th percentile of write latency that etcd's FAQ recommends. */
const P99_LIMIT_SECONDS = 0.01;
/**
 * The heartbeat interval. A leader that waits longer for its disk misses heartbeats, and loses its followers (etcd's
 * tuning guide).
 */
const CURRENT_LIMIT_SECONDS = 0.1;

/** The members' disks have free space and are fast enough (TRAPS 9). */
export const etcdDisks: Check<SharedFacts & Observation> = {
    name: "etcd-disks",
    title: "the disks of etcd's members have room and are fast",

    findings: ({ inventory, facts, etcd }) => {
        const disks = inventoryMembers(inventory).flatMap(({ name }) => {
            const disk = valueOf(facts.etcdDisks[name]);
            return disk === undefined ? [] : [{ host: name, disk }];
        });
        const leader = typeof etcd === "string" ? undefined : etcd.leader;
        const leaderDisk = disks.find(({ host }) => host === leader)?.disk;
        const others = disks.filter(
            ({ host, disk }) => host !== leader && leaderDisk && isClearlyFaster(disk, leaderDisk),
        );
        const successor = others.toSorted((a, b) => (a.disk.usualSeconds ?? 0) - (b.disk.usualSeconds ?? 0))[0]?.host;
        return disks.flatMap(({ host, disk }) => [
            ...spaceFindings(host, disk, inventory.etcd.topology === "stacked"),
            ...latencyFindings(host, disk, host === leader ? successor : undefined),
        ]);
    },
};

/** @param hasImages whether the host also stores container images */
function spaceFindings(subject: string, { freeBytes, totalBytes }: MemberDisk, hasImages: boolean): Finding[] {
    const images = hasImages ? "`crictl rmi --prune` removes unused images, and " : "";
    const next = `free up disk space: ${images}restores keep etcd's previous data in /var/lib/etcd/before-*`;
    const shortage = (free: string, least: string) => ({
        subject,
        found: `${free} are free on the disk of its etcd data`,
        expected: `${least} or more`,
    });
    if (freeBytes < MIN_FREE_BYTES) {
        const finding = shortage(`${Math.floor(freeBytes / MEBI)} MiB`, `${MIN_FREE_BYTES / MEBI} MiB`);
        return [problem({ ...finding, next: `${next}; a member whose disk is full stops` })];
    }
    const share = freeBytes / totalBytes;
    if (share >= FREE_SHARE) return [];
    return [warning({ ...shortage(`${Math.floor(share * 100)} %`, `${FREE_SHARE * 100} %`), next })];
}

/** @param successor the host that could lead instead; undefined for a follower, whose disk delays no write */
function latencyFindings(subject: string, disk: MemberDisk, successor: string | undefined): Finding[] {
    const advice = "check what else writes to its disk";
    const next = successor === undefined ? advice : `run \`quorate etcd move-leader ${successor}\`, then ${advice}`;
    const expected = `${P99_LIMIT_SECONDS * 1000} ms at most`;
    if (isSlowNow(disk)) {
        const took = `its disk takes ${milliseconds(disk.nowSeconds)} for a write`;
        return successor === undefined
            ? [warning({ subject, found: `${took} of its etcd member`, expected, next })]
            : [problem({ subject, found: `it leads etcd, and ${took}, which all writes wait for`, expected, next })];
    }
    if ((disk.usualSeconds ?? 0) <= P99_LIMIT_SECONDS) return [];
    const found = `the 99th percentile of its etcd member's write latency is ${milliseconds(disk.usualSeconds)}`;
    return [warning({ subject, found, expected, next })];
}

/**
 * Whether a disk is at least twice as fast as the leader's. Members that share storage differ only by chance, so a
 * leadership transfer would gain nothing.
 */
function isClearlyFaster(disk: MemberDisk, leader: MemberDisk): boolean {
    if (isSlowNow(disk)) return false;
    if (isSlowNow(leader))
        return 2 * Math.max(disk.nowSeconds ?? 0, disk.usualSeconds ?? 0) <= (leader.nowSeconds ?? 0);
    return (disk.usualSeconds ?? Infinity) <= Math.min(P99_LIMIT_SECONDS, (leader.usualSeconds ?? 0) / 2);
}

function isSlowNow({ nowSeconds = 0 }: MemberDisk): boolean {
    return nowSeconds >= CURRENT_LIMIT_SECONDS;
}

function milliseconds(seconds = 0): string {
    return `${Math.round(seconds * 1000)} ms`;
}
