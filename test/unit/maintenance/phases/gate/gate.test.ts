import assert from "node:assert/strict";
import { REBOOT } from "../../../../../maintenance/actions/reboot/reboot";
import { gate } from "../../../../../maintenance/phases/gate/gate";
import { EvictionQueues } from "../../../../../maintenance/drain/evictions/evictionQueues";
import type { DrainPolicy, HostScope } from "../../../../../maintenance/phases/hostScope";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { samplePod } from "../../checks/disruption/sampleDisruptionFacts";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { RUN_ID, SETTINGS } from "../../engine/simulation/simSession";
import { idleWorld, type SimPod } from "../../engine/simulation/world";
import { changeObjects, memoryReads } from "../../../../fakes/memoryReads";
import { podObject } from "../../../../fakes/podObjects";

/** The next host of a run, in a healthy cluster. */
function setUp(name: string, policy: DrainPolicy = "block") {
    const world = idleWorld(sampleInventory());
    const ports = simPorts(world, random(1), () => undefined);
    const notes = new Map<string, string>();
    const warnings: string[] = [];
    const scope: HostScope = {
        host: world.hosts.get(name)!.host,
        batch: [name],
        owners: new EvictionQueues(),
        gates: {},
        inventory: world.inventory,
        runId: RUN_ID,
        settings: { ...SETTINGS, policy },
        ports,
        notes: {
            read: (key) => notes.get(key),
            write: (key, value) => Promise.resolve(void notes.set(key, value)),
        },
        progress: { report: () => undefined, warn: (line) => void warnings.push(line) },
        passedGate: () => undefined,
        confirmOut: () => Promise.resolve(false),
        action: REBOOT,
    };
    return { world, ports, notes, warnings, scope };
}

describe("the gate before a host is touched", () => {
    it("waits for a host that has just crashed, whose node still shows Ready from the previous boot", async () => {
        const { world, ports, scope } = setUp("w1");
        const crashed = world.hosts.get("w2")!;
        crashed.boots = 1;
        const reported = world.now + 40_000;
        const list = ports.nodes.list;
        ports.nodes.list = async () =>
            (await list()).map((node) =>
                node.name === "w2" && world.now < reported ? { ...node, bootId: "0" } : node,
            );
        await gate("gate").run(scope);
        assert.ok(world.now >= reported, "went on before kubelet of w2 had reported");
    });

    it("queries etcd once for all hosts of a batch, and still notices which of them is unreachable", async () => {
        const { world, ports, scope } = setUp("w1");
        const together = ["w1", "w2", "w3"];
        const gates = () =>
            together.map((name) => gate("gate").run({ ...scope, batch: together, host: world.hosts.get(name).host }));
        const { view } = ports.etcd;
        let views = 0;
        ports.etcd.view = () => (views++, view());
        await Promise.all(gates());
        assert.equal(views, 1);
        world.hosts.get("w2").upAt = Infinity;
        const outcomes = await Promise.allSettled(gates());
        assert.match(outcomes[1].reason.message, /w2/);
    });

    it("does not use facts from before a stall of the process", async () => {
        const { world, ports, scope } = setUp("cp1");
        const { view } = ports.etcd;
        ports.etcd.view = async () => {
            const seen = await view();
            ports.etcd.view = view;
            world.now += 300_000;
            world.hosts.get("cp2")!.upAt = Infinity;
            return seen;
        };
        await assert.rejects(gate("gate").run(scope), { name: "RefusedError", message: /cp2/ });
    });

    for (const [where, busy] of Object.entries({ "the host itself": "w1", "a host that serves": "cp2" })) {
        it(`waits for a step of pulumi up on ${where}, and refuses if it does not finish`, async () => {
            const { world, ports, scope } = setUp("w1");
            const end = world.now + 90_000;
            ports.hosts.runningStep = (name) => Promise.resolve(name === busy && world.now < end ? "kubelet" : "");
            await assert.rejects(gate("gate").run(scope), new RegExp(`step kubelet on ${busy}\\) is in progress`));
            await gate("gate").run(scope);
            assert.ok(world.now >= end);
        });
    }

    it("ignores a step of pulumi up on another worker", async () => {
        const { ports, scope } = setUp("w1");
        ports.hosts.runningStep = (name) => Promise.resolve(name === "w2" ? "kubelet" : "");
        await gate("gate").run(scope);
    });

    it("refuses when the kubelet of a crashed host does not report", async () => {
        const { world, ports, scope } = setUp("w1");
        world.hosts.get("w2")!.boots = 1;
        const list = ports.nodes.list;
        ports.nodes.list = async () => (await list()).map((node) => ({ ...node, bootId: "0" }));
        await assert.rejects(gate("gate").run(scope), {
            name: "RefusedError",
            message: /w2: its kubelet has not reported since the host's boot: read `journalctl -u kubelet`/,
        });
    });
});

describe("the gate after a host's drain", () => {
    const again = gate("gate-again", { afterDrain: true });
    const latePod = (node: string): SimPod => ({ uid: "late", owner: "app", storage: false, node, readyAt: 0 });
    /** A host that is cordoned and empty. */
    const drained = (name: string, policy?: DrainPolicy) => {
        const found = setUp(name, policy);
        found.world.hosts.get(name)!.cordonedBy = RUN_ID;
        return found;
    };

    it("passes for an empty host, even if an operator had cordoned it (F55)", async () => {
        for (const by of [RUN_ID, "human"]) {
            const { world, scope } = drained("cp1");
            world.hosts.get("cp1")!.cordonedBy = by;
            await again.run(scope);
        }
    });

    it("refuses if an operator has uncordoned the node since the drain, also with policy force", async () => {
        for (const policy of ["block", "skip", "force"] as const) {
            const { world, scope } = drained("cp1", policy);
            world.hosts.get("cp1")!.cordonedBy = undefined;
            await assert.rejects(again.run(scope), {
                name: "RefusedError",
                message:
                    /^reboot of cp1 refused: node cp1 was uncordoned after its drain had started: find out .*; the changes to/,
            });
        }
    });

    it("waits for a pod that came after the drain, and is blocked by one that stays", async () => {
        const { world, ports, scope } = drained("w1");
        world.pods.set("late", latePod("w1"));
        const end = world.now + 30_000;
        let isStaying = false;
        changeObjects(ports.reads, "v1/pods", (pods) => (isStaying || world.now < end ? pods : []));
        await again.run(scope);
        isStaying = true;
        await assert.rejects(again.run(scope), {
            name: "BlockedError",
            message:
                /^reboot of w1 refused: pod default\/late arrived on w1 after the drain; the changes to the host were rolled back/,
        });
    });

    it("continues with policy force, and reports that", async () => {
        const { world, scope, warnings } = drained("w1", "force");
        world.pods.set("late", latePod("w1"));
        const before = world.now;
        await again.run(scope);
        assert.deepEqual(warnings, ["continuing although pod default/late arrived on w1 after the drain"]);
        assert.ok(world.now - before < 1000);
    });

    it("ignores pods that the drain gave up on, and those that returned because they tolerate the cordon", async () => {
        const { ports, notes, scope } = drained("w1");
        const old = { namespace: "shop", name: "ends-not", uid: "ends-not", owner: "Deployment/shop" };
        const evicted = { namespace: "shop", name: "agent-1", uid: "agent-1", owner: "Deployment/agent" };
        notes.set("evicted-rest", JSON.stringify([old, evicted]));
        const back = samplePod("w1", "agent-2", { owner: "Deployment/agent", toleratesCordon: true });
        ports.reads = memoryReads({ "v1/pods": [samplePod("w1", "ends-not"), back].map((pod) => podObject(pod)) });
        await again.run(scope);
        ports.reads = memoryReads({ "v1/pods": [{ ...back, toleratesCordon: false }].map((pod) => podObject(pod)) });
        await assert.rejects(again.run(scope), /pod shop\/agent-2 arrived on w1 after the drain/);
    });

    it("ignores a pod that kubelet has not started", async () => {
        const { ports, scope } = drained("w1");
        ports.reads = memoryReads({
            "v1/pods": [samplePod("w1", "snapshot-1", { owner: "Job/snapshot", started: false })].map((pod) =>
                podObject(pod),
            ),
        });
        await again.run(scope);
    });

    it("records the host's DaemonSet and static pods each time, until the reboot may have been requested", async () => {
        const { ports, notes, scope } = drained("w1");
        const work = (...containers: string[]) => ({ daemonSets: [], staticPods: [], containers });
        const pollResults = [new Error("no API server answers"), work("c-1"), work("c-2"), work("c-3")];
        ports.nodes.nodeLocalPods = () => {
            const pollResult = pollResults.shift()!;
            return pollResult instanceof Error ? Promise.reject(pollResult) : Promise.resolve(pollResult);
        };
        const recordedPods = () => JSON.parse(notes.get("own-work") ?? "null") as unknown;
        await again.run(scope);
        assert.deepEqual(recordedPods(), work("c-1"));
        await again.run(scope);
        assert.deepEqual(recordedPods(), work("c-2"));
        notes.set("boot-id", "b-1");
        await again.run(scope);
        assert.deepEqual([recordedPods(), pollResults.length], [work("c-2"), 1]);
    });

    it("also checks the cluster", async () => {
        const { world, scope } = drained("w1");
        world.hosts.get("w2")!.upAt = Infinity;
        await assert.rejects(again.run(scope), /RefusedError: .*w2: no answer: check its power/);
    });
});
