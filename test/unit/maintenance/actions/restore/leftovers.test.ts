import assert from "node:assert/strict";
import { restoreJob } from "../../../../../maintenance/actions/restore/restore";
import type { SshCluster } from "../../../../../maintenance/engine/session";
import { inventoryWithExternalEtcd } from "../../../../fakes/sampleCluster";
import { EtcdWorld, failing, killAt, SNAPSHOT } from "../../engine/simulation/etcdWorld";

const restore = (cluster: SshCluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" });

describe("the rollback of a restore", () => {
    it("does not start a member that had no data, and names the command that replaces it", async () => {
        const world = new EtcdWorld();
        Object.assign(world.host("cp3"), { data: undefined, etcdRuns: false });
        await killAt(world, restore, /^startEtcd/);
        const { error, err } = await world.continue("abort");
        assert.deepEqual([error, world.locks, world.serving?.name], ["", [], "own"]);
        assert.match(err, /warning: cp3 has no etcd data.*`quorate etcd replace cp3`/);
        assert.ok(!world.changes.includes("start cp3"));
    });
});

describe("the decrypted database of a restore with external etcd", () => {
    let world: EtcdWorld;
    beforeEach(() => (world = new EtcdWorld(inventoryWithExternalEtcd())));

    it("is deleted from the control plane before anything stops", async () => {
        await killAt(world, restore, /^stop /);
        assert.deepEqual([world.host("cp1").hasDatabase, world.locks.length > 0], [false, true]);
    });

    it("is deleted by a resumed restore whose members all have their data", async () => {
        await killAt(world, restore, /^(deleteDatabase|keepNodes)/);
        await world.continue("resume", failing(/^settle/));
        assert.deepEqual([world.host("cp1").hasDatabase, world.locks.length > 0], [false, true]);
    });

    it("is deleted when staging fails", async () => {
        await world.run(restore, failing(/^(makeData e3|release)/));
        assert.deepEqual([world.host("cp1").hasDatabase, world.locks.length > 0], [false, true]);
    });
});
