import assert from "node:assert/strict";
import { departureOf } from "../../../../../maintenance/actions/leave/departure";
import type { EvictablePod } from "../../../../../maintenance/ports/pods";
import type { HostScope } from "../../../../../maintenance/phases/hostScope";
import { gatePods } from "../../../../../maintenance/phases/departure/gatePods";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { samplePod } from "../../checks/disruption/sampleDisruptionFacts";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { SETTINGS } from "../../engine/simulation/simSession";
import { ALLOCATABLE, idleWorld } from "../../engine/simulation/world";
import { RebootingHost } from "../rebootingHost";
import { addObjects } from "../../../../fakes/memoryReads";
import { podObject } from "../../../../fakes/podObjects";

const REMAINS = { role: "worker", onHost: true, node: true, nodeReady: true, member: false, balances: false } as const;
const HUGE = { requests: { cpu: ALLOCATABLE.cpu + 1, memory: 0 } };

/** Sets up the removal of w1 with this pod, in an otherwise healthy cluster. */
function leavingWith(change: Partial<EvictablePod> = {}, spec = {}) {
    const world = idleWorld(sampleInventory());
    const ports = simPorts(world, random(1), () => undefined);
    const pod = samplePod("w1", "db-0", { owner: "StatefulSet/db", ...change });
    addObjects(ports.reads, "v1/pods", [podObject(pod, spec)]);
    const { scope: sample } = new RebootingHost("w1");
    const settings = { ...SETTINGS, surge: true };
    const action = departureOf(REMAINS)!;
    const scope: HostScope = { ...sample, settings, inventory: world.inventory, ports, action };
    const startedAt = world.now;
    return {
        world,
        ports,
        scope,
        seconds: () => Math.floor((world.now - startedAt) / 1000),
        run: () => gatePods.run(scope),
    };
}

const PINNED = { nodeSelector: { "kubernetes.io/hostname": "w1" } };

describe("the pod gate of a host removal", () => {
    it("passes if the pods fit on other nodes", async () => {
        const { run, seconds } = leavingWith();
        await run();
        assert.equal(seconds(), 0);
    });

    it("refuses, with advice, for a pod that no other node can take", async () => {
        const { run, seconds } = leavingWith({}, PINNED);
        await assert.rejects(run(), {
            name: "RefusedError",
            message:
                /^removal of w1 refused: pod shop\/db-0 on w1 may run on no other node .*; .*`kubectl drain w1`.*run `pulumi up` again$/,
        });
        assert.ok(seconds() > 50 && seconds() <= 60, `${seconds()} s`);
    });

    it("refuses for a pod with a local claim, until that claim is disposable", async () => {
        const { world, ports, run } = leavingWith({ claims: ["shop/data"] });
        const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: ["w1"] }];
        const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
        const spec = { claimRef: { namespace: "shop", name: "data" }, nodeAffinity };
        addObjects(ports.reads, "v1/persistentvolumes", [{ metadata: { name: "pv" }, spec }]);
        await assert.rejects(run(), /has the volume pv/);
        world.inventory.disposable = ["pvc:shop/data"];
        await run();
    });

    it("refuses while the other nodes lack capacity, and passes when they have it", async () => {
        await assert.rejects(leavingWith(HUGE).run(), /pod shop\/db-0 of w1 fits onto no other node/);
        const { world, ports, run, seconds } = leavingWith({ requests: { cpu: ALLOCATABLE.cpu, memory: 0 } });
        const { list } = ports.nodes;
        const end = world.now + 30_000;
        ports.nodes.list = async (wanted) =>
            (await list(wanted)).map((node) => (world.now < end ? { ...node, cordoned: true } : node));
        await run();
        assert.equal(seconds(), 30);
    });

    it("needs no capacity for pods whose replacements are not awaited, or that return until the node is gone", async () => {
        for (const change of [{ owner: "Job/copy" }, { owner: "" }, { toleratesCordon: true }, { ending: true }])
            await leavingWith({ ...HUGE, ...change }).run();
    });

    it("waits for a Deployment's PDB as long as the drain would", async () => {
        const { world, ports, run, seconds } = leavingWith({ owner: "Deployment/db" });
        const end = world.now + 90_000;
        ports.pods.evict = () =>
            Promise.resolve(
                world.now < end ? { kind: "blocked", budget: "shop/db", reason: "needs 1" } : { kind: "evicted" },
            );
        await run();
        assert.ok(seconds() >= 90 && seconds() < 100, `${seconds()} s`);
        const held = leavingWith({ owner: "Deployment/db" });
        held.ports.pods.evict = () => Promise.resolve({ kind: "blocked", budget: "shop/db", reason: "needs 1" });
        await assert.rejects(held.run(), /PodDisruptionBudget shop\/db blocks pod shop\/db-0 on w1/);
    });

    it("queries no other host, because they may be down", async () => {
        const { world, run, seconds } = leavingWith();
        for (const name of ["w3", "cp3", "lb1"]) world.hosts.get(name)!.upAt = Infinity;
        await run();
        assert.equal(seconds(), 0);
    });

    it("allows the removal of the only worker if control planes can run its pods", async () => {
        const { world, run, seconds } = leavingWith(
            {},
            { tolerations: [{ key: "node-role.kubernetes.io/control-plane", operator: "Exists" }] },
        );
        for (const name of ["w2", "w3"]) world.hosts.get(name)!.hasNode = false;
        await run();
        assert.equal(seconds(), 0);
    });

    it("leaves pods to the drain if an earlier attempt was killed", async () => {
        const { world, scope, run } = leavingWith({}, PINNED);
        world.hosts.get("w1")!.cordonedBy = scope.runId;
        await run();
    });
});
