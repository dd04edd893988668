import assert from "node:assert/strict";
import { gatherDisruptionFacts } from "../../../../../../maintenance/checks/facts/disruption/gatherDisruptionFacts";
import { sampleInventory } from "../../../../../fakes/sampleCluster";
import { random } from "../../../engine/simulation/random";
import { simPorts } from "../../../engine/simulation/simPorts";
import { idleWorld } from "../../../engine/simulation/world";
import { podObject, ownerObject } from "../../../../../fakes/podObjects";
import { addObjects, changeObjects } from "../../../../../fakes/memoryReads";

const NOTHING = { drained: [], rebootRequiredOf: [], inProgress: [] };

function setUp() {
    const world = idleWorld(sampleInventory());
    const ports = simPorts(world, random(1), () => undefined);
    const gather = (wanted = {}) => gatherDisruptionFacts(world.inventory, ports, { ...NOTHING, ...wanted });
    const reported: string[] = [];
    const beforePlan = { report: (line: string) => void reported.push(line) };
    return { world, ports, gather, beforePlan, reported };
}

describe("the facts before a reboot", () => {
    it("name unreachable hosts, except those that the run has taken down", async () => {
        const { world, gather } = setUp();
        for (const name of ["w1", "w2"]) world.hosts.get(name)!.upAt = Infinity;
        assert.deepEqual((await gather({ inProgress: ["w2"] })).unreachable, { w1: "w1: no answer" });
    });

    it("include each API server's own readiness", async () => {
        const { world, ports, gather } = setUp();
        world.hosts.get("cp2")!.apiStoppedAt = world.now;
        const { unreadyApiServer } = ports.hosts;
        ports.hosts.unreadyApiServer = (name) =>
            name === "cp3" ? Promise.reject(new Error("cp3: timed out")) : unreadyApiServer(name);
        const { apiServers } = await gather();
        assert.deepEqual(apiServers, { cp1: undefined, cp2: "connection refused", cp3: "cp3: timed out" });
    });

    it("name the single-replica pods before a plan", async () => {
        const { world, gather, beforePlan } = setUp();
        world.pods.set("a-1", { uid: "a-1", owner: "a", storage: false, node: "w1", readyAt: 0 });
        const drained = ["w1"];
        assert.deepEqual((await gather({ drained })).singles, []);
        const { singles } = await gather({ drained, beforePlan });
        assert.deepEqual(
            singles.map(({ name, obstacle }) => [name, obstacle]),
            [["a-1", undefined]],
        );
    });

    const FLANNEL = {
        node: "w1",
        key: "kube-system/DaemonSet/flannel",
        text: "kube-system/flannel-1 is not ready",
        isRecent: true,
    };
    const flannel = podObject({
        namespace: "kube-system",
        name: "flannel-1",
        owner: "DaemonSet/flannel",
        node: "w1",
        serves: false,
    });

    it("record before a plan what stays broken, as a baseline unless the run is strict", async () => {
        const { ports, gather, beforePlan, reported } = setUp();
        const conditions = [{ type: "Ready", status: "False", lastTransitionTime: "2000-01-01T00:00:00Z" }];
        const crashed = podObject({ namespace: "default", name: "a-1", owner: "Deployment/a", node: "w2" });
        addObjects(ports.reads, "v1/pods", [flannel, { ...crashed, status: { conditions } }]);
        addObjects(ports.reads, "apps/v1/deployments", [ownerObject("a", 3, 2, "default")]);
        const text = "Deployment default/a has 2 of 3 pods available";
        const faults = [
            FLANNEL,
            { node: "w2", key: "default/Deployment/a", ready: 2, text, isDegraded: true, isRecent: false },
        ];
        const drained = ["w1", "w2", "w3"];
        assert.deepEqual((await gather({ drained, beforePlan })).baseline, {
            ready: { "default/Deployment/a": 2 },
            unready: { w1: [FLANNEL.key] },
            cordoned: [],
        });
        assert.deepEqual([...new Set(reported)], [FLANNEL.text]);
        const strict = await gather({ drained, beforePlan: { ...beforePlan, strict: true } });
        assert.deepEqual([strict.faults, strict.baseline], [faults, undefined]);
        assert.deepEqual((await gather({ drained })).faults, []);
    });

    it("omit faults that clear during planning, and the pods of a node that is down", async () => {
        const { ports, gather, beforePlan } = setUp();
        const end = ports.clock.monotonic() + 4000;
        changeObjects(ports.reads, "v1/pods", (pods) => (ports.clock.monotonic() < end ? [...pods, flannel] : pods));
        assert.deepEqual((await gather({ drained: ["w1"], beforePlan })).faults, []);
        assert.ok(ports.clock.monotonic() >= end && ports.clock.monotonic() < end + 2000);
        const nodes = await ports.nodes.list();
        ports.nodes.list = () => Promise.resolve(nodes.map((node) => ({ ...node, ready: node.name !== "w1" })));
        addObjects(ports.reads, "v1/pods", [flannel]);
        assert.deepEqual((await gather({ drained: ["w1"], beforePlan })).faults, []);
    });

    it("name as blocked only pods that are still blocked once unready pods are ready", async () => {
        const { world, ports, gather, beforePlan } = setUp();
        world.pods.set("a-1", { uid: "a-1", owner: "a", storage: false, node: "w1", readyAt: 0 });
        world.budgets = [{ owner: "a", minAvailable: 1 }];
        let isReady = false;
        changeObjects(ports.reads, "v1/pods", (pods) => (isReady ? pods : [...pods, flannel]));
        ports.pods.evict = () =>
            Promise.resolve(isReady ? { kind: "evicted" } : { kind: "blocked", budget: "default/a", reason: "short" });
        const { pause } = ports.clock;
        ports.clock.pause = (milliseconds) => {
            isReady = true;
            return pause(milliseconds);
        };
        const { blocked, faults } = await gather({ drained: ["w1"], beforePlan });
        assert.deepEqual([blocked, faults], [[], []]);
    });

    it("distinguish a host that needs no reboot from one whose state is unknown or that is unreachable", async () => {
        const { ports, gather } = setUp();
        const answers: Record<string, boolean | undefined> = { w1: true, w2: false, cp1: undefined };
        ports.hosts.rebootRequired = (name) =>
            name in answers ? Promise.resolve(answers[name]) : Promise.reject(new Error("late"));
        const facts = await gather({ rebootRequiredOf: ["w1", "w2", "w3", "cp1"] });
        assert.deepEqual(
            [facts.rebootRequired, facts.rebootUnknown, facts.unreachable],
            [["w1"], ["cp1"], { w3: "late" }],
        );
    });
});
