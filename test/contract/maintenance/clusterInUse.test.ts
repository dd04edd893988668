import assert from "node:assert/strict";
import { gatePods } from "../../../maintenance/phases/departure/gatePods";
import { cordonForDrain } from "../../../maintenance/phases/node/cordon";
import { evictRest } from "../../../maintenance/phases/pods/drainPhases";
import { Duration } from "../../../model/duration";
import { RebootingHost } from "../../unit/maintenance/phases/rebootingHost";
import { ClusterInUse, WORKERS } from "./clusterInUse";
import { podObstacles } from "../../../maintenance/drain/podObstacles";
import { podFaults } from "../../../maintenance/drain/podFaults";

describe("maintenance of a cluster that is in use", () => {
    let cluster;
    beforeEach(async () => (cluster = await new ClusterInUse().start()));
    afterEach(() => cluster.close());

    /** Asserts the exit code, the boots of each worker and the output, and that the run has left no cordon and no lock. */
    function expect({ code, text }, expected, boots, ...patterns) {
        assert.equal(code, expected, text);
        assert.deepEqual(cluster.boots(), boots, text);
        for (const pattern of patterns) assert.match(text, pattern);
        assert.deepEqual(
            WORKERS.filter((name) => cluster.world.hosts.get(name).cordonedBy === "run"),
            [],
        );
        assert.equal(cluster.world.lease?.holder ?? "", "");
    }
    const onEach = (owner, more) =>
        WORKERS.map((node) => cluster.add(owner.replace("*", node), `pod-${node}`, node, more));
    const budget = (name, maxUnavailable, selects = () => true) =>
        cluster.budgets.push({ name, maxUnavailable, selects });
    const assertOneAtATime = () =>
        assert.deepEqual(
            cluster.removed.filter(({ method, down }) => method !== "POST" || down.length > 0),
            [],
        );

    /** Adds a database that switches over when the primary's node is cordoned and has no replica left. */
    function database(nodes, owner = "Database/db") {
        const pods = nodes.map((node, index) =>
            cluster.add(owner, `db-${index}`, node, { pin: "volume", startSeconds: 20 }),
        );
        let [primary] = pods;
        budget("primary", 0, (pod) => pod === primary);
        cluster.operator = () => {
            const others = pods.filter((pod) => pod !== primary);
            if (cluster.isCordoned(primary.node) && others.every(({ node }) => node !== primary.node))
                primary = others.find(cluster.isReady) ?? primary;
        };
    }

    /** Adds a CephCluster that rebuilds for the given time after an OSD returns, and updates its status every 25 s. */
    function ceph(rebuildSeconds) {
        const osds = onEach("Deployment/osd-*", { pin: "selector" });
        const isClean = () =>
            osds.every((osd) => cluster.isReady(osd) && cluster.world.now >= osd.readyAt + rebuildSeconds * 1000);
        let status = { lastChecked: 0 };
        cluster.resources = () => {
            if (cluster.world.now >= status.lastChecked + 25_000)
                status = { lastChecked: cluster.world.now, health: isClean() ? "HEALTH_OK" : "HEALTH_WARN" };
            return [
                {
                    apiVersion: "ceph.rook.io/v1",
                    kind: "CephCluster",
                    metadata: { namespace: "shop", name: "ceph" },
                    status: { ceph: status },
                },
            ];
        };
        const unclean = [];
        cluster.webhook = (pod, isDryRun) => void (isDryRun || isClean() || unclean.push(pod.name));
        return { osds, unclean };
    }

    describe("with operators that react to the cordon", () => {
        it("evicts a primary after its switchover, and waits for each instance's return", async () => {
            database(WORKERS);
            expect(
                await cluster.reboot(),
                0,
                [1, 1, 1],
                /warning: PodDisruptionBudget shop\/primary blocks/,
                /waiting: Database.* has 2 of 3 pods ready/,
            );
            assertOneAtATime();
        });

        for (const owner of ["Database/db", "StatefulSet/db"])
            it(`gives a former primary of ${owner} 5 s to step down after its PDB is lifted`, async () => {
                database(["w1", "w1", "w2"], owner);
                const evictedAt = {};
                cluster.webhook = ({ name }, isDryRun) => void (isDryRun || (evictedAt[name] = cluster.world.now));
                expect(await cluster.reboot({ host: ["w1"] }), 0, [1, 0, 0]);
                assert.ok(evictedAt["db-0"] - evictedAt["db-1"] >= 5000, JSON.stringify(evictedAt));
            });

        it("rolls the host back if the PDB still holds at the timeout", async () => {
            database(["w1"]);
            expect(
                await cluster.reboot(),
                4,
                [0, 0, 0],
                /w1: rolled back: .*blocked by PodDisruptionBudget shop\/primary/,
            );
            assert.deepEqual(cluster.removed, []);
        });

        it("evicts a replica that is queued behind its blocked primary", async () => {
            database(["w1", "w1", "w2"]);
            expect(await cluster.reboot({ host: ["w1"], policy: "force" }), 0, [1, 0, 0]);
            assert.deepEqual(
                cluster.removed.map(({ method, name }) => `${method} ${name}`),
                ["POST db-1", "POST db-0"],
            );
        });

        for (const policy of ["block", "skip"])
            it(`drains nodes whose PDBs are deleted after the cordon, with --policy ${policy}`, async () => {
                for (const pod of onEach("InstanceManager/*", { pin: "selector" }))
                    budget(pod.name, 0, (each) => each === pod && !cluster.isCordoned(pod.home));
                expect(await cluster.reboot({ policy, maxParallelWorkers: 3 }), 0, [1, 1, 1]);
                assertOneAtATime();
            });

        it("lets an operator move a pod whose evictions its webhook denies, and leaves the new pod alone", async () => {
            const [broker] = onEach("PodSet/kafka");
            cluster.webhook = (pod, isDryRun) => {
                if (!isDryRun) cluster.recreate(pod);
                return "the operator will roll it";
            };
            expect(await cluster.reboot({ host: ["w1"] }), 0, [1, 0, 0], /warning: .*the operator will roll it/);
            assert.equal(broker.uid, "pod-w1+");
        });

        it("waits for a PDB that still counts an interrupted eviction", async () => {
            onEach("Deployment/web");
            budget("web", 1);
            const [web, expiry] = [cluster.budgets[0], cluster.world.now + 120_000];
            cluster.operator = () => (web.disruptedPods = cluster.world.now < expiry ? { "pod-w1": new Date(0) } : {});
            const cause = /unfinished eviction of pod-w1, which expires within 2 minutes/;
            expect(await cluster.reboot({ strict: true }), 4, [0, 0, 0], cause);
            expect(await cluster.reboot({ drainTimeout: Duration.seconds(300) }), 0, [1, 1, 1], cause);
            assertOneAtATime();
        });

        it("refuses a PDB that allows no disruption, although another counts an interrupted eviction", async () => {
            onEach("Deployment/web");
            const cart = cluster.add("Deployment/cart", "cart", "w1");
            budget("web", 0, (pod) => pod !== cart);
            budget("cart", 1, (pod) => pod === cart);
            cluster.budgets[1].disruptedPods = { cart: new Date(0) };
            expect(await cluster.reboot(), 4, [0, 0, 0], /shop\/web blocks [^;]*run more replicas/);
        });

        it("refuses a PDB that will still allow no disruption when an interrupted eviction expires", async () => {
            onEach("Deployment/web")[1].isBroken = true;
            budget("web", 1);
            cluster.budgets[0].disruptedPods = { "pod-w1": new Date(0) };
            expect(await cluster.reboot(), 4, [0, 0, 0], /pods that are not ready \(pod-w2 on w2\)/);
        });

        it("refuses a Deployment whose PDB allows no disruption, unless an operator manages that PDB", async () => {
            onEach("Deployment/web");
            budget("web", 0);
            expect(await cluster.reboot(), 4, [0, 0, 0], /run more replicas[^]*nothing was changed/);
            cluster.budgets[0].ownerReferences = [{ kind: "Shop" }];
            expect(await cluster.reboot({ dryRun: true }), 0, [0, 0, 0]);
        });
    });

    describe("with pods that are bound to their nodes", () => {
        for (const [owner, pin] of [
            ["Deployment/osd-*", "selector"],
            ["StatefulSet/db", "volume"],
        ])
            it(`waits for the pods of ${owner} for longer than the drain's timeout`, async () => {
                onEach(owner, { pin, startSeconds: 40 });
                budget("storage", 1);
                expect(
                    await cluster.reboot({ surge: true, maxParallelWorkers: 3 }),
                    0,
                    [1, 1, 1],
                    /until its node is back.*\n.* on w1/,
                );
                assertOneAtATime();
                assert.ok(cluster.pods.every(cluster.isReady));
            });

        it("reboots a node whose Deployment names it", async () => {
            onEach("Deployment/osd-*", { pin: "nodeName" });
            expect(await cluster.reboot(), 0, [1, 1, 1], /pod-w1 is back on w1/);
        });

        it("evicts two such pods of one workload, unless its PDB could never allow that", async () => {
            for (const name of ["a", "b"]) cluster.add("Deployment/cache", name, "w1", { pin: "selector" });
            expect(await cluster.reboot({ host: ["w1"] }), 0, [1, 0, 0]);
            budget("cache", 1);
            expect(await cluster.reboot(), 4, [1, 0, 0], /allows 1 of 2 such pods.*nothing was changed/);
        });

        it("does not count an interrupted eviction against two such pods", async () => {
            for (const name of ["a", "b"]) cluster.add("Deployment/cache", name, "w1", { pin: "selector" });
            budget("cache", 2);
            cluster.budgets[0].disruptedPods = { a: new Date(0) };
            expect(await cluster.reboot({ host: ["w1"], dryRun: true }), 0, [0, 0, 0]);
        });

        it("evicts no second pod before the first has returned, even with --policy force", async () => {
            onEach("Deployment/osd-*", { pin: "selector", startSeconds: Infinity });
            budget("osd", 1);
            const stuck = /timed out after 60s .*Deployment shop\/osd-w1 has 0 of 1/;
            expect(
                await cluster.reboot({ policy: "force" }),
                4,
                [1, 0, 0],
                /force may override PodDisruptionBudget shop\/osd/,
                stuck,
            );
            expect(await cluster.resume(), 4, [1, 0, 0], stuck);
            assertOneAtATime();
        });

        for (const owner of ["StatefulSet/db", "Database/db"]) {
            it(`refuses a copy of ${owner} whose node an operator keeps cordoned`, async () => {
                onEach(owner, { pin: "volume" });
                cluster.world.hosts.get("w2").cordonedBy = "human";
                expect(await cluster.reboot(), 4, [0, 0, 0], /pod-w2 on w2 .*stays cordoned/);
            });

            it(`evicts a copy of a degraded ${owner} only if a PDB allows it`, async () => {
                onEach(owner, { pin: "volume" })[2].isBroken = true;
                expect(await cluster.reboot(), 4, [0, 0, 0], /2 of 3.*no PodDisruptionBudget[^]*nothing was changed/);
                budget("db", 2);
                expect(await cluster.reboot({ host: ["w1"] }), 0, [1, 0, 0]);
            });
        }

        it("evicts no copy of a custom resource that has lost another during the run", async () => {
            const [, other] = ["w2", "w3"].map((node) =>
                cluster.add("Database/db", `db-${node}`, node, { pin: "volume" }),
            );
            cluster.operator = () => (other.isBroken = cluster.boots()[0] > 0);
            expect(await cluster.reboot(), 4, [1, 0, 0], /1 of 2 pods ready/);
            assert.deepEqual(cluster.removed, []);
        });

        it("waits for the moved replica of a custom resource without a PDB", async () => {
            for (const node of ["w1", "w2"]) cluster.add("Cache/cache", `cache-${node}`, node, { startSeconds: 100 });
            const [healthTimeout, drainTimeout] = [Duration.seconds(600), Duration.seconds(600)];
            expect(await cluster.reboot({ host: ["w1", "w2"], healthTimeout, drainTimeout }), 0, [1, 1, 0]);
            assert.deepEqual(
                cluster.removed.flatMap(({ down }) => down),
                [],
            );
        });

        it("does not wait for the pods of a custom resource that run to completion", async () => {
            const step = {
                startSeconds: 9999,
                spec: { restartPolicy: "Never" },
                annotations: { "cluster-autoscaler.kubernetes.io/safe-to-evict": "true" },
            };
            for (const node of ["w1", "w3"]) cluster.add("Workflow/build", `step-${node}`, node, step);
            expect(await cluster.reboot({ host: ["w1", "w2"], healthTimeout: Duration.seconds(600) }), 0, [1, 1, 0]);
        });

        it("continues without the replica of a database that was deleted during the run", async () => {
            onEach("Database/db", { pin: "volume" });
            budget("db", 1);
            cluster.operator = () => cluster.boots()[0] > 0 && (cluster.pods = []);
            expect(await cluster.reboot(), 0, [1, 1, 1], /creates no other/);
        });

        it("counts a replica as bound if too few nodes are left for its minDomains", async () => {
            const spread = {
                topologyKey: "kubernetes.io/hostname",
                whenUnsatisfiable: "DoNotSchedule",
                nodeTaintsPolicy: "Honor",
            };
            const spec = { topologySpreadConstraints: [{ ...spread, maxSkew: 1, minDomains: 2, labelSelector: {} }] };
            for (const node of ["w1", "w2"]) cluster.add("Deployment/dns", `dns-${node}`, node, { spec });
            assert.deepEqual(await podObstacles(cluster.ports, ["w1"]), []);
            cluster.world.hosts.get("w3").upAt = Infinity;
            assert.equal((await podObstacles(cluster.ports, ["w1"]))[0]?.isBound, true);
        });
    });

    describe("with health checks", () => {
        it("waits for a rebuild, and does not trust a status from before the node's return", async () => {
            const { unclean } = ceph(30);
            expect(
                await cluster.reboot(),
                0,
                [1, 1, 1],
                /waiting: .*has not updated status.ceph.lastChecked/,
                /waiting: health check rook-ceph: CephCluster shop\/ceph has status.ceph.health = "HEALTH_WARN"/,
            );
            assert.deepEqual(unclean, []);
        });

        it("stops with every host in service if storage never recovers, even on resume or with force", async () => {
            ceph(100_000);
            expect(await cluster.reboot(), 4, [1, 0, 0], /timed out after 60s .*HEALTH_WARN/);
            expect(await cluster.resume(), 4, [1, 0, 0], /HEALTH_WARN/);
            expect(await cluster.reboot({ policy: "force" }), 4, [1, 0, 0], /HEALTH_WARN.*nothing was changed/);
            cluster.world.inventory.healthChecks = [{ name: "rook-ceph", enabled: false }];
            expect(await cluster.resume(), 0, [1, 1, 1]);
        });

        it("stops waiting at a signal", async () => {
            const { osds } = ceph(100_000);
            cluster.operator = () => osds[0].readyAt > 0 && cluster.isReady(osds[0]) && cluster.interrupt();
            expect(await cluster.reboot(), 130, [1, 0, 0]);
        });

        it("lets work that drains no node proceed", async () => {
            ceph(1).osds[0].isBroken = true;
            expect(await cluster.reboot({ role: ["load-balancer"] }), 0, [0, 0, 0]);
            expect(await cluster.renew({ host: ["w1"] }), 0, [0, 0, 0]);
        });

        it("fails a check whose kind, name or selector matches nothing", async () => {
            ceph(1);
            const own = { name: "own", apiVersion: "ceph.rook.io/v1", kind: "CephCluster", expression: "true" };
            for (const [change, failure] of [
                [{ objectName: "ceph" }, undefined],
                [{ objectName: "cehp" }, "with metadata.name=cehp does not exist (set allowEmpty if that is expected)"],
                [{ selector: { app: "x" } }, "with app=x does not exist (set allowEmpty if that is expected)"],
                [{ kind: "Ceph" }, "is not a kind of ceph.rook.io/v1 in this cluster"],
            ]) {
                cluster.world.inventory.healthChecks = [{ ...own, ...change }];
                assert.deepEqual(
                    (await cluster.ports.health.results()).map((result) => result.failure),
                    [undefined, failure],
                );
            }
        });
    });

    describe("with broken pods", () => {
        it("warns about a Deployment that crash-loops", async () => {
            cluster.add("Deployment/tenant", "crashing", "w1", { isBroken: true });
            expect(await cluster.reboot({ surge: true }), 0, [1, 1, 1], /warning: Deployment shop\/tenant has 0 of 1/);
        });

        for (const [moment, status] of [
            ["restart", "True"],
            ["crash", "False"],
        ])
            it(`does not mistake the moment after a ${moment} for a healthy state`, async () => {
                const conditions = [{ type: "Ready", status, lastTransitionTime: cluster.ports.clock.now() }];
                cluster.add("Deployment/tenant", "crashing", "w1", {
                    status: { conditions, containerStatuses: [{ restartCount: 9 }] },
                });
                assert.deepEqual(
                    (await podFaults(cluster.ports, ["w1"])).map(({ ready }) => ready),
                    [0],
                );
            });

        for (const policy of ["block", "skip", "force"])
            it(`warns about a DaemonSet that was never ready, with --policy ${policy}`, async () => {
                onEach("DaemonSet/agent", { isBroken: true });
                expect(
                    await cluster.reboot({ policy }),
                    0,
                    [1, 1, 1],
                    /warning: shop\/pod-w1 is not ready \(2 more alike\)/,
                );
            });

        it("renews certificates next to such a DaemonSet", async () => {
            onEach("DaemonSet/agent", { isBroken: true });
            expect(await cluster.renew({ host: ["w1"] }), 0, [0, 0, 0], /warning: shop\/pod-w1 is not ready/);
        });

        for (const owner of ["Deployment/web", "DaemonSet/agent"])
            it(`stops if ${owner} breaks during the run, also after resume`, async () => {
                const pod = cluster.add(owner, "late", "w2");
                cluster.operator = () => (pod.isBroken = cluster.boots()[0] > 0);
                expect(await cluster.reboot(), 4, [1, 0, 0], /web has 0 of 1|late is not ready/);
                expect(await cluster.resume(), 4, [1, 0, 0], /web has 0 of 1|late is not ready/);
                cluster.operator = () => (pod.isBroken = false);
                expect(await cluster.resume(), 0, [1, 1, 1]);
            });

        it("warns before it evicts the last ready pod of a workload", async () => {
            onEach("Deployment/web", { isBroken: true })[0].isBroken = false;
            expect(await cluster.reboot({ dryRun: true }), 0, [0, 0, 0], /1 of 3 .*last ready pod/);
        });

        it("stops if a degraded workload gets worse", async () => {
            const [first, , third] = onEach("Deployment/web");
            third.isBroken = true;
            first.startSeconds = Infinity;
            expect(await cluster.reboot(), 4, [0, 0, 0], /w1: rolled back: .*web has 1 of 3/);
        });

        it("protects a workload again that has recovered since the plan", async () => {
            const pods = ["a", "b"].map((name) => cluster.add("Deployment/web", name, "w2"));
            cluster.operator = () => pods.forEach((pod) => (pod.isBroken = cluster.boots()[0] === 0));
            expect(await cluster.reboot(), 0, [1, 1, 1]);
            assertOneAtATime();
        });
    });

    describe("with a worker in repair", () => {
        it("leaves a cordoned worker cordoned", async () => {
            cluster.world.hosts.get("w3").cordonedBy = "human";
            expect(await cluster.reboot(), 0, [1, 1, 1], /warning: w3 is cordoned/);
            assert.ok(cluster.isCordoned("w3"));
        });

        it("changes other hosts while a worker is off, and renews their certificates", async () => {
            cluster.world.hosts.get("w3").upAt = Infinity;
            expect(await cluster.reboot({ host: ["lb2", "cp1"], role: [] }), 0, [0, 0, 0], /warning: w3 is down/);
            expect(await cluster.renew(), 0, [0, 0, 0], /warning: w3 is down/, /cp1: done/);
        });

        it("skips a selected worker that is powered off only if the flag or the stack allows it", async () => {
            cluster.world.hosts.get("w3").upAt = Infinity;
            expect(await cluster.reboot(), 4, [0, 0, 0], /pass --out-of-service w3/);
            expect(await cluster.reboot({ outOfService: ["w3"] }), 0, [1, 1, 0], /w3 is out of service/);
            cluster.world.inventory.outOfService = ["w3"];
            expect(await cluster.reboot({ dryRun: true }), 0, [1, 1, 0], /Skipped: w3 \(out of service\)/);
            expect(await cluster.reboot({ host: ["w3"] }), 2, [1, 1, 0], /is out of service/);
        });

        it("stops if a worker fails during the run, until resume skips it explicitly", async () => {
            cluster.operator = () => cluster.boots()[0] > 0 && (cluster.world.hosts.get("w3").upAt = Infinity);
            expect(await cluster.reboot(), 4, [1, 0, 0]);
            expect(await cluster.resume(), 4, [1, 0, 0]);
            expect(await cluster.resume({ outOfService: ["w3"] }), 0, [1, 1, 0], /w3: skipped: it is out of service/);
        });

        it("names the worker's pod that uses up a PDB, and continues once that pod is replaced", async () => {
            const stranded = onEach("Deployment/web", { startSeconds: 0 })[2];
            budget("web", 1);
            cluster.world.hosts.get("w3").upAt = Infinity;
            const refused = await cluster.reboot({ outOfService: ["w3"] });
            expect(refused, 4, [0, 0, 0], /not ready \(pod-w3 on w3\).*kubectl delete pod --wait=false -n shop pod-w3/);
            assert.doesNotMatch(refused.text, /more replicas/);
            cluster.recreate(stranded);
            expect(await cluster.reboot({ outOfService: ["w3"] }), 0, [1, 1, 0]);
        });

        it("never skips a control plane that is down", async () => {
            expect(
                await cluster.reboot({ outOfService: ["cp1"] }),
                2,
                [0, 0, 0],
                /is not a worker.*`quorate fence cp1/,
            );
        });
    });

    it("counts GPUs as capacity, but not those of a worker that is out of service", async () => {
        const gpu = { "nvidia.com/gpu": "1" };
        for (const node of ["w1", "w3"]) Object.assign(cluster.nodes[node].allocatable, gpu);
        cluster.add("Deployment/model", "model", "w1", { spec: { containers: [{ resources: { requests: gpu } }] } });
        expect(await cluster.reboot({ dryRun: true }), 0, [0, 0, 0]);
        expect(
            await cluster.reboot({ outOfService: ["w3"] }),
            4,
            [0, 0, 0],
            /request 1 nvidia.com\/gpu and the other nodes have 0/,
        );
    });

    it("needs no free GPU for a Job, which can wait", async () => {
        const gpu = { "nvidia.com/gpu": "1" };
        Object.assign(cluster.nodes.w1.allocatable, gpu);
        cluster.add("Job/train", "train", "w1", { spec: { containers: [{ resources: { requests: gpu } }] } });
        expect(await cluster.reboot({ dryRun: true }), 0, [0, 0, 0]);
    });

    it("excludes a node from external load balancers while it is down, and keeps a user's label", async () => {
        const label = "node.kubernetes.io/exclude-from-external-load-balancers";
        cluster.nodes.w2.labels[label] = "";
        const whileDown = {};
        cluster.operator = () =>
            WORKERS.filter((name) => !cluster.isUp(name)).forEach(
                (name) => (whileDown[name] = cluster.nodes[name].labels[label]),
            );
        expect(await cluster.reboot(), 0, [1, 1, 1]);
        assert.deepEqual(whileDown, { w1: "quorate", w2: "", w3: "quorate" });
        assert.deepEqual(
            WORKERS.map((name) => cluster.nodes[name].labels[label]),
            [undefined, "", undefined],
        );
    });

    it("refuses all of this with --strict, and never advises --policy force", async () => {
        database(WORKERS);
        cluster.add("StatefulSet/queue", "queue-0", "w1", { pin: "volume" });
        cluster.add("Deployment/tenant", "crashing", "w1", { isBroken: true });
        cluster.world.hosts.get("w3").cordonedBy = "human";
        const result = await cluster.reboot({ strict: true });
        expect(
            result,
            4,
            [0, 0, 0],
            /primary blocks [^;]*an operator may lift this after the cordon; to try that, run without --strict/,
            /pv-queue-0, which no other/,
            /tenant has 0 of 1/,
            /w3: the node is cordoned/,
            /nothing was changed/,
        );
        assert.doesNotMatch(result.text, /force/);
    });

    describe("when a host is removed", () => {
        const scope = () => ({ ...new RebootingHost("w1").scope, ports: cluster.ports });

        it("drains a broken workload", async () => {
            cluster.add("Deployment/tenant", "crashing", "w1", { isBroken: true });
            const removal = scope();
            for (const phase of [gatePods, cordonForDrain, evictRest]) await phase.run(removal);
            assert.equal(cluster.pods[0].node, "w2");
        });

        for (const owner of ["StatefulSet/db", "Database/db"])
            it(`refuses to strand the local data of ${owner}`, async () => {
                onEach(owner, { pin: "volume" });
                await assert.rejects(gatePods.run(scope()), /pv-pod-w1, which no other node can reach/);
            });

        it("refuses while storage is degraded", async () => {
            ceph(1).osds[0].isBroken = true;
            cluster.pods.shift();
            await assert.rejects(gatePods.run(scope()), /health check rook-ceph/);
        });
    });
});
