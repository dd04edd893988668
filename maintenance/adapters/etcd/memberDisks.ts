import { Duration } from "../../../model/duration";
import { showDiskScript } from "../../../steps/etcd/etcdScripts";
import type { MemberDisk } from "../../ports/etcd";
import { execOk, type Remote, type RemoteHost } from "../ssh/remote";

const TIMEOUT = Duration.seconds(12);
/** With fewer writes, the 99th percentile is meaningless. */
const ENOUGH_WRITES = 1000;

/** The disk space and write latency of a host's etcd member. */
export async function readDisk(remote: Remote, host: RemoteHost): Promise<MemberDisk> {
    const what = "checking etcd's disk";
    return parseDisk(await execOk(remote, host, showDiskScript(host), { timeout: TIMEOUT, what }));
}

/** Parses the output of `showDiskScript`. @throws Error for any other text */
export function parseDisk(text: string): MemberDisk {
    const [diskSpace = "", before = "", after = ""] = text.split(/^look$/m);
    const [, free, total] = /^room\s+(\d+)\s+(\d+)$/m.exec(diskSpace) ?? [];
    if (free === undefined || total === undefined)
        throw new Error(`df reports nothing for etcd's data directory: ${JSON.stringify(text.slice(0, 100))}`);
    const writes = valueOf(after, "count") - valueOf(before, "count");
    return {
        freeBytes: Number(free),
        totalBytes: Number(total),
        usualSeconds: quantileOf(after, 0.99),
        nowSeconds: writes > 0 ? (valueOf(after, "sum") - valueOf(before, "sum")) / writes : undefined,
    };
}

function valueOf(metrics: string, name: "count" | "sum"): number {
    return Number(new RegExp(`_${name} (\\S+)$`, "m").exec(metrics)?.[1]);
}

/** A quantile of the write latency, interpolated within its bucket like Prometheus' `histogram_quantile`. */
function quantileOf(metrics: string, quantile: number): number | undefined {
    const buckets = [...metrics.matchAll(/_bucket\{le="([\d.]+)"\} (\S+)$/gm)].map(([, limit, count]) => ({
        limit: Number(limit),
        count: Number(count),
    }));
    const writes = valueOf(metrics, "count");
    if (!(writes >= ENOUGH_WRITES)) return undefined;
    const wanted = writes * quantile;
    const index = buckets.findIndex(({ count }) => count >= wanted);
    const bucket = buckets[index];
    if (bucket === undefined) return buckets.at(-1)?.limit;
    const below = buckets[index - 1] ?? { limit: 0, count: 0 };
    return below.limit + ((bucket.limit - below.limit) * (wanted - below.count)) / (bucket.count - below.count);
}
