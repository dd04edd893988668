import assert from "node:assert/strict";
import { checkedReboot } from "../../../../fakes/checkedPlans";
import { plannedHosts } from "../../../../../maintenance/engine/plan";
import type { DisruptionFacts } from "../../../../../maintenance/ports/disruptionFacts";
import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import type { EvictablePod, EvictionResult } from "../../../../../maintenance/ports/pods";
import type { DrainPolicy } from "../../../../../maintenance/phases/hostScope";
import { tryEvictions } from "../../../../../maintenance/drain/evictions/tryEvictions";
import { samplePod, sampleDisruptionFacts } from "../../checks/disruption/sampleDisruptionFacts";
import { memoryReads } from "../../../../fakes/memoryReads";

const plan = (change: Partial<DisruptionFacts>, policy: DrainPolicy) =>
    checkedReboot(sampleDisruptionFacts(change), {
        selection: { hosts: [], roles: ["worker"], onlyRequired: false },
        maxParallelWorkers: 1,
        policy,
        surge: false,
        runId: "run-1",
    });

const denied = 'admission webhook "guard" denied the request: busy';
const AWKWARD: Partial<DisruptionFacts> = {
    blocked: [
        { pod: samplePod("w1", "a"), budget: "", reason: denied },
        { pod: samplePod("w1", "b"), budget: "", reason: "namespace shop because it is being terminated" },
    ],
    obstacles: [
        {
            pod: "shop/db-0",
            node: "w2",
            isPermanent: true,
            why: "has the volume pv-1, which no other node can reach",
            next: "move it",
        },
        { pod: "shop/copy-1", node: "w3", isPermanent: false, why: "is the last attempt of Job copy", next: "wait" },
    ],
};

describe("the plan where pods cannot be moved", () => {
    it("is refused with each pod, its reason and the fix", () => {
        assert.deepEqual(plan(AWKWARD, "block"), {
            kind: "refused",
            blockers: [
                `pod shop/a on w1 cannot be evicted (${denied}): fix the webhook or policy, or contact its owner; or accept its outage with force:shop/shop in \`disposable\``,
                "pod shop/b on w1 cannot be evicted (namespace shop because it is being terminated): wait until its namespace is deleted, or check what blocks the deletion (`kubectl describe namespace`); or accept its outage with force:shop/shop in `disposable`",
                "pod shop/db-0 on w2 has the volume pv-1, which no other node can reach: move it",
            ],
        });
    });

    it("skips their hosts with policy skip, with every reason, and warns of pods that are lost", () => {
        const planned = plan(AWKWARD, "skip");
        assert.ok(planned.kind === "plan");
        assert.deepEqual(planned.plan.skipped, [
            {
                host: "w1",
                why: `pod shop/a on w1 cannot be evicted (${denied}); pod shop/b on w1 cannot be evicted (namespace shop because it is being terminated)`,
            },
            { host: "w2", why: "pod shop/db-0 on w2 has the volume pv-1, which no other node can reach" },
        ]);
        assert.deepEqual(planned.warnings, ["pod shop/copy-1 on w3 is the last attempt of Job copy: wait"]);
    });

    it("gives a reason once for all pods of a node that share it", () => {
        const blocked = ["a", "b", "c"].map((name) => ({
            pod: samplePod("w1", name),
            budget: "shop/web",
            reason: "needs 3",
        }));
        const shared = { node: "w2", isPermanent: true, why: "fits nowhere else", next: "move it" };
        const obstacles = ["shop/d", "shop/e"].map((pod) => ({ pod, ...shared }));
        assert.deepEqual(plan({ blocked, obstacles }, "block").blockers, [
            "PodDisruptionBudget shop/web blocks pod shop/a on w1 (needs 3) (also shop/b, shop/c): run more replicas, or let the PDB allow one disruption; or accept its outage with force:shop/shop in `disposable`",
            "pod shop/d on w2 fits nowhere else (also shop/e): move it",
        ]);
    });

    it("warns once of all pods of a DaemonSet", () => {
        const shared = { isPermanent: false, why: "stays", next: "look", groupKey: "logs" };
        const obstacles = ["w1", "w2", "w3"].map((node) => ({ pod: `shop/logs-${node}`, node, ...shared }));
        const planned = plan({ obstacles }, "block");
        assert.ok(planned.kind === "plan");
        assert.deepEqual(planned.warnings, ["pod shop/logs-w1 on w1 stays (2 more alike): look"]);
    });

    it("only warns with policy force", () => {
        const planned = plan(AWKWARD, "force");
        assert.ok(planned.kind === "plan");
        assert.deepEqual(plannedHosts(planned.plan), ["w1", "w2", "w3"]);
        assert.deepEqual(
            planned.warnings.map((line) => line.split(" on ")[0]),
            ["pod shop/a", "pod shop/b", "pod shop/db-0", "pod shop/copy-1"],
        );
    });

    it("applies the policy to a pod that fits on no other node", () => {
        const large = samplePod("w1", "large", { requests: { cpu: 1900, memory: 0 } });
        const facts = { pods: [large, samplePod("w2", "small")] };
        const why = "pod shop/large of w1 fits onto no other node";
        const expected = [
            `${why}: add a worker, lower its requests, or accept its outage with force:shop/shop in \`disposable\``,
        ];
        assert.deepEqual(plan(facts, "block"), { kind: "refused", blockers: expected });
        const skipping = plan(facts, "skip");
        assert.ok(skipping.kind === "plan");
        assert.deepEqual([plannedHosts(skipping.plan), skipping.plan.skipped], [["w2", "w3"], [{ host: "w1", why }]]);
        const forced = plan(facts, "force");
        assert.ok(forced.kind === "plan");
        assert.deepEqual([plannedHosts(forced.plan), forced.warnings], [["w1", "w2", "w3"], expected]);
    });

    it("is refused, whatever the policy, when the kubeconfig may not evict", () => {
        for (const policy of ["block", "skip", "force"] as const) {
            const planned = plan({ forbidden: 'User "ann" cannot' }, policy);
            assert.ok(planned.kind === "refused");
            assert.deepEqual(planned.blockers, [
                'this kubeconfig may not evict pods (User "ann" cannot): use one with the RBAC permission to create pods/eviction',
            ]);
        }
    });
});

describe("the dry-run evictions before a plan", () => {
    const pods = [
        samplePod("w1", "kept-1", { owner: "Deployment/kept" }),
        samplePod("w1", "kept-2", { owner: "Deployment/kept" }),
        samplePod("w1", "web-1"),
        samplePod("w2", "web-2"),
        samplePod("w2", "ending", { ending: true }),
        samplePod("w2", "api-1", { owner: "Deployment/api" }),
        samplePod("w2", "other-1", { namespace: "other" }),
    ];
    const budget = (disruptionsAllowed: number) => ({
        namespace: "shop",
        name: "kept",
        disruptionsAllowed,
        pods: ["kept-1", "kept-2"],
    });

    async function dryRunEvictions(
        isWatched: boolean,
        refuse: (pod: EvictablePod) => EvictionResult | undefined = () => undefined,
        budgets = [budget(1)],
    ) {
        const attempted: string[] = [];
        const rules = [{ apiGroups: [""], operations: ["CREATE"], resources: [isWatched ? "pods/eviction" : "pods"] }];
        const ports = {
            reads: memoryReads({
                "admissionregistration.k8s.io/v1/validatingwebhookconfigurations": [{ webhooks: [{ rules }] }],
            }),
            pods: {
                evict(pod: EvictablePod, { dryRun }: { readonly dryRun: boolean }) {
                    assert.ok(dryRun);
                    attempted.push(pod.name);
                    return Promise.resolve(refuse(pod) ?? { kind: "evicted" });
                },
            },
        } as unknown as ClusterPorts;
        const { blocked, forbidden } = await tryEvictions(pods, budgets, ports);
        return { attempted: attempted.toSorted(), blocked: blocked.map(({ pod }) => pod.name).toSorted(), forbidden };
    }

    it("try one pod in each namespace", async () => {
        assert.deepEqual((await dryRunEvictions(false)).attempted, ["kept-1", "other-1"]);
    });

    it("try all pods of an exhausted PDB, and one in each namespace", async () => {
        for (const isWatched of [false, true]) {
            const { attempted } = await dryRunEvictions(isWatched, undefined, [budget(0)]);
            assert.deepEqual(
                attempted,
                ["kept-1", "kept-2", "other-1", "web-1", ...(isWatched ? ["api-1"] : [])].toSorted(),
            );
        }
    });

    it("try all pods that two PDBs select", async () => {
        const { attempted } = await dryRunEvictions(false, undefined, [budget(1), budget(1)]);
        assert.deepEqual(attempted, ["kept-1", "kept-2", "other-1", "web-1"]);
    });

    it("try the next pod if one was deleted since the listing", async () => {
        const refuse = ({ name }: EvictablePod): EvictionResult | undefined => {
            if (name === "kept-1") return { kind: "gone" };
            return name === "kept-2" ? { kind: "blocked", budget: "shop/kept", reason: "no" } : undefined;
        };
        assert.deepEqual((await dryRunEvictions(false, refuse)).blocked, ["kept-2"]);
    });

    it("try one pod of each owner if admission webhooks watch evictions", async () => {
        assert.deepEqual((await dryRunEvictions(true)).attempted, ["api-1", "kept-1", "other-1", "web-1"]);
    });

    it("apply a refusal to every pod that the tested pod represents", async () => {
        const refuse = ({ owner }: EvictablePod): EvictionResult | undefined =>
            owner === "Deployment/shop" ? { kind: "blocked", budget: "", reason: denied } : undefined;
        assert.deepEqual((await dryRunEvictions(true, refuse)).blocked, ["other-1", "web-1", "web-2"]);
    });

    it("detect credentials that may not evict", async () => {
        assert.equal((await dryRunEvictions(false, () => ({ kind: "forbidden", reason: "no" }))).forbidden, "no");
    });
});
