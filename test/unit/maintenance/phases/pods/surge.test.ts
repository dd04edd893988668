import assert from "node:assert/strict";
import type { HostScope } from "../../../../../maintenance/phases/hostScope";
import { evictRest } from "../../../../../maintenance/phases/pods/drainPhases";
import { surge } from "../../../../../maintenance/phases/pods/surge";
import { LockLostError } from "../../../../../maintenance/base/errors";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { RUN_ID, SETTINGS } from "../../engine/simulation/simSession";
import { settle } from "../../engine/simulation/simControllers";
import { idleWorld, type World } from "../../engine/simulation/world";
import { healthyPods } from "../../engine/simulation/worldRules";
import { RebootingHost } from "../rebootingHost";
import { evictable } from "../../../../../maintenance/drain/evictablePods";
import { patchPods, changeObjects } from "../../../../fakes/memoryReads";
import { writingTo, podObject, unschedulableStatus } from "../../../../fakes/podObjects";

/** w1 is cordoned and has a Deployment's only pod. Records the lowest number of ready pods. */
function setUp(together = ["w1"]) {
    const world: World = { ...idleWorld(sampleInventory()), surge: true, singles: new Set(["web"]) };
    world.hosts.get("w1")!.cordonedBy = RUN_ID;
    world.pods.set("web-0", { uid: "web-0", owner: "web", storage: false, node: "w1", readyAt: 0 });
    const ports = simPorts(world, random(1), () => undefined);
    const { scope: sample, notes, warnings } = new RebootingHost("w1");
    const ready: number[] = [];
    const { pause } = ports.clock;
    ports.clock.pause = async (milliseconds) => {
        ready.push(healthyPods(world, "web"));
        await pause(milliseconds);
    };
    const settings = { ...SETTINGS, surge: true };
    const scope: HostScope = { ...sample, batch: together, inventory: world.inventory, settings, ports };
    const nodes = () => [...world.pods.values()].map(({ node }) => node);
    return { world, ports, notes, warnings, scope, nodes, leastReady: () => Math.min(...ready) };
}

describe("the only pod of a Deployment", () => {
    it("is not surged with --no-surge", () => {
        const { scope } = setUp();
        assert.equal(surge.shouldRun?.(scope), true);
        assert.equal(surge.shouldRun?.({ ...scope, settings: SETTINGS }), false);
    });

    it("keeps running until the new one serves elsewhere, so that the drain has nothing to evict", async () => {
        const { world, ports, scope, nodes, leastReady } = setUp();
        await surge.run(scope);
        assert.deepEqual(await evictable(ports.reads, ["w1"]), []);
        assert.deepEqual([nodes(), leastReady(), world.restarts.length], [["w2"], 1, 1]);
    });

    it("is kept if it has got local data while the new one was starting", async () => {
        const { world, ports, scope } = setUp();
        patchPods(ports.reads, () => world.restarts.length > 0 && { spec: writingTo("data") });
        await assert.rejects(surge.run(scope), /would lose its data in emptyDir data/);
        assert.ok(world.pods.has("web-0"));
    });

    /** Returns for how long kubelet stays paused after the rollout has deleted the old pod. */
    async function delayAfter(startup: number, spec = {}, { isHeld = true } = {}) {
        const { world, ports, scope, warnings } = setUp();
        const [{ restart }, { pause }] = [ports.rollouts, ports.clock];
        patchPods(ports.reads, () => ({ spec }));
        ports.rollouts.restart = async (...order) => {
            await restart(...order);
            world.pods.get("web-1")!.readyAt = world.now + startup;
            world.pods.get("web-0")!.isHeld = isHeld;
        };
        let delay = 0;
        ports.clock.pause = (milliseconds) => {
            settle(world);
            if (!world.pods.has("web-0") && world.now < (world.hosts.get("w1")!.pausedUntil ?? 0))
                delay += milliseconds;
            return pause(milliseconds);
        };
        await surge.run(scope);
        assert.equal(world.hosts.get("w1")!.pausedUntil, undefined);
        return { seconds: Math.round(delay / 1000), warnings: warnings.join() };
    }

    for (const startup of [3000, 18_000, 21_000, 30_000, 100_000])
        it(`gets SIGTERM 5 s after its deletion, if the new pod takes ${startup} ms`, async () =>
            assert.deepEqual(await delayAfter(startup), { seconds: 5, warnings: "" }));

    for (const startup of [18_000, 21_000, 100_000])
        it(`is named in a warning if it is not held, and no pause covers its deletion after ${startup} ms`, async () =>
            assert.match((await delayAfter(startup, {}, { isHeld: false })).warnings, /web-0.*SIGTERM delay/));

    it("needs no pause if it has a preStop hook", async () =>
        assert.deepEqual(
            await delayAfter(3000, {
                containers: [{ name: "app", lifecycle: { preStop: { sleep: { seconds: 5 } } } }],
            }),
            { seconds: 0, warnings: "" },
        ));

    it("is left to the drain if its owner cannot create the new one first", async () => {
        const { world, ports, notes, scope } = setUp();
        const { singles } = ports.rollouts;
        ports.rollouts.singles = async (pods) =>
            (await singles(pods)).map((pod) => ({ ...pod, obstacle: "is no Deployment" }));
        await surge.run(scope);
        assert.deepEqual([world.restarts.length, notes.size], [0, 0]);
    });

    for (const [when, dies] of [
        ["before", async () => Promise.reject(new LockLostError("killed"))],
        [
            "after",
            async (order: () => Promise<void>) => order().then(() => Promise.reject(new LockLostError("killed"))),
        ],
    ] as const) {
        it(`is restarted once, even if the run died right ${when} the request`, async () => {
            const { world, ports, scope, nodes, leastReady } = setUp();
            const { restart } = ports.rollouts;
            ports.rollouts.restart = (...order) => dies(() => restart(...order));
            await assert.rejects(surge.run(scope), /killed/);
            ports.rollouts.restart = restart;
            world.now += 60_000;
            await surge.run(scope);
            await surge.run(scope);
            assert.deepEqual([nodes(), world.restarts.length], [["w2"], 1]);
            assert.ok(leastReady() >= 1);
        });
    }

    it("is moved only after another rollout has finished and left it there", async () => {
        const { world, ports, scope, nodes } = setUp();
        const end = world.now + 20_000;
        const { unfinished, abandoned, restart } = ports.rollouts;
        ports.rollouts.abandoned = async (pods) => (world.now < end ? [] : abandoned(pods));
        ports.rollouts.unfinished = async (pods) =>
            world.now < end ? ["Deployment default/web is being changed"] : unfinished(pods);
        ports.rollouts.restart = (...order) => {
            assert.ok(world.now >= end, "restarted during another rollout");
            return restart(...order);
        };
        await surge.run(scope);
        assert.deepEqual([nodes(), world.restarts.length], [["w2"], 1]);
    });

    it("is surged although one read of its Deployment fails", async () => {
        const { ports, scope, nodes } = setUp();
        const { singles } = ports.rollouts;
        ports.rollouts.singles = () => ((ports.rollouts.singles = singles), Promise.reject(new Error("500")));
        await surge.run(scope);
        assert.deepEqual(nodes(), ["w2"]);
    });

    const statusWith = (container) => ({
        containerStatuses: [{ restartCount: 0, imageID: "web@sha256:1", state: { running: {} }, ...container }],
    });

    /** The new pod does not become ready. */
    function setUpStuck({ container, refusal } = {}) {
        const context = setUp();
        const { world, ports } = context;
        const { restart } = ports.rollouts;
        ports.rollouts.restart = async (pod) => {
            await restart(pod);
            for (const each of world.pods.values()) if (each.uid !== "web-0") each.readyAt = Infinity;
        };
        patchPods(ports.reads, ({ metadata }) => ({ status: statusWith(metadata.uid === "web-0" ? {} : container) }));
        if (refusal !== undefined) {
            changeObjects(ports.reads, "v1/pods", (pods) => pods.filter(({ metadata }) => metadata.uid === "web-0"));
            changeObjects(ports.reads, "apps/v1/replicasets", (sets) => sets.map((set) => ({ ...set, status: {} })));
            changeObjects(ports.reads, "v1/events", async () => {
                const [{ metadata }] = await ports.reads.list("apps/v1/replicasets");
                return [
                    { metadata, involvedObject: metadata, type: "Warning", reason: "FailedCreate", message: refusal },
                ];
            });
        }
        return context;
    }

    for (const [cause, evidence] of [
        ["stays unready", {}],
        ["has crashed", { container: { restartCount: 2 } }],
        ["does not start (ImagePullBackOff)", { container: { state: { waiting: { reason: "ImagePullBackOff" } } } }],
        ["is not ready, and runs another image", { container: { imageID: "web@sha256:2" } }],
        ["is rejected (no team label)", { refusal: "no team label" }],
    ])
        it(`keeps running, and blocks the host, if the new one ${cause}`, async () => {
            const { world, scope, nodes, leastReady } = setUpStuck(evidence);
            await assert.rejects(surge.run(scope), ({ name, message }) => {
                assert.equal(name, "BlockedError");
                assert.ok(message.includes(`the new pod of Deployment default/web ${cause}`), message);
                return true;
            });
            await surge.undo(scope);
            assert.deepEqual([nodes(), leastReady(), world.pods.get("web-0").isHeld], [["w1"], 1, undefined]);
        });

    it("is left to the drain with --policy force, even if the new one has crashed", async () => {
        const { scope, warnings } = setUpStuck({ container: { restartCount: 2 } });
        await surge.run({ ...scope, settings: { ...scope.settings, policy: "force" } });
        assert.match(warnings.join(), /did not finish .*evicted instead/);
    });

    it("is left to the drain if the new one cannot be ready while the old one holds a Lease", async () => {
        const { ports, scope, warnings, nodes } = setUpStuck();
        changeObjects(ports.reads, "coordination.k8s.io/v1/leases", () => [{ spec: { holderIdentity: "web-0_1f" } }]);
        await surge.run(scope);
        assert.match(warnings.join(), /did not finish .*pod web-0 is evicted instead/);
        assert.deepEqual(nodes(), ["w1"]);
        await evictRest.run(scope);
        assert.deepEqual(nodes(), ["w2"]);
    });

    it("is left to the drain within seconds if no node takes a second pod", async () => {
        const { world, ports, scope, warnings, nodes } = setUpStuck();
        const pending = {
            ...podObject({ namespace: "default", name: "web-1", owner: "Deployment/web" }),
            status: unschedulableStatus("2 Insufficient cpu"),
        };
        changeObjects(ports.reads, "v1/pods", (pods) =>
            world.pods.has("web-1") ? [...pods.filter(({ metadata }) => metadata.uid !== "web-1"), pending] : pods,
        );
        const before = world.now;
        await surge.run(scope);
        assert.match(warnings.join(), /finds no node for a second pod \(.*2 Insufficient cpu\)/);
        assert.deepEqual(nodes(), ["w1"]);
        assert.ok(world.now - before < 15_000);
    });

    it("is left to the drain, and not restarted, if another rollout does not finish", async () => {
        const { world, ports, scope, warnings } = setUp();
        ports.rollouts.abandoned = async () => [];
        ports.rollouts.unfinished = async (pods) => pods.map(() => "waits for its new pod");
        await surge.run(scope);
        assert.match(warnings.join(), /did not finish \(waits for its new pod\); pod web-0 is evicted instead/);
        assert.equal(world.restarts.length, 0);
    });

    it("gets its SIGTERM delay from a resumed run", async () => {
        const { world, ports, scope } = setUp();
        const [{ restart }, { pause }] = [ports.rollouts, ports.clock];
        ports.rollouts.restart = (pod) => restart(pod).then(() => Promise.reject(new LockLostError("killed")));
        await assert.rejects(surge.run(scope), /killed/);
        ports.rollouts.restart = restart;
        world.now += 60_000;
        let delay = 0;
        ports.clock.pause = (milliseconds) => {
            settle(world);
            if (!world.pods.has("web-0") && world.now < world.hosts.get("w1").pausedUntil) delay += milliseconds;
            return pause(milliseconds);
        };
        await surge.run(scope);
        assert.ok(delay >= 5000, `${delay} ms`);
    });

    it("is released from the hold of a killed run that has kept no journal", async () => {
        const { world, ports, scope, nodes } = setUp();
        await ports.rollouts.restart({ owner: "Deployment/web", at: "earlier" });
        const before = world.now;
        await surge.run(scope);
        assert.deepEqual([nodes(), world.restarts.length], [["w2"], 1]);
        assert.ok(world.now - before < 10_000);
    });

    for (const after of [0, 2000, 50_000])
        it(`is left to the drain immediately, with a warning, if an operator reverts the restart after ${after} ms`, async () => {
            const { world, ports, scope, warnings, nodes } = setUp();
            const [{ restart }, { pause }] = [ports.rollouts, ports.clock];
            let revertAt = Infinity;
            ports.rollouts.restart = async (...order) => {
                await restart(...order);
                world.pods.get("web-1")!.readyAt = Infinity;
                revertAt = world.now + after;
            };
            ports.clock.pause = async (milliseconds) => {
                await pause(milliseconds);
                if (world.now >= revertAt) world.pods.delete("web-1");
            };
            await surge.run(scope);
            assert.ok(world.now - revertAt < 2000, `noticed after ${world.now - revertAt} ms`);
            assert.deepEqual([nodes(), world.hosts.get("w1")!.pausedUntil], [["w1"], undefined]);
            assert.deepEqual(warnings, [
                "the rollout of Deployment default/web was reverted; pod web-0 is evicted instead, and the workload is down until its replacement is ready",
            ]);
            await evictRest.run(scope);
            assert.deepEqual(nodes(), ["w2"]);
        });

    it("is not waited for by a resumed run if its Deployment was paused during the restart", async () => {
        const { ports, scope, warnings } = setUp();
        ports.rollouts.restart = () => Promise.reject(new LockLostError("killed"));
        await assert.rejects(surge.run(scope), /killed/);
        ports.rollouts.singles = async (pods) => pods.map((pod) => ({ ...pod, obstacle: "is paused" }));
        ports.rollouts.unfinished = async (pods) => pods.map(() => "has created 0 of 1 new pods");
        ports.rollouts.abandoned = async (pods) => pods.map(({ uid }) => ({ uid, reason: "was paused" }));
        await surge.run(scope);
        assert.match(warnings.join(), /was paused; pod web-0 is evicted instead/);
    });

    it("is restarted although an API server was down at the request", async () => {
        const { ports, scope, nodes } = setUp();
        const { restart } = ports.rollouts;
        let refusals = 3;
        ports.rollouts.restart = (...order) =>
            refusals-- > 0 ? Promise.reject(new Error("no API server answers")) : restart(...order);
        await surge.run(scope);
        assert.deepEqual(nodes(), ["w2"]);
    });

    it("is left to the drain at once if its Deployment may not be changed, and says what denies it", async () => {
        const { world, ports, scope, warnings } = setUp();
        ports.rollouts.restart = async () => "label team is missing";
        const before = world.now;
        await surge.run(scope);
        assert.match(warnings.join(), /^the rollout of .* was denied \(label team is missing\); pod web-0 is evicted/);
        assert.deepEqual([warnings.length, world.now - before < 1000], [1, true]);
    });

    it("does not move to another host of the same batch", async () => {
        const { world, ports, scope, nodes } = setUp(["w1", "w2"]);
        const { pause } = ports.clock;
        const cordoned = world.now + 10_000;
        ports.clock.pause = async (milliseconds) => {
            await pause(milliseconds);
            if (world.now >= cordoned) world.hosts.get("w2")!.cordonedBy = RUN_ID;
        };
        await surge.run(scope);
        assert.deepEqual([nodes(), world.restarts.length], [["w3"], 1]);
    });

    it("waits for such a host no longer than its cordon may take", async () => {
        const { world, scope, nodes } = setUp(["w1", "w2"]);
        const before = world.now;
        await surge.run(scope);
        assert.deepEqual(nodes(), ["w2"]);
        assert.ok(world.now - before < 90_000);
    });
});
