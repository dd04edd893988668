import assert from "node:assert/strict";
import { parseDisk } from "../../../../../maintenance/adapters/etcd/memberDisks";
import { showDiskScript } from "../../../../../steps/etcd/etcdScripts";
import { BashHost } from "../../../steps/bashHost";

const metrics = (buckets: readonly number[], sum: number) =>
    [
        ...[0.008, 0.016, 0.032].map(
            (limit, index) => `etcd_disk_wal_fsync_duration_seconds_bucket{le="${limit}"} ${buckets[index] ?? 0}`,
        ),
        `etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} ${buckets.at(-1) ?? 0}`,
        `etcd_disk_wal_fsync_duration_seconds_sum ${sum}`,
        `etcd_disk_wal_fsync_duration_seconds_count ${buckets.at(-1) ?? 0}`,
    ].join("\n");
const scriptOutput = (...readings: readonly string[]) => ["room  1000 4000", ...readings].join("\nlook\n");

describe("the disk of an etcd member", () => {
    it("has its free space, its usual write latency and its current one", () => {
        const disk = parseDisk(scriptOutput(metrics([980, 998, 998], 4), metrics([980, 1000, 1000], 5)));
        assert.deepEqual(disk, { freeBytes: 1000, totalBytes: 4000, usualSeconds: 0.012, nowSeconds: 0.5 });
    });

    it("has no known latency without writes, after few writes, or while the member is down", () => {
        const idle = metrics([1000, 1000, 1000], 2);
        assert.equal(parseDisk(scriptOutput(idle, idle)).nowSeconds, undefined);
        assert.equal(parseDisk(scriptOutput(idle, idle)).usualSeconds, 0.00792);
        const young = metrics([100, 900, 999], 2);
        assert.equal(parseDisk(scriptOutput(young, young)).usualSeconds, undefined);
        const down = parseDisk(scriptOutput("", ""));
        assert.deepEqual([down.usualSeconds, down.nowSeconds], [undefined, undefined]);
    });

    it("is named if df fails", () => {
        assert.throws(() => parseDisk("room \nlook\nlook\n"), /df reports nothing for etcd's data/);
    });

    for (const [disk, each, reads, nowSeconds] of [
        ["fast", "n / 1000", 2, 0.001],
        ["slow", "n / 2", 6, 0.5],
        ["idle", "n = 0", 16, undefined],
    ] as const)
        it(`is read ${reads} times when it is ${disk}`, () => {
            const host = new BashHost();
            try {
                host.write("/var/lib/etcd/db", "");
                host.fake("sleep");
                const lines = `"etcd_disk_wal_fsync_duration_seconds_sum %s\\netcd_disk_wal_fsync_duration_seconds_count %s\\n"`;
                host.fake(
                    "curl",
                    `awk '/^curl/ { n++ } END { sum = ${each}; printf ${lines}, sum, n }' ${host.at("/calls")}`,
                );
                assert.equal(parseDisk(host.run(showDiskScript({ name: "cp1" })).stdout).nowSeconds, nowSeconds);
                assert.equal(host.calls().filter((call) => call.startsWith("curl")).length, reads);
            } finally {
                host.remove();
            }
        });
});
