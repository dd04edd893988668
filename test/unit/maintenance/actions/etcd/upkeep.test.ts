import assert from "node:assert/strict";
import { defragJob } from "../../../../../maintenance/actions/etcd/defrag";
import { replaceJob } from "../../../../../maintenance/actions/etcd/members";
import { repairJob } from "../../../../../maintenance/actions/etcd/repair";
import type { SshCluster } from "../../../../../maintenance/engine/session";
import { inventoryWithExternalEtcd, inventoryWithHook } from "../../../../fakes/sampleCluster";
import { EtcdWorld, failing, killAt } from "../../engine/simulation/etcdWorld";
import { shapedWorld } from "../../engine/simulation/shapedWorld";

const defrag = (cluster: SshCluster) => defragJob(cluster, { force: true });
const traffic = (world: EtcdWorld, host: string) =>
    world.changes.filter((change) => /^(setApi|endApi|defragment)/.test(change) && change.endsWith(host));

describe("quorate etcd defrag", () => {
    it("keeps API requests away from the member being defragmented, and defragments the leader last", async () => {
        const world = new EtcdWorld();
        const { out } = await world.run(defrag);
        assert.deepEqual(traffic(world, "cp2"), [
            "setApi cp2",
            "endApiConnections cp2",
            "defragment cp2",
            "setApi cp2",
        ]);
        assert.match(out, /^cp2: from 400.*\ncp3: .*\ncp1: .* freed\n$/);
        world.assertHealthy("own");
    });

    it("returns the API server to rotation and releases the lock when a defragmentation fails", async () => {
        const world = new EtcdWorld();
        assert.equal((await world.run(defrag, failing(/^defragment/))).code, 1);
        assert.deepEqual([[...world.apiDrained], world.locks], [[], []]);
    });

    it("drains an external load balancer through its hook, and no load balancer with external etcd", async () => {
        const hooked = inventoryWithHook(process.execPath);
        for (const [inventory, host, count] of [
            [hooked, "cp2", 4],
            [{ ...hooked, balancerHook: undefined }, "cp2", 1],
            [inventoryWithExternalEtcd(), "e2", 1],
        ] as const) {
            const world = new EtcdWorld(inventory);
            await world.run(defrag);
            assert.equal(traffic(world, host).length, count);
        }
    });

    it("leaves the load balancers alone when no other API server is ready", async () => {
        const world = new EtcdWorld();
        for (const host of ["cp1", "cp3"]) world.host(host).apiRuns = false;
        await world.run(defrag);
        assert.deepEqual(traffic(world, "cp2"), ["defragment cp2"]);
    });

    for (const next of ["again", "abort"] as const)
        it(`reverts only its own drain after it was killed, not the operator's: ${next}`, async () => {
            const world = new EtcdWorld();
            world.apiDrained.add("cp3");
            await killAt(world, defrag, /^defragment cp2/);
            assert.deepEqual([...world.apiDrained], ["cp3", "cp2"]);
            await (next === "again" ? world.run(defrag) : world.continue(next));
            assert.deepEqual([[...world.apiDrained], world.locks], [["cp3"], []]);
        });

    it("stops in the middle of a member once its lock is taken over", async () => {
        const world = new EtcdWorld();
        const before = (change: string) => {
            if (change !== "defragment cp2") return;
            for (const host of world.hosts.values()) host.lock = { ...host.lock!, holder: "bob@laptop pid 1 run x" };
        };
        assert.equal((await world.run(defrag, { before })).code, 75);
        assert.equal(world.changes.at(-1), "defragment cp2");
    });

    it("defragments the only voter too, since a learner could not lead", async () => {
        const world = new EtcdWorld();
        for (const host of ["cp2", "cp3"]) world.serving!.members.get(host)!.learner = true;
        world.serving!.alarms.push({ host: "cp1", alarm: "NOSPACE" });
        await world.run(repairJob);
        assert.equal(world.host("cp1").defragmentations, 1);
    });
});

describe("etcd maintenance on an existing cluster", () => {
    const worldOf = (shape) => new EtcdWorld({ ...shapedWorld(shape).inventory, installer: "kubespray" });

    it("locks and resumes with most members on workers", async () => {
        const world = worldOf("cp1* cp2 w1* w2* w3");
        await killAt(world, defrag, /^defragment w2/);
        assert.equal(world.locks.length, 3);
        assert.equal((await world.continue("resume")).code, 0);
        assert.deepEqual([world.host("cp1").defragmentations, world.locks], [1, []]);
    });

    it("warns in the plan that the API waits for the only member", async () => {
        const { out } = await worldOf("cp1* w1 w2").run(defrag, { options: { dryRun: true } });
        assert.match(out, /API requests wait .* etcd needs every member/);
    });

    it("names the commands for a corrupt member and for a lost quorum", async () => {
        const world = worldOf("cp1* cp2* cp3* w1");
        world.serving!.alarms.push({ host: "cp2", alarm: "CORRUPT" });
        assert.match((await world.run(repairJob)).error, /`quorate etcd replace cp2 --even-healthy`/);
        for (const host of ["cp1", "cp2"]) world.host(host).etcdRuns = false;
        assert.match((await world.run(repairJob)).error, /`quorate recover`/);
    });
});

describe("quorate etcd repair", () => {
    let world: EtcdWorld;
    beforeEach(() => {
        world = new EtcdWorld();
        world.serving!.alarms.push({ host: "cp1", alarm: "NOSPACE" });
    });
    const maintenanceChanges = () => world.changes.filter((change) => /^(defragment|disarm)/.test(change));

    it("continues although etcd still counts what it has compacted", async () => {
        await world.run(repairJob);
        assert.deepEqual(maintenanceChanges(), ["defragment cp2", "defragment cp3", "defragment cp1", "disarm cp2"]);
    });

    it("needs no load balancer hook on this machine", async () => {
        world = new EtcdWorld(inventoryWithHook("/nowhere/none"));
        world.serving!.alarms.push({ host: "cp1", alarm: "NOSPACE" });
        assert.deepEqual([(await world.run(repairJob)).error, world.serving!.alarms], ["", []]);
    });

    it("stops at the first member that stays full, and leaves the alarm", async () => {
        world.usedShare = 0.99;
        const { code, error } = await world.run(repairJob);
        assert.match(error, /would be full again at once/);
        assert.deepEqual([code, maintenanceChanges(), world.locks], [4, ["defragment cp2"], []]);
    });

    it("is advised by a member replacement whose API server could not start", async () => {
        const { error } = await world.run((cluster) => replaceJob(cluster, "cp2", { evenHealthy: true }));
        assert.match(error, /alarm NOSPACE; nothing was changed; run `quorate etcd repair`/);
    });

    it("names quorate recover without quorum, and quorate certs renew after certificates have expired", async () => {
        world.hosts.forEach((host) => (host.hasExpired = true));
        assert.match((await world.run(repairJob)).error, /refused: .*`quorate certs renew`/);
        world.hosts.forEach((host) => (host.hasExpired = false));
        world.lose("cp2", "cp3");
        assert.match((await world.run(repairJob)).error, /refused: .*`quorate recover`/);
    });
});
