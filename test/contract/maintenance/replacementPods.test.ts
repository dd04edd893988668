import assert from "node:assert/strict";
import { ClusterInUse, WORKERS } from "./clusterInUse";
import { list } from "./rebootApi";
import { changeObjects } from "../../fakes/memoryReads";

const SPREAD =
    "0/6 nodes are available: 1 node(s) were unschedulable, 2 node(s) didn't match pod topology spread constraints.";

/** Pods with `pin: "rule"` fit only on their node, for a reason that their spec does not show. */
class ClusterWithVerdicts extends ClusterInUse {
    verdict = SPREAD;
    events = [];
    replicaSets = [];

    answer(request) {
        const response = super.answer(request);
        if (request.path.endsWith("/events")) return list(...this.events);
        if (request.path.endsWith("/replicasets")) return list(...this.replicaSets);
        return response;
    }

    podObject(pod) {
        const object = super.podObject(pod);
        const condition = { type: "PodScheduled", status: "False", reason: "Unschedulable", message: this.verdict };
        if (pod.node === undefined) object.status.conditions = [condition];
        return object;
    }
}

describe("the replacements of evicted pods", function () {
    this.timeout(120_000);
    let cluster;
    beforeEach(async () => (cluster = await new ClusterWithVerdicts().start()));
    afterEach(() => cluster.close());

    async function reboot(options, code, boots) {
        const result = await cluster.reboot({ surge: false, ...options });
        assert.deepEqual([result.code, cluster.boots()], [code, boots], result.text);
        return result.text;
    }
    const deploy = (nodes, more) =>
        nodes.map((node, index) => cluster.add("Deployment/web", `web-${index}`, node, more));
    const downAtEvictions = () => cluster.removed.flatMap(({ down }) => down);

    describe("that the scheduler can place on no other node", () => {
        for (const policy of ["block", "skip"])
            it(`wait for their node, and the next host for them, with --policy ${policy}`, async () => {
                deploy(WORKERS, { pin: "rule", startSeconds: 45 });
                const text = await reboot({ policy }, 0, [1, 1, 1]);
                assert.match(text, /pod shop\/web-0 fits on no other node, so it waits for w1: .*topology spread/);
                assert.deepEqual(downAtEvictions(), []);
            });

        it("do not hold up the next pod of the same node", async () => {
            deploy(["w1", "w1", "w2"], { pin: "rule" });
            await reboot({ host: ["w1"] }, 0, [1, 0, 0]);
        });

        it("keep the last ready pod from being evicted, unless downtime is accepted", async () => {
            deploy(["w1", "w1", "w1"], { pin: "rule" });
            assert.match(await reboot({ host: ["w1"] }, 4, [0, 0, 0]), /--accept-downtime evicts the last one/);
            assert.equal(cluster.removed.length, 2);
            await reboot({ host: ["w1"], acceptDowntime: true }, 0, [1, 0, 0]);
        });

        it("are waited for if the pod is only briefly unschedulable", async () => {
            const pods = deploy(["w1", "w1"], { pin: "rule" });
            let evictedAt;
            cluster.operator = () => {
                if (cluster.removed.length > 0) evictedAt ??= cluster.world.now;
                if (cluster.world.now > evictedAt + 5000) pods.forEach((pod) => (pod.pin = undefined));
            };
            await reboot({ host: ["w1"] }, 0, [1, 0, 0]);
            assert.deepEqual(downAtEvictions(), []);
        });

        it("are not confused with a pod that was pending before", async () => {
            cluster.world.hosts.get("w3").cordonedBy = "human";
            cluster.add("Deployment/web", "pending", undefined, { pin: "rule", home: "w3" });
            deploy(["w1", "w1"], { startSeconds: 13 });
            await reboot({ host: ["w1"] }, 0, [1, 0, 0]);
            assert.deepEqual(downAtEvictions(), ["pending", "pending"]);
        });

        for (const [when, prepare] of Object.entries({
            "with --strict": () => ({ strict: true }),
            "if the node stays cordoned": () => void (cluster.world.hosts.get("w1").cordonedBy = "human"),
            "if the cordon is not the reason": () => void (cluster.verdict = 'persistentvolumeclaim "data" not found'),
            "while they preempt other pods": () => void (cluster.pods[0].status = { nominatedNodeName: "w2" }),
        }))
            it(`block the drain ${when}`, async () => {
                deploy(WORKERS, { pin: "rule" });
                assert.match(await reboot({ host: ["w1"], ...prepare() }, 4, [0, 0, 0]), /w1: rolled back/);
            });
    });

    describe("that stop a run", () => {
        const waiting = { reason: "ImagePullBackOff", message: "not found" };
        const unpullable = { containerStatuses: [{ name: "web", image: "web:gone", state: { waiting } }] };
        const onEviction = (change) => (cluster.webhook = (pod, isDryRun) => void (isDryRun || change(pod)));

        for (const [when, nodes, pin, boots] of [
            ["after the last eviction", ["w1", "w2"], undefined, [0, 0, 0]],
            ["before the next eviction", ["w1", "w1"], undefined, [0, 0, 0]],
            ["between hosts", ["w1", "w2"], "selector", [1, 0, 0]],
        ])
            it(`are diagnosed ${when}`, async () => {
                deploy(nodes, { pin });
                onEviction((pod) => Object.assign(pod, { isBroken: true, status: unpullable }));
                assert.match(await reboot({}, 4, boots), /pod shop\/web-0: its image web:gone cannot be pulled/);
            });

        it("are diagnosed if the API refuses to create them", async () => {
            deploy(["w1", "w2"]);
            const ownerReferences = [{ kind: "Deployment", name: "web", controller: true }];
            for (const [name, replicas] of Object.entries({ "web-new": 2, "web-old": 1 })) {
                const metadata = { namespace: "shop", name, uid: name, ownerReferences };
                cluster.replicaSets.push({ metadata, spec: { replicas }, status: { replicas: 1 } });
                const message = 'failed calling webhook "policy.example.org"';
                cluster.events.push({ metadata: {}, reason: "FailedCreate", involvedObject: { uid: name }, message });
            }
            onEviction((pod) => (pod.isBroken = true));
            const text = await reboot({}, 4, [0, 0, 0]);
            assert.match(text, /replicaset shop\/web-new: the API refuses its pods \(failed calling webhook "policy/);
        });

        it("are rolled back even if the diagnosis fails", async () => {
            deploy(["w1", "w2"], { startSeconds: 1000 });
            changeObjects(cluster.ports.reads, "v1/events", () => Promise.reject(new Error("events is forbidden")));
            assert.match(await reboot({}, 4, [0, 0, 0]), /w1: rolled back/);
        });
    });

    describe("of a database", () => {
        /** Like CloudNativePG, it has no primary during a switchover. */
        function database(switchoverSeconds) {
            const pods = WORKERS.map((node) => cluster.add("Database/db", `db-${node}`, node, { pin: "volume" }));
            const state = { primary: pods[0], switchovers: 0, endsAt: 0 };
            cluster.budgets.push({ name: "primary", maxUnavailable: 0, selects: (pod) => pod === state.primary });
            cluster.operator = () => {
                if (state.primary && cluster.isCordoned(state.primary.node)) {
                    Object.assign(state, { primary: undefined, endsAt: cluster.world.now + switchoverSeconds * 1000 });
                    state.switchovers++;
                }
                if (cluster.world.now >= state.endsAt)
                    state.primary ??= pods.find((pod) => cluster.isReady(pod) && !cluster.isCordoned(pod.node));
            };
            return state;
        }

        it("need one switchover, because the primary's node goes last", async () => {
            const state = database(1);
            await reboot({}, 0, [1, 1, 1]);
            assert.deepEqual(
                [cluster.removed.map(({ name }) => name), state.switchovers],
                [["db-w2", "db-w3", "db-w1"], 1],
            );
        });

        it("wait for a slow switchover, as does its operator's", async () => {
            const state = database(15);
            cluster.add("Deployment/operator", "operator", "w1");
            const early = [];
            cluster.webhook = ({ name }, isDryRun) => void (isDryRun || state.primary || early.push(name));
            await reboot({ host: ["w1"] }, 0, [1, 0, 0]);
            assert.deepEqual(early, []);
        });

        it("keep the former primary if no successor appears", async () => {
            database(Infinity);
            assert.match(
                await reboot({ host: ["w1"] }, 4, [0, 0, 0]),
                /timed out .* the switchover from pod shop\/db-w1/,
            );
            assert.deepEqual(cluster.removed, []);
        });

        it("evict the former primary without a successor with --policy force", async () => {
            database(Infinity);
            await reboot({ host: ["w1"], policy: "force" }, 0, [1, 0, 0]);
        });
    });
});
