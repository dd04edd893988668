import { inventoryMembers } from "../../model/inventory";
import type { MemberDisk } from "../cluster/etcd";
import { valueOf } from "../facts/answer";
import type { Observation } from "../facts/clusterFacts";
import type { SharedFacts } from "../facts/sharedFacts";
import { problem, warning, type Check, type Finding } from "./check";

const MEBI = 2 ** 20;
/** Room for some files of the log, 64 MiB each, and for the copy that a defragmentation or a new follower needs. */
const LEAST_FREE_BYTES = 1024 * MEBI;
/** From there on kubelet evicts pods (its default of `imagefs.available`), and no snapshot is taken. */
const FREE_SHARE = 0.15;
/** What etcd's FAQ wants of 99 of 100 writes. */
const USUAL_SECONDS = 0.01;
/** The members' heartbeat: a leader that waits longer for its disk sends it late, and loses followers (etcd's tuning guide). */
const NOW_SECONDS = 0.1;

/** Disks of the members have room and are fast enough (F15, F18, TRAPS 9). */
export const etcdDisks: Check<SharedFacts & Observation> = {
    name: "etcd-disks",
    title: "the disks of etcd's members have room and are fast",

    findings: ({ inventory, facts, etcd }) => {
        const disks = inventoryMembers(inventory).flatMap(({ name }) => {
            const disk = valueOf(facts.etcdDisks[name]);
            return disk === undefined ? [] : [{ host: name, disk }];
        });
        const leader = typeof etcd === "string" ? undefined : etcd.leader;
        const leading = disks.find(({ host }) => host === leader)?.disk;
        const others = disks.filter(({ host, disk }) => host !== leader && leading && isClearlyFaster(disk, leading));
        const successor = others.toSorted((a, b) => (a.disk.usualSeconds ?? 0) - (b.disk.usualSeconds ?? 0))[0]?.host;
        return disks.flatMap(({ host, disk }) => [
            ...room(host, disk, inventory.etcd.topology === "stacked"),
            ...speed(host, disk, host === leader ? successor : undefined),
        ]);
    },
};

/** @param hasImages whether containers run beside the member */
function room(subject: string, { freeBytes, totalBytes }: MemberDisk, hasImages: boolean): Finding[] {
    const images = hasImages ? "`crictl rmi --prune` removes unused images, and " : "";
    const next = `free up disk space: ${images}restores keep etcd's previous data in /var/lib/etcd/before-*`;
    const where = "are free on the disk of its etcd data";
    if (freeBytes < LEAST_FREE_BYTES)
        return [
            problem({
                subject,
                found: `${Math.floor(freeBytes / MEBI)} MiB ${where}`,
                expected: `${LEAST_FREE_BYTES / MEBI} MiB or more`,
                next: `${next}; a member whose disk is full stops`,
            }),
        ];
    const share = freeBytes / totalBytes;
    if (share >= FREE_SHARE) return [];
    return [
        warning({
            subject,
            found: `${Math.floor(share * 100)} % ${where}`,
            expected: `${FREE_SHARE * 100} % or more`,
            next,
        }),
    ];
}

/** @param successor who could lead instead; undefined for a follower, whose disk holds up nobody */
function speed(subject: string, disk: MemberDisk, successor: string | undefined): Finding[] {
    const look = "check what else writes to its disk";
    const next = successor === undefined ? look : `run \`quorate etcd move-leader ${successor}\`, then ${look}`;
    const expected = `${USUAL_SECONDS * 1000} ms at most`;
    if (isSlowNow(disk)) {
        const took = `its disk takes ${milliseconds(disk.nowSeconds)} for a write`;
        return successor === undefined
            ? [warning({ subject, found: `${took} of its etcd member`, expected, next })]
            : [problem({ subject, found: `it leads etcd, and ${took}, which all writes wait for`, expected, next })];
    }
    if ((disk.usualSeconds ?? 0) <= USUAL_SECONDS) return [];
    const found = `the 99th percentile of its etcd member's write latency is ${milliseconds(disk.usualSeconds)}`;
    return [warning({ subject, found, expected, next })];
}

/** At least twice as fast. Members that share their storage differ only by chance, and a leadership transfer gains nothing. */
function isClearlyFaster(disk: MemberDisk, leader: MemberDisk): boolean {
    if (isSlowNow(disk)) return false;
    if (isSlowNow(leader))
        return 2 * Math.max(disk.nowSeconds ?? 0, disk.usualSeconds ?? 0) <= (leader.nowSeconds ?? 0);
    return (disk.usualSeconds ?? Infinity) <= Math.min(USUAL_SECONDS, (leader.usualSeconds ?? 0) / 2);
}

function isSlowNow({ nowSeconds = 0 }: MemberDisk): boolean {
    return nowSeconds >= NOW_SECONDS;
}

function milliseconds(seconds = 0): string {
    return `${Math.round(seconds * 1000)} ms`;
}
