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
    it("take the snapshot on the next host if the first cannot, with a warning", async () => {
        const warnings = [];
        const create = (stderr, host?, stores = []) => {
            const exec = async ({ name }) => ({ code: name === "cp1" ? 1 : 0, stdout: name, stderr });
            const inventory = { ...sampleInventory(), snapshotPolicy: { stores } };
            const snapshots = openSnapshots({ exec }, { inventory, clock: fakeClock(), timeout: Duration.seconds(1) });
            return snapshots.create(
                host,
                () => undefined,
                undefined,
                (line) => warnings.push(line),
            );
        };
        const stopped = "its etcd member does not respond: connection refused";
        const full = "/var/backups/quorate has 3 MiB free; a snapshot needs 12 MiB there";
        const unwritten = "disk did not accept the snapshot: No space left on device";
        for (const reason of [stopped, full, unwritten]) {
            assert.equal(await create(reason), "cp2");
            assert.match(warnings.pop(), new RegExp(`^cp1: .*${reason}; cp2 takes the snapshot instead$`));
        }
        assert.equal(await create(full, undefined, [{ name: "s3" }]), "cp2");
        await assert.rejects(create(stopped, "cp1"), /does not respond/);
        await assert.rejects(create("s3 did not accept the snapshot: 403", undefined, [{ name: "s3" }]), /403/);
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
