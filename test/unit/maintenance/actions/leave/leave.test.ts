import assert from "node:assert/strict";
import { departureOf, type Remains } from "../../../../../maintenance/actions/leave/departure";
import { RefusedError } from "../../../../../maintenance/base/errors";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { planRemoval } from "../../../../fakes/leaving";

const DRAIN = ["cordon", "surge", "evict-storage", "evict-rest", "volumes-detached"];
const WORKER = ["gate-losses", "gate-pods", ...DRAIN, "stop-kubelet", "delete-node", "reset"];
const CONTROL_PLANE = [
    "gate",
    "gate-losses",
    "gate-pods",
    ...DRAIN,
    "move-leader",
    "withdraw-api",
    "stop-api-server",
    "gate-again",
    "remove-member",
    "stop-kubelet",
    "move-leases",
    "delete-node",
    "reset",
];
const DEAD_CONTROL_PLANE = [
    "gate",
    "gate-losses",
    "move-leader",
    "gate-again",
    "remove-member",
    "move-leases",
    "delete-node",
];

describe("the phases of a host removal", () => {
    it("remove what exists, and remove the etcd member before anything stops it", async () => {
        assert.deepEqual(await planRemoval(new LeaveCluster(), "w3"), WORKER);
        assert.deepEqual(await planRemoval(new LeaveCluster(), "cp3"), CONTROL_PLANE);
        assert.deepEqual(await planRemoval(new LeaveCluster(), "lb1"), [
            "hand-over-address",
            "reset",
            "forget-balancer",
        ]);
    });

    it("close the API connections of a control plane, and only warn if a load balancer is unreachable", async () => {
        const role = "control-plane";
        const [[phase]] = departureOf({ role, onHost: true }).sequences[role].away;
        const endApiConnections = (host) => Promise.reject(new Error(`lb2 is unreachable for ${host}`));
        const warnings = [];
        const progress = { warn: (text) => warnings.push(text) };
        await phase.run({ host: { name: "cp3" }, ports: { balancers: { endApiConnections } }, progress });
        assert.match(warnings.join(), /lb2 is unreachable for cp3/);
    });

    it("drain an API server that is still in rotation, and a rollback ends the drain", async () => {
        const role = "control-plane";
        const phases = departureOf({ role, onHost: true, inRotation: true }).sequences[role].away.flat();
        const phase = phases.find(({ name }) => name === "withdraw-api");
        const calls = [];
        const balancers = {
            setApi: async (host, state) => void calls.push(`${state} ${host}`),
            endApiConnections: async (host) => void calls.push(`close ${host}`),
        };
        const scope = { host: { name: "cp3" }, ports: { balancers }, progress: { warn: (text) => calls.push(text) } };
        await phase.run(scope);
        await phase.undo(scope);
        assert.deepEqual(calls.splice(0), ["drain cp3", "close cp3", "ready cp3"]);

        balancers.setApi = () => Promise.reject(new Error("lb2 is unreachable"));
        await phase.run(scope);
        await phase.undo(scope);
        assert.match(calls.join(), /lb2 is unreachable,close cp3,cp3 may stay drained.*lb2 is unreachable/);
    });

    it("can be rolled back until the first irreversible one", () => {
        const first = (role: Remains["role"]) => {
            const member = role === "control-plane";
            const balances = role === "load-balancer";
            const departure = departureOf({ role, onHost: true, node: true, nodeReady: true, member, balances });
            return departure?.sequences[role]?.change.name;
        };
        assert.equal(first("worker"), "stop-kubelet");
        assert.equal(first("control-plane"), "remove-member");
        assert.equal(first("load-balancer"), "reset");
    });

    it("remove an external etcd member before its host is reset, and do nothing else", () => {
        const phases = (onHost: boolean) => {
            const departure = departureOf({
                role: "etcd",
                onHost,
                node: false,
                nodeReady: false,
                member: true,
                balances: false,
            });
            const { away, change, back } = departure?.sequences["etcd"] ?? assert.fail("nothing to do");
            return [...away.flat(), change, ...back.flat()].map(({ name }) => name);
        };
        const taken = ["gate", "move-leader", "gate-again", "remove-member"];
        assert.deepEqual(phases(true), [...taken, "reset"]);
        assert.deepEqual(phases(false), taken);
    });

    it("skip what needs a reachable host", async () => {
        const cluster = new LeaveCluster();
        cluster.unreachable.add("w3").add("cp3").add("lb1");
        cluster.notReady.add("w3").add("cp3");
        assert.deepEqual(await planRemoval(cluster, "w3"), ["gate-losses", "delete-node"]);
        assert.deepEqual(await planRemoval(cluster, "cp3"), DEAD_CONTROL_PLANE);
        assert.deepEqual(cluster.reached, { through: ["cp1", "cp2"], isOurs: false });
        assert.deepEqual(await planRemoval(cluster, "lb1"), []);
        assert.match(
            cluster.warnings[0] ?? "",
            /^w3: cannot connect to SSH at 10\.89\.0\.33:22; it is removed without drain and reset; if it comes back/,
        );
    });

    it("start once a booting host is reachable again, or its kubelet stops reporting too", async () => {
        const cluster = new LeaveCluster();
        const pause = cluster.clock.pause.bind(cluster.clock);
        cluster.unreachable.add("w3").add("w2");
        cluster.clock.pause = (milliseconds) => {
            if (cluster.clock.monotonic() > 30_000) cluster.unreachable.delete("w3");
            return pause(milliseconds);
        };
        assert.deepEqual(await planRemoval(cluster, "w3"), WORKER);
        assert.deepEqual(cluster.reached?.isOurs, true);
        await assert.rejects(
            planRemoval(cluster, "w2"),
            /w2 is unreachable over SSH, but its kubelet reports, so it is alive; make/,
        );
        cluster.clock.pause = (milliseconds) => {
            cluster.notReady.add("w2");
            return pause(milliseconds);
        };
        assert.deepEqual(await planRemoval(cluster, "w2"), ["gate-losses", "delete-node"]);
    });

    it("drain a node that was not ready for a moment", async () => {
        const cluster = new LeaveCluster();
        const pause = cluster.clock.pause.bind(cluster.clock);
        cluster.notReady.add("w3");
        cluster.clock.pause = (milliseconds) => {
            cluster.notReady.delete("w3");
            return pause(milliseconds);
        };
        assert.deepEqual(await planRemoval(cluster, "w3"), WORKER);
    });

    it("wait for no pod on a node whose kubelet is dead, since it would never terminate", async () => {
        const cluster = new LeaveCluster();
        cluster.notReady.add("w3");
        assert.deepEqual(await planRemoval(cluster, "w3"), ["gate-losses", "stop-kubelet", "delete-node", "reset"]);
    });

    it("resume from the state that an earlier attempt or a join left", async () => {
        const cluster = new LeaveCluster();
        cluster.members?.delete("cp3");
        cluster.nodes.delete("cp3");
        assert.deepEqual(await planRemoval(cluster, "cp3"), [
            "withdraw-api",
            "stop-api-server",
            "stop-kubelet",
            "move-leases",
            "reset",
        ]);
        cluster.installed.delete("cp3");
        assert.deepEqual(await planRemoval(cluster, "cp3"), []);
        cluster.installed.delete("w3");
        assert.deepEqual(await planRemoval(cluster, "w3"), ["gate-losses", "delete-node"]);
    });
});

describe("a host that is being removed", () => {
    it("is not contacted if it is known to be gone", async () => {
        const cluster = new LeaveCluster();
        cluster.otherKey.add("w3");
        assert.deepEqual(await planRemoval(cluster, "w3", { gone: true }), ["gate-losses", "delete-node"]);
    });

    it("is not contacted while it is out of service, and is refused while its node is Ready", async () => {
        const cluster = new LeaveCluster();
        cluster.otherKey.add("w3");
        await assert.rejects(planRemoval(cluster, "w3", { outOfService: true }), /its node is Ready; turn it off/);
        cluster.notReady.add("w3");
        assert.deepEqual(await planRemoval(cluster, "w3", { outOfService: true }), ["gate-losses", "delete-node"]);
        assert.match(cluster.warnings.join(), /^w3: out of service; it is removed without drain and reset/);
    });

    it("is removed through any ready control plane, and never through itself", async () => {
        const cluster = new LeaveCluster();
        cluster.unreachable.add("cp1");
        cluster.notServing.add("cp2");
        await planRemoval(cluster, "w3");
        assert.deepEqual(cluster.reached, { through: ["cp3"], isOurs: true });
        await assert.rejects(planRemoval(cluster, "cp3"), /cp1: cannot connect to SSH at .*; cp2: \/readyz says 500/);
    });

    it("is refused while no API server is ready, with each one's error", async () => {
        const cluster = new LeaveCluster();
        cluster.notServing.add("cp1").add("cp2");
        cluster.unreachable.add("cp3");
        for (const name of ["w3", "lb1"]) {
            await assert.rejects(planRemoval(cluster, name), (error: Error) => {
                assert.ok(error instanceof RefusedError);
                assert.match(
                    error.message,
                    /^removal of .* refused: cp1: \/readyz .*; cp3: cannot connect to SSH.*; bring a control/,
                );
                return true;
            });
        }
    });

    it("waits for an API server or etcd leader that is briefly unavailable", async () => {
        const cluster = new LeaveCluster();
        const { members } = cluster;
        const pause = cluster.clock.pause.bind(cluster.clock);
        for (const name of ["cp1", "cp2", "cp3"]) cluster.notServing.add(name);
        cluster.members = undefined;
        cluster.clock.pause = (milliseconds) => {
            if (!cluster.notServing.delete("cp2")) cluster.members = members;
            return pause(milliseconds);
        };
        assert.deepEqual(await planRemoval(cluster, "cp3"), CONTROL_PLANE);
        assert.deepEqual(cluster.reached?.through, ["cp2"]);
    });

    it("does not wait for control planes that are gone or belong to another cluster", async () => {
        const cluster = new LeaveCluster();
        cluster.unreachable.add("cp1");
        cluster.otherTraces.set("cp2", { mark: { cluster: "other", host: "cp2", founding: "1" } });
        const startedAt = cluster.clock.monotonic();
        await assert.rejects(planRemoval(cluster, "cp3"), /cp1: cannot connect to SSH.*cp2 .* is not this cluster's/);
        assert.equal(cluster.clock.monotonic(), startedAt);
    });

    it("is refused when no other control plane would be left, or etcd has no quorum", async () => {
        const cluster = new LeaveCluster();
        await assert.rejects(
            planRemoval(cluster, "cp1", { controlPlanes: ["cp1"] }),
            /no other control plane would be/,
        );
        cluster.members = undefined;
        await assert.rejects(planRemoval(cluster, "cp3"), /etcd does not list its members through consensus \(context/);
    });

    it("needs nothing after the whole cluster was destroyed, whether it is reachable or not", async () => {
        for (const answers of [true, false]) {
            const cluster = new LeaveCluster();
            cluster.installed.clear();
            cluster.notServing.add("cp1").add("cp2").add("cp3");
            if (!answers) cluster.unreachable.add("w3");
            assert.deepEqual(await planRemoval(cluster, "w3"), []);
        }
    });
});
