import assert from "node:assert/strict";
import { SnapshotCaller } from "../../../../../maintenance/adapters/host/snapshotCaller";
import { distributionOf } from "../../../../../maintenance/ports/distributions/distribution";
import { downWorkers, withoutDeclared } from "../../../../../maintenance/rolling/outOfService";
import { OLD_RELEASE } from "../../../../fakes/sampleReleases";
import { simCluster } from "../../cli/simExecution";
import { runToCompletion, eachSeed } from "./drive";
import { assertAllBooted, assertNothingBroken, assertNothingLeft } from "./invariants";
import { electLeader } from "./clusterEvents";
import { random } from "./random";
import { shapedWorld } from "./shapedWorld";
import { simPorts } from "./simPorts";
import { stage } from "./simReleases";
import { planAll } from "./simSession";
import { assertConsistent, upgradeOf } from "./simUpgrade";

const RUNS = Math.ceil(Number(process.env.QUORATE_SIMULATIONS ?? 300) / 3);
const KUBESPRAY = "cp1* cp2* w1* w2 w3";
const ON_WORKERS = "cp1 cp2 w1* w2* w3* w4 w5 w6";

describe("etcd members on workers", () => {
    it("never share a batch", async () => {
        const { steps } = await planAll(shapedWorld(ON_WORKERS), random(1), 3);
        assert.deepEqual(
            steps.map(({ hosts }) => hosts.join()),
            ["w1", "w2,w4,w5", "w3,w6", "cp2", "cp1"],
        );
    });

    it("transfer leadership before the last gate", async () => {
        const world = { ...shapedWorld(KUBESPRAY), leader: "w1" };
        const leaders: string[] = [];
        const onEntry = (entry) => entry.phase === "gate-again" && leaders.push(world.leader);
        const plan = { steps: [{ role: "worker", hosts: ["w1"] }], skipped: [] };
        await runToCompletion(world, random(1), { plan, faultPlans: () => ({ onEntry }) });
        assert.deepEqual(leaders, ["cp1", "cp1"]);
    });

    it("are never skipped as out of service", async () => {
        const world = shapedWorld(KUBESPRAY);
        const ports = simPorts(world, random(1), () => undefined);
        world.hosts.get("w1")!.upAt = Infinity;
        assert.deepEqual(await downWorkers(world.inventory, ports), []);
        assert.throws(() => withoutDeclared(simCluster(world, ports), { outOfService: ["w1"] }), /has an etcd member/);
        await assert.rejects(planAll(world, random(1), 1), /without cp1, 1 of 3 voters are healthy/);
    });

    it("get package updates one at a time", async () => {
        const world = shapedWorld(ON_WORKERS);
        for (const host of Object.values(stage(world, OLD_RELEASE, OLD_RELEASE).hosts))
            Object.assign(host, { updates: ["linux-image"], hasKernelUpdate: true });
        const { run, drive } = await upgradeOf(world, { packages: "all", maxParallelWorkers: 3 });
        await run();
        assertConsistent(world);
        assertAllBooted(world, drive.plan);
    });

    it("leave snapshots to a control plane with a member", async () => {
        const caller = new SnapshotCaller(undefined, shapedWorld("cp1 cp2* w1* w2*"));
        assert.equal(await caller.any(async (host) => host), "cp2");
    });

    it("rule out an automatic restore, as does a control plane without a member", () => {
        const restore = (shape: string) => () => {
            const inventory = { ...shapedWorld(shape).inventory, installer: "kubeadm" };
            distributionOf(inventory).restore.require(inventory);
        };
        assert.throws(restore(KUBESPRAY), /w1 is not on a control plane.*restore by hand/s);
        assert.throws(restore("cp1* cp2"), /cp2 has no etcd member.*restore by hand/s);
    });

    eachSeed("keep quorum through a reboot in batches, however often it is killed @simulation", RUNS, async (seed) => {
        const rng = random(seed);
        const world = shapedWorld([KUBESPRAY, ON_WORKERS, "cp1* cp2 cp3* e1* w1* w2 w3* w4"][seed % 3]!);
        const plan = await planAll(world, rng, rng.between(1, 4));
        const onEntry = () => void (rng.chance(0.02) && electLeader(world, rng));
        const faultPlans = () => ({ killedAt: { entry: rng.between(0, 150), written: rng.chance(0.5) }, onEntry });
        await runToCompletion(world, rng, { plan, faultPlans });
        assertNothingBroken(world);
        assertNothingLeft(world);
        assertAllBooted(world, plan);
    });
});
