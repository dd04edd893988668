import assert from "node:assert/strict";
import { EMPTY_CLUSTER, openClusterEtcd } from "../../../../../maintenance/adapters/etcd/emptyCluster";
import { inventoryHost } from "../../../../../maintenance/adapters/ssh/inventoryHost";
import { FakeRemote } from "../../../../fakes/fakeRemote";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";

describe("the check for an empty etcd cluster", () => {
    const inventory = kubeadmInventory();
    const cp1 = inventoryHost(inventory, "cp1");
    const CLIENT_URL = "https://cp1.example.org:2379";
    const json = (value: unknown) => ({ stdout: JSON.stringify(value) });

    /**
     * Checks cp1 as the healthy leader of this many members.
     * @param data the result of its database check
     */
    function leading(count: number, data: object) {
        const remote = new FakeRemote({
            "has-data": data,
            "member list": json({ members: Array.from({ length: count }, (_, index) => ({ ID: index + 1 })) }),
            "endpoint status": json([{ Status: { header: { member_id: 1 }, leader: 1, version: "3.6.10" } }]),
            "endpoint health": json([{ endpoint: CLIENT_URL, health: true }]),
        });
        return openClusterEtcd(remote, inventory);
    }

    it("fails a member that lists only itself, unless it has the cluster's data", async () => {
        for (const data of [{}, { code: 1 }]) {
            assert.deepEqual(await leading(1, data).health(cp1), { healthy: false, reason: EMPTY_CLUSTER });
            await assert.rejects(leading(1, data).status(cp1), /an empty cluster/);
        }
        assert.equal((await leading(1, { stdout: "data exists\n" }).health(cp1)).healthy, true);
    });

    it("passes a member that lists others, even if its database cannot be checked", async () => {
        const etcd = leading(3, { code: 1 });
        assert.deepEqual([(await etcd.health(cp1)).healthy, (await etcd.status(cp1)).leaderId], [true, "1"]);
    });

    it("passes a recovered member whose client URL differs from the cluster file", async () => {
        const health = await leading(1, { stdout: "data exists\n" }).healthAt(cp1, [CLIENT_URL]);
        assert.equal(health.get(CLIENT_URL)?.healthy, true);
    });
});
