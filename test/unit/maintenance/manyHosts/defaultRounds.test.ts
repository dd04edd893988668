import assert from "node:assert/strict";
import { batchSize } from "../../../../maintenance/ports/batchLimit";
import { longestWaitingFirst } from "../../../../maintenance/rolling/unattendedOrder";
import { inventoryWithWorkers } from "../../../fakes/largeCluster";
import { Operator } from "../rolling/preflight/operator";
import { patchPods, addObjects, changeObjects } from "../../../fakes/memoryReads";
import { podObject, sliceObject, unschedulableStatus } from "../../../fakes/podObjects";
import { WORKLOAD } from "../engine/simulation/simObjects";

const REBOOT = "reboot --role worker --yes";

describe("the rounds of workers, with default options", () => {
    let operator: Operator;
    afterEach(() => {
        operator?.close();
        operator = undefined;
    });

    /** w1 to w3 are ingress hosts, and the application has a pod on the first worker and on the last. */
    function withWorkers(count: number) {
        const workers = Array.from({ length: count }, (_, index) => `w${index + 1}${index < 3 ? "+" : ""}`);
        operator = new Operator(`lb1 lb2 cp1* cp2* cp3* ${workers.join(" ")}`);
        return operator.world;
    }

    function place(owner: string, ...nodes: string[]): void {
        for (const [index, node] of nodes.entries()) {
            const uid = `${owner}-${index}`;
            operator.world.pods.set(uid, { uid, owner, storage: false, node, readyAt: 0 });
        }
    }

    async function plan(command = REBOOT) {
        const { code, text } = await operator.quorate(`${command} --dry-run`);
        assert.equal(code, 0, text);
        const rounds = [...text.matchAll(/^ +\d+\. (w.*) \(worker/gm)].map(([, hosts]) => hosts.split(", "));
        const share = (a: string, b: string) => rounds.some((hosts) => hosts.includes(a) && hosts.includes(b));
        return { text, rounds, share };
    }

    const rebooted = () => [...operator.world.hosts].filter(([, { boots }]) => boots > 0).map(([name]) => name);

    it("are 20% of the workers, rounded down, from 1 to 25", () => {
        const sizes = [1, 9, 10, 24, 30, 300].map((count) => batchSize("20%", inventoryWithWorkers(count)));
        assert.deepEqual(sizes, [1, 1, 2, 4, 6, 25]);
        assert.equal(batchSize(40, inventoryWithWorkers(300)), 40);
    });

    for (const command of [REBOOT, "upgrade --packages all --reboot always --role worker --yes", "certs renew --yes"])
        it(`are 7 for 24 workers in \`${command}\``, async () => {
            withWorkers(24);
            const { text, rounds } = await plan(command);
            assert.deepEqual(
                rounds.map(({ length }) => length),
                [1, 4, 4, 4, 4, 4, 3],
            );
            assert.match(text, /^24 workers in 7 rounds: w1 alone, then up to 4 at a time/m);
        });

    it("overlap in a certificate renewal", async () => {
        const world = withWorkers(10);
        const { code, text } = await operator.quorate("certs renew --host w4,w5,w6 --yes");
        assert.deepEqual([code, world.violations], [0, []], text);
        assert.match(text, /^w4: done$[^]*^w6: gate: [^]*^w5: done$/m);
    });

    it("take a percentage or a number, and start with one worker either way", async () => {
        withWorkers(12);
        const sizes = async (limit: string) =>
            (await plan(`${REBOOT} --max-parallel-workers ${limit}`)).rounds.map(({ length }) => length);
        assert.deepEqual(await sizes("50%"), [1, 6, 5]);
        assert.deepEqual(await sizes("4"), [1, 4, 4, 3]);
    });

    it("stop with one host down if the first worker does not boot", async () => {
        const world = withWorkers(10);
        for (const host of world.hosts.values()) host.trouble = "never-back";
        const { code, text } = await operator.quorate(`${REBOOT} --max-parallel-workers 25`);
        assert.notEqual(code, 0);
        assert.deepEqual(text.match(/^w\d+(?=: reboot: )/gm), ["w1"]);
        const cordoned = [...world.hosts].filter(([, { cordonedBy }]) => cordonedBy).map(([name]) => name);
        assert.deepEqual(cordoned, ["w1"]);
    });

    it("start with another single worker if the first is deferred", async () => {
        const world = withWorkers(15);
        for (const host of world.hosts.values()) host.trouble = "never-back";
        operator.inject(({ reads }) => {
            const annotations = { "karpenter.sh/do-not-disrupt": "true" };
            patchPods(reads, ({ spec }) => spec.nodeName === "w1" && { metadata: { annotations } });
        });
        const { text } = await operator.quorate(`${REBOOT} --policy skip`);
        assert.deepEqual(text.match(/^w\d+(?=: reboot: )/gm), ["w2"], text);
    });

    it("start with one worker if a timer puts a batch first", () => {
        const steps = [["w1"], ["w2", "w3", "w4"]].map((hosts) => ({ role: "worker", hosts }));
        const sorted = longestWaitingFirst({ steps }, { waitingSince: { w3: "2026-01-01T00:00:00Z" } });
        assert.deepEqual(
            sorted.steps.map(({ hosts }) => hosts.join()),
            ["w3", "w2,w4", "w1"],
        );
    });

    it("need no second single worker after a resume", async () => {
        const world = withWorkers(15);
        const remove = operator.inject(({ nodes }) => {
            const { uncordon } = nodes;
            nodes.uncordon = (...args) => (operator.interrupt(), uncordon(...args));
        });
        await operator.quorate(REBOOT);
        remove();
        assert.deepEqual(rebooted(), ["w1"]);
        for (const host of world.hosts.values()) host.trouble = "never-back";
        const { text } = await operator.quorate("resume --yes");
        assert.deepEqual(text.match(/^w\d+(?=: reboot: )/gm)?.sort(), ["w2", "w4", "w5"], text);
    });

    for (const command of [REBOOT, "certs renew --yes"])
        it(`never have all replicas of a workload in \`${command}\``, async () => {
            withWorkers(15);
            place("db", "w4", "w5", "w14");
            assert.ok((await plan(command)).share("w4", "w5"));
            operator.world.pods.delete("db-2");
            assert.ok(!(await plan(command)).share("w4", "w5"));
        });

    it("never have all nodes on which a pod may run", async () => {
        withWorkers(15);
        place("db", "w4", "w14");
        assert.ok((await plan()).share("w4", "w5"));
        const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: ["w4", "w5"] }];
        const nodeAffinity = {
            requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
        };
        operator.inject(({ reads }) =>
            patchPods(reads, ({ metadata }) => metadata.uid === "db-0" && { spec: { affinity: { nodeAffinity } } }),
        );
        assert.ok(!(await plan()).share("w4", "w5"));
    });

    it("never have two single replicas whose surges compete for a quota", async () => {
        withWorkers(15);
        place("db-a", "w4");
        place("db-b", "w5");
        assert.ok((await plan()).share("w4", "w5"));
        const quota = { metadata: { namespace: "default" }, status: { hard: { pods: "5" }, used: { pods: "4" } } };
        operator.inject(({ reads }) => addObjects(reads, "v1/resourcequotas", [quota]));
        assert.ok(!(await plan()).share("w4", "w5"));
    });

    it("never have all serving pods of a DaemonSet", async () => {
        withWorkers(15);
        const pods = ["w4", "w5"].map((node) => ({ name: `cache-${node}`, owner: "DaemonSet/cache", node }));
        operator.inject(({ reads }) => {
            addObjects(
                reads,
                "v1/pods",
                pods.map((pod) => podObject(pod)),
            );
            addObjects(reads, "discovery.k8s.io/v1/endpointslices", [sliceObject("cache", pods)]);
        });
        assert.ok(!(await plan()).share("w4", "w5"));
    });

    it("never have two pods of a StatefulSet without a PDB", async () => {
        withWorkers(15);
        place("db", "w4", "w5", "w14");
        for (const pod of operator.world.pods.values()) if (pod.owner === "db") pod.kind = "StatefulSet";
        assert.ok(!(await plan()).share("w4", "w5"));
    });

    it("never have the claims of two workloads of a namespace, unless their PDBs keep other pods up", async () => {
        const world = withWorkers(15);
        place("db-primary", "w4", "w13");
        place("db-read", "w5", "w14");
        assert.ok((await plan()).share("w4", "w5"));
        for (const pod of world.pods.values()) Object.assign(pod, { kind: "StatefulSet", storage: true });
        operator.inject(({ reads }) =>
            patchPods(reads, ({ metadata: { name } }) => ({
                spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: name } }] },
            })),
        );
        assert.ok(!(await plan()).share("w4", "w5"));
        world.budgets = ["db-primary", "db-read"].map((owner) => ({ owner, minAvailable: 1 }));
        assert.ok((await plan()).share("w4", "w5"));
    });

    it("are not made smaller by a PDB whose pods share one host", async () => {
        const world = withWorkers(15);
        place("db", "w4", "w4", "w1");
        world.budgets = [{ owner: "db", minAvailable: 2 }];
        assert.ok((await plan()).share("w4", "w5"));
    });

    for (const command of [REBOOT, "upgrade --packages all --reboot always --role worker --yes"])
        it(`are not made smaller by the PDB of pods that are replaced first, in \`${command}\``, async () => {
            const world = withWorkers(15);
            place("shop", "w4", "w5", "w1", "w2");
            Object.assign(world, { surge: true, budgets: [{ owner: "shop", minAvailable: 3 }] });
            assert.ok(!(await plan(`${command} --no-surge`)).share("w4", "w5"));
            assert.ok((await plan(command)).share("w4", "w5"));
            const { code, text } = await operator.quorate(`${command} --host w3,w4,w5`);
            assert.deepEqual([code, world.violations], [0, []], text);
            assert.match(text, /^w5: cordon: [^]*^w4: done$/m);
        });

    const own = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { [WORKLOAD]: "shop" } } };
    const limits = { hard: { pods: "5" }, used: { pods: "4" } };
    for (const [why, spec, quotas = []] of [
        ["anti-affinity", { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [own] } } }],
        [
            "a strict spread",
            { topologySpreadConstraints: [{ ...own, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }] },
        ],
        ["a tight quota", {}, [{ metadata: { namespace: "default", name: "few" }, spec: limits, status: limits }]],
    ])
        it(`still count the PDB of pods whose replacements may have to wait, because of ${why}`, async () => {
            const world = withWorkers(15);
            place("shop", "w4", "w5", "w1", "w2");
            world.budgets = [{ owner: "shop", minAvailable: 3 }];
            operator.inject(({ reads }) => {
                patchPods(reads, ({ metadata }) => metadata.name.startsWith("shop") && { spec });
                addObjects(reads, "v1/resourcequotas", quotas);
            });
            assert.ok(!(await plan()).share("w4", "w5"));
        });

    it("still count the PDB of pods that are bound to their nodes", async () => {
        const world = withWorkers(15);
        place("shop", "w4", "w5", "w6");
        for (const host of world.hosts.values()) host.zone = "a";
        for (const pod of world.pods.values()) if (pod.owner === "shop") pod.pinnedTo = pod.node;
        world.budgets = [{ owner: "shop", minAvailable: 2 }];
        assert.ok(!(await plan()).share("w4", "w5"));
    });

    it("start with a worker whose drain takes nothing down, so that a single pod moves once", async () => {
        const world = withWorkers(4);
        world.pods.set("db-0", {
            uid: "db-0",
            owner: "db",
            kind: "StatefulSet",
            storage: true,
            node: "w1",
            readyAt: 0,
        });
        const { code, text } = await operator.quorate(REBOOT);
        assert.deepEqual([code, world.pods.get("db-0").replaced], [0, 1], text);
    });

    it("say why a batch is small", async () => {
        const world = withWorkers(10);
        place("db", ...[...world.hosts.keys()].filter((name) => name.startsWith("w")));
        world.budgets = [{ owner: "db", minAvailable: 9 }];
        const { text } = await plan(`${REBOOT} --no-surge`);
        assert.match(text, /^10 workers in 10 rounds: one at a time/m);
        assert.match(text, /Small batch in step 2: hosts with ingress go one at a time$/m);
        assert.match(
            text,
            /Small batch in step 3: PodDisruptionBudget default\/db allows 1 of the 2 pods on w3 and w4/,
        );
    });

    it("have one worker each, and are not refused, if the pods cannot be checked", async () => {
        withWorkers(10);
        operator.inject(({ reads }) =>
            changeObjects(reads, "policy/v1/poddisruptionbudgets", () => Promise.reject(new Error("forbidden"))),
        );
        assert.match((await plan("certs renew")).text, /10 rounds[^]*the pods could not be checked \(forbidden\)/);
    });

    it("do not time out on one host while the others of its batch keep moving the same workload", async () => {
        const world = withWorkers(15);
        place("db", "w5", ...Array(16).fill("w6"), "w14");
        operator.inject(({ pods, reads }) => {
            const { evict } = pods;
            const strategy = { rollingUpdate: { maxUnavailable: 2 } };
            changeObjects(reads, "apps/v1/deployments", (all) =>
                all.map((one) => ({ ...one, spec: { ...one.spec, strategy } })),
            );
            let evicted = 0;
            pods.evict = async (pod, options) => {
                const result = await evict(pod, options);
                if (!options.dryRun) world.pods.get(pod.uid).readyAt = world.now + (evicted++ === 0 ? 20_000 : 40_000);
                return result;
            };
        });
        const { code, text } = await operator.quorate("reboot --host w4,w5,w6 --yes --drain-timeout 60s");
        assert.equal(code, 0, text);
    });

    it("let a replacement wait for the uncordon, also on a host that is cordoned after it has appeared", async () => {
        const world = withWorkers(15);
        place("db", "w5", "w6", "w13", "w14");
        const waiting = world.pods.get("db-0");
        const pod = {
            ...podObject({ namespace: "default", name: "db-0", owner: "Deployment/db" }),
            status: unschedulableStatus("no node"),
        };
        operator.inject(({ pods, reads, hosts }) => {
            const [{ evict }, { reboot }] = [pods, hosts];
            let onEvicted;
            // The second host of the batch looks for pending pods only after the first has evicted this one.
            const turns = [undefined, new Promise((resolve) => (onEvicted = resolve))];
            changeObjects(reads, "v1/pods", async (others, { node }) => {
                if (node !== "") return others;
                await turns.shift();
                return waiting.readyAt === Infinity ? [pod] : [];
            });
            pods.evict = async (evicted, options) => {
                const result = await evict(evicted, options);
                if (options.dryRun || evicted.uid !== "db-0") return result;
                waiting.readyAt = Infinity;
                onEvicted();
                return result;
            };
            hosts.reboot = (host, ...rest) => (host === "w6" && (waiting.readyAt = 0), reboot(host, ...rest));
        });
        const { code, text } = await operator.quorate("reboot --host w4,w5,w6 --yes --drain-timeout 60s --no-surge");
        assert.equal(code, 0, text);
        assert.match(text, /db-0 fits on no other node, so it waits for w6/);
    });

    it("never miss more than 10 of 40 replicas with a PDB of 25% and --no-surge", async () => {
        const world = withWorkers(3);
        place("db", ...Array.from({ length: 40 }, (_, index) => `w${(index % 3) + 1}`));
        world.budgets = [{ owner: "db", minAvailable: 30 }];
        let most = 0;
        operator.inject(({ pods }) => {
            const { evict } = pods;
            const missing = () =>
                [...world.pods.values()].filter((pod) => pod.owner === "db" && pod.readyAt > world.now);
            pods.evict = (...args) => evict(...args).finally(() => (most = Math.max(most, missing().length)));
        });
        const { code, text } = await operator.quorate(`${REBOOT} --sigterm-delay 0s --no-surge`);
        assert.equal(code, 0, text);
        assert.deepEqual([most, world.violations], [10, []]);
    });
});
