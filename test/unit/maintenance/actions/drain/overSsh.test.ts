import assert from "node:assert/strict";
import { defragJob, moveLeaderJob } from "../../../../../maintenance/actions/actions";
import { openSnapshots } from "../../../../../maintenance/adapters/host/snapshotProgram";
import { listSnapshots } from "../../../../../maintenance/cli/commands/snapshot/runSnapshotList";
import { pruneSnapshots } from "../../../../../maintenance/cli/commands/snapshot/runSnapshotPrune";
import { Duration } from "../../../../../model/duration";
import { fakeClock } from "../../../../fakes/fakeClock";
import { fakeIo } from "../../../../fakes/fakeIo";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { EtcdWorld } from "../../engine/simulation/etcdWorld";

const drains = async () => ({ cp2: { by: "ann", since: "noon", reason: "disk" } });
const withDrain = (cluster) => ({ ...cluster, recovery: { ...cluster.recovery, drains } });

describe("commands over SSH, while a control plane is drained", () => {
    it("take the snapshot on the next host only if the member is stopped", async () => {
        const create = (stderr, host?) => {
            const exec = async ({ name }) => ({ code: name === "cp1" ? 1 : 0, stdout: name, stderr });
            const options = { inventory: sampleInventory(), clock: fakeClock(), timeout: Duration.seconds(1) };
            return openSnapshots({ exec }, options).create(host, () => undefined);
        };
        const stopped = "its etcd member does not respond: connection refused";
        assert.equal(await create(stopped), "cp2");
        await assert.rejects(create(stopped, "cp1"), /does not respond/);
        await assert.rejects(create("the store is full"), /is full/);
    });

    it("prune without it, but not without another host or a store", async () => {
        for (const [name, host, code] of [
            ["cp2", "cp2", 0],
            ["cp3", "cp3", 4],
            ["s3", "cp2", 4],
        ]) {
            const snapshots = { contents: async () => [{ place: { name, host }, snapshots: [], why: "timed out" }] };
            const { io, printed } = fakeIo();
            assert.equal(await pruneSnapshots({ snapshots, drains }, {}, io), code);
            assert.match(printed().err, /not pruned/);
        }
    });

    it("list the snapshots without it, but not without another host", async () => {
        for (const [name, code] of Object.entries({ cp2: 0, cp3: 4 })) {
            const snapshots = { contents: async () => [{ place: { name }, snapshots: [], why: "timed out" }] };
            const { io, printed } = fakeIo();
            assert.equal(await listSnapshots({ inventory: sampleInventory(), snapshots, drains }, {}, io), code);
            assert.match(printed().out, /NOT READ cp.: timed out/);
        }
    });

    it("do not make it the etcd leader", async () => {
        const world = new EtcdWorld();
        assert.equal((await world.run((cluster) => moveLeaderJob(withDrain(cluster), "cp2"))).code, 4);
        await world.run((cluster) => moveLeaderJob(withDrain(cluster), undefined));
        assert.equal(world.leader, "cp3");
    });

    it("do not defragment", async () => {
        const world = new EtcdWorld();
        const { code } = await world.run((cluster) => defragJob(withDrain(cluster), { force: true }));
        assert.deepEqual([code, world.changes], [4, []]);
    });
});
