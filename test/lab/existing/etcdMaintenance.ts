import assert from "node:assert/strict";
import { onEach } from "./hosts";
import type { Operator } from "./operator";
import { nothingLeft } from "./runs";

/** Needs a healthy cluster of any shape. Leaves it healthy, possibly with another etcd leader. */
export function etcdMaintenanceCase(current: () => Operator): void {
    it("etcd: is checked, compacted and defragmented, and its leadership moves", async () => {
        const operator = current();
        const etcd = async (...words: string[]) => (await operator.succeeds("etcd", ...words)).stdout;
        const members = async () => JSON.parse(await etcd("members", "-o", "json")).members;
        const all = await members();

        // A member on a worker, if there is one, comes last.
        const follower = all.findLast(({ role }) => role === "follower")?.host;
        if (follower !== undefined) {
            await etcd("move-leader", follower);
            assert.equal((await members()).find(({ role }) => role === "leader").host, follower);
        }
        assert.match(await etcd("compact", "--keep", "10s"), /is compacted/);
        assert.equal((await etcd("defrag", "--force")).match(/ freed$/gm)?.length, all.length);
        assert.match(await etcd("check"), new RegExp(`^${all.length} of ${all.length} members have the same data`));
        assert.match(await etcd("repair"), /etcd has no alarm/);

        await onEach(operator.lab, operator.hosts, "test ! -e /var/lib/quorate/restore");
        await nothingLeft(operator);
    });
}
