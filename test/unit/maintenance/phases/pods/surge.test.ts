import assert from "node:assert/strict";
import { LockLostError } from "../../../../../maintenance/base/errors";
import { newBatchScope } from "../../../../../maintenance/phases/hostScope";
import { evictRest } from "../../../../../maintenance/phases/pods/drainPhases";
import { surge } from "../../../../../maintenance/phases/pods/surge";
import { addObjects, changeObjects, patchPods } from "../../../../fakes/memoryReads";
import { unschedulableStatus } from "../../../../fakes/podObjects";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { eventPause } from "../../engine/simulation/eventClock";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { RUN_ID, SETTINGS } from "../../engine/simulation/simSession";
import { idleWorld } from "../../engine/simulation/world";
import { healthyPods } from "../../engine/simulation/worldRules";
import { RebootingHost } from "../rebootingHost";

/** A Deployment with a pod on each of these nodes. w1 is cordoned. Records the number of ready pods and of all pods. */
function setUp(placed = ["w1"], { batch = ["w1"], startup = 3000 } = {}) {
    const world = idleWorld(sampleInventory());
    world.pause = eventPause(world);
    world.hosts.get("w1").cordonedBy = RUN_ID;
    for (const [index, node] of placed.entries())
        world.pods.set(`web-${index}`, { uid: `web-${index}`, owner: "web", storage: false, node, readyAt: 0 });
    const ports = simPorts(world, random(1), () => undefined);
    const { scope: sample, notes, warnings } = new RebootingHost("w1");
    const [ready, all, start] = [[], [], world.now];
    const [{ pause }, { release }] = [ports.clock, ports.pods];
    ports.clock.pause = (milliseconds) => {
        ready.push(healthyPods(world, "web"));
        all.push(world.pods.size);
        return pause(milliseconds);
    };
    ports.pods.release = async (pod, options) => {
        await release(pod, options);
        world.pods.get(pod.uid.split("~")[0]).readyAt = world.now + startup;
    };
    const settings = { ...SETTINGS, surge: true };
    const scope = { ...sample, ...newBatchScope(), batch, inventory: world.inventory, settings, ports };
    const nodes = () => [...world.pods.values()].map(({ node, isReleased }) => (isReleased ? "released" : node));
    const seen = () => ({ least: Math.min(...ready), most: Math.max(...all), seconds: (world.now - start) / 1000 });
    return { world, ports, notes, warnings, scope, nodes, seen };
}

const isNew = ({ metadata }) => metadata.uid.includes("~");
const changeDeployment = (ports, change) =>
    changeObjects(ports.reads, "apps/v1/deployments", (all) => all.flatMap(change));
const withSpec = (ports, spec) => changeDeployment(ports, (each) => ({ ...each, spec: { ...each.spec, ...spec() } }));

describe("the replicas of a Deployment on a drained node", () => {
    const TWELVE = ["w1", "w3"].flatMap((node) => Array(6).fill(node));

    it("leave in waves of maxSurge, with none missing, although their PDB allows only one", async () => {
        const { world, scope, nodes, seen } = setUp(TWELVE, { startup: 15_000 });
        world.budgets.push({ owner: "web", minAvailable: 11 });
        await surge.run(scope);
        const { least, most, seconds } = seen();
        assert.deepEqual([nodes().includes("w1"), nodes().length, least, most], [false, 12, 12, 15]);
        assert.ok(seconds < 45, `${seconds} s`);
        assert.deepEqual(world.violations, []);
    });

    it("share maxSurge with the other hosts of a batch", async () => {
        const batch = ["w1", "w3"];
        const { world, scope, nodes, seen } = setUp(TWELVE, { batch });
        world.hosts.get("w3").cordonedBy = RUN_ID;
        const shared = newBatchScope();
        const scopeOf = (name) => {
            const { host, notes } = new RebootingHost(name).scope;
            return { ...scope, ...shared, host, notes };
        };
        await Promise.all(batch.map((name) => surge.run(scopeOf(name))));
        assert.deepEqual([nodes(), seen().least, seen().most], [Array(12).fill("w2"), 12, 15]);
    });

    it("wait past the drain timeout for room that a spare pod takes up", async () => {
        const { ports, scope, nodes } = setUp(["w1", "w1"]);
        const { pause } = ports.kubelets;
        ports.kubelets.pause = (...args) => ports.clock.pause(600_000).then(() => pause(...args));
        await surge.run(scope);
        assert.deepEqual(nodes(), ["w2", "w2"]);
    });

    it("stop at once, and with its error, if an eviction fails", async () => {
        const { world, ports, scope, seen } = setUp(["w1", "w1"]);
        const { evict } = ports.pods;
        ports.pods.evict = async (...args) =>
            world.surges.length > 0 ? { kind: "forbidden", reason: "RBAC" } : evict(...args);
        await assert.rejects(surge.run(scope), /RBAC/);
        assert.ok(seen().seconds < 10, `${seen().seconds} s`);
    });

    it("are left to the drain if their PDB allows no eviction", async () => {
        const { world, scope } = setUp(["w1", "w2"]);
        world.budgets.push({ owner: "web", minAvailable: 2 });
        await surge.run(scope);
        assert.deepEqual(world.surges, []);
    });

    it("keep their last pod until it is replaced, if an autoscaler removes the other", async () => {
        const { world, ports, scope, nodes, seen } = setUp(["w1", "w3"], { startup: 20_000 });
        void ports.clock.pause(5000).then(() => world.pods.delete("web-1"));
        await surge.run(scope);
        assert.deepEqual([nodes(), seen().least], [["w2"], 1]);
    });

    it("wait for the pods that an autoscaler adds meanwhile", async () => {
        const { world, ports, scope } = setUp(["w1", "w3"]);
        withSpec(ports, () => ({ replicas: world.surges.length > 0 ? 3 : 2 }));
        await assert.rejects(surge.run(scope), /has no ready replacement for web-0/);
    });
});

describe("the only pod of a Deployment", () => {
    it("is not surged with --no-surge", () => {
        const { scope } = setUp();
        assert.equal(surge.shouldRun?.(scope), true);
        assert.equal(surge.shouldRun?.({ ...scope, settings: SETTINGS }), false);
    });

    it("keeps running until the new one serves elsewhere, although its PDB allows no eviction", async () => {
        const { world, scope, nodes, seen } = setUp();
        world.budgets.push({ owner: "web", minAvailable: 1 });
        await surge.run(scope);
        assert.deepEqual([nodes(), seen().least, world.violations], [["w2"], 1, []]);
    });

    it("is in the journal before it is released", async () => {
        const { ports, scope, notes } = setUp();
        ports.pods.release = () => Promise.reject(new LockLostError("killed"));
        await assert.rejects(surge.run(scope), /killed/);
        assert.match(notes.get("surged"), /"uid":"web-0"/);
    });

    it("is replaced although an eviction fails at first", async () => {
        const { ports, scope, nodes } = setUp();
        const { evict } = ports.pods;
        ports.pods.evict = async () => ((ports.pods.evict = evict), { kind: "blocked", budget: "", reason: "500" });
        await surge.run(scope);
        assert.deepEqual(nodes(), ["w2"]);
    });

    function addPod(world, owner, node) {
        world.pods.set(`${owner}-${node}`, { uid: `${owner}-${node}`, owner, storage: false, node, readyAt: 0 });
    }

    it("does not count the pods of another Deployment with the same selector", async () => {
        const { world, ports, scope } = setUp();
        addPod(world, "canary", "w1");
        withSpec(ports, () => ({ selector: {} }));
        await surge.run(scope);
        assert.deepEqual([world.surges.length, world.violations], [2, []]);
    });

    it("does not share a tight quota with a Deployment that has other replicas", async () => {
        const { world, ports, scope } = setUp();
        for (const node of ["w1", "w2"]) addPod(world, "api", node);
        const status = { hard: { pods: "4" }, used: { pods: "3" } };
        addObjects(ports.reads, "v1/resourcequotas", [{ metadata: { namespace: "default" }, status }]);
        await surge.run(scope);
        assert.deepEqual(
            world.surges.map(({ owner }) => owner),
            ["web"],
        );
    });

    it("is kept, also by the rollback, if it has got local data while the new one was starting", async () => {
        const { world, ports, scope, nodes } = setUp();
        const volume = (world.pods.get("web-0").volume = { kind: "emptyDir", path: "/data", files: 0 });
        void ports.clock.pause(1000).then(() => Object.assign(volume, { files: 1 }));
        await assert.rejects(surge.run(scope), /would lose its data in emptyDir files/);
        await surge.undo(scope);
        assert.deepEqual([nodes(), world.violations], [["w1"], []]);
    });

    /** For how many seconds kubelet stays paused after the eviction. */
    async function delayOf(work, { world, ports }) {
        const { pause } = ports.clock;
        let delay = 0;
        ports.clock.pause = (milliseconds) => {
            if (world.pods.size === 1 && world.now < (world.hosts.get("w1").pausedUntil ?? 0)) delay += milliseconds;
            return pause(milliseconds);
        };
        await work();
        return Math.round(delay / 1000);
    }

    it("gets SIGTERM 5 s after its eviction, also if its replacement is not an endpoint yet", async () => {
        const context = setUp(["w1"], { startup: 30_000 });
        changeObjects(context.ports.reads, "discovery.k8s.io/v1/endpointslices", (slices) =>
            slices.map((slice) => ({ ...slice, endpoints: slice.endpoints.filter((each) => each.nodeName === "w1") })),
        );
        assert.equal(await delayOf(() => surge.run(context.scope), context), 5);
    });

    it("needs no pause if it has a preStop hook", async () => {
        const context = setUp();
        const containers = [{ name: "app", lifecycle: { preStop: { sleep: { seconds: 5 } } } }];
        patchPods(context.ports.reads, () => ({ spec: { containers } }));
        assert.equal(await delayOf(() => surge.run(context.scope), context), 0);
    });

    async function killedAfterRelease() {
        const context = setUp();
        const { pods } = context.ports;
        const { release } = pods;
        pods.release = (...order) => release(...order).then(() => Promise.reject(new LockLostError("killed")));
        await assert.rejects(surge.run(context.scope), /killed/);
        pods.release = release;
        return context;
    }

    for (const step of ["run", "undo"])
        it(`is evicted with its delay by a later ${step}, once the new one is ready`, async () => {
            const context = await killedAfterRelease();
            const { world, scope, nodes } = context;
            world.now += 60_000;
            assert.equal(await delayOf(() => surge[step](scope), context), 5);
            assert.deepEqual([nodes(), world.surges.length], [["w2"], 1]);
        });

    it("is taken back by a rollback without a journal, while the new one is not ready", async () => {
        const { scope, notes, nodes } = await killedAfterRelease();
        notes.clear();
        await surge.undo(scope);
        assert.deepEqual(nodes(), ["w1"]);
    });

    /** The new pod does not become ready. */
    function setUpStuck(container = {}) {
        const context = setUp(["w1"], { startup: Infinity });
        const statusOf = (more) => [{ restartCount: 0, imageID: "web@sha256:1", state: { running: {} }, ...more }];
        patchPods(context.ports.reads, (pod) => ({ status: { containerStatuses: statusOf(isNew(pod) && container) } }));
        context.scope.settings.deadlines = { ...SETTINGS.deadlines, drain: SETTINGS.deadlines.drain.times(10) };
        return context;
    }
    const holdLease = ({ reads }) =>
        addObjects(reads, "coordination.k8s.io/v1/leases", [{ metadata: {}, spec: { holderIdentity: "web-0_1f" } }]);

    for (const [cause, container, isLeader] of [
        ["stays unready", {}, false],
        ["has crashed", { restartCount: 2 }, true],
        ["cannot pull its image", { state: { waiting: { reason: "ImagePullBackOff" } } }, true],
        ["has not passed its startup probe", { started: false }, true],
        ["is not ready on another image", { imageID: "web@sha256:2" }, true],
    ])
        it(`keeps running, and blocks the host, if the new one ${cause}`, async () => {
            const { ports, scope, nodes, seen } = setUpStuck(container);
            if (isLeader) holdLease(ports);
            await assert.rejects(surge.run(scope), { name: "BlockedError", message: /the old pod keeps running/ });
            await surge.undo(scope);
            assert.deepEqual([nodes(), seen().least], [["w1"], 1]);
        });

    async function assertLeftToDrain({ scope, warnings, nodes, seen }, why, seconds) {
        await surge.run(scope);
        assert.match(warnings.join(), why);
        assert.deepEqual(nodes(), ["w1"]);
        assert.ok(seen().seconds < seconds, `${seen().seconds} s`);
    }

    it("is left to the drain with --policy force, even if the new one has crashed", async () => {
        const context = setUpStuck({ restartCount: 2 });
        context.scope.settings.policy = "force";
        await assertLeftToDrain(context, /has no ready replacement/, Infinity);
    });

    it("is evicted within a minute if the new one cannot be ready while the old one holds a Lease", async () => {
        const context = setUpStuck();
        holdLease(context.ports);
        await assertLeftToDrain(context, /while the old one holds a Lease, so its pods are evicted instead/, 35);
        await evictRest.run(context.scope);
        assert.deepEqual(context.nodes(), ["w2"]);
    });

    it("is left to the drain within seconds if no node takes a second pod", async () => {
        const context = setUpStuck();
        patchPods(context.ports.reads, (pod) => isNew(pod) && { status: unschedulableStatus("2 Insufficient cpu") });
        await assertLeftToDrain(context, /finds no node for a further pod \(.*2 Insufficient cpu\)/, 15);
    });

    it("is left to the drain within seconds if a quota rejects the second pod", async () => {
        const context = setUpStuck();
        const conditions = [{ type: "ReplicaFailure", status: "True", message: "exceeded quota: small" }];
        changeDeployment(context.ports, (each) => ({ ...each, status: { ...each.status, conditions } }));
        await assertLeftToDrain(context, /cannot create a further pod \(exceeded quota: small\)/, 15);
    });

    it("is left to the drain at once if its patch is denied, and says why", async () => {
        const context = setUp();
        context.ports.pods.release = async () => "label team is missing";
        await assertLeftToDrain(context, /denies a patch of its pod \(label team is missing\)/, 1);
    });

    for (const [port, method] of [
        ["pods", "release"],
        ["reads", "read"],
    ])
        it(`is replaced although ${port}.${method} fails at first`, async () => {
            const { ports, scope, nodes } = setUp();
            const work = ports[port][method];
            let failures = 3;
            ports[port][method] = (...args) => (failures-- > 0 ? Promise.reject(new Error("500")) : work(...args));
            await surge.run(scope);
            assert.deepEqual(nodes(), ["w2"]);
        });

    it("does not move to another host of the same batch", async () => {
        const { world, ports, scope, nodes } = setUp(["w1"], { batch: ["w1", "w2"] });
        void ports.clock.pause(10_000).then(() => (world.hosts.get("w2").cordonedBy = RUN_ID));
        await surge.run(scope);
        assert.deepEqual(nodes(), ["w3"]);
    });

    it("waits for such a host no longer than its cordon may take", async () => {
        const { scope, nodes, seen } = setUp(["w1"], { batch: ["w1", "w2"] });
        await surge.run(scope);
        assert.deepEqual([nodes(), seen().seconds < 90], [["w2"], true]);
    });
});
