import type { GraphResource } from "../../../../policies/graph/resource";
import { type Fields, UNKNOWN, type Value } from "../../../../policies/graph/value";
import { autoscalerMinimum } from "../../../../policies/rules/autoscalerMinimum";
import { ingressReplicas } from "../../../../policies/rules/ingressReplicas";
import { replicas } from "../../../../policies/rules/replicas";
import type { Rule } from "../../../../policies/rules/rule";
import { spreadOverNodes } from "../../../../policies/rules/spreadOverNodes";
import { budgetAllowsEviction } from "../../../../policies/rules/budgetAllowsEviction";
import {
    assertFindings,
    autoscaler,
    budget,
    canary,
    deployment,
    ingress,
    object,
    podSpec,
    service,
    statefulSet,
} from "../sample";

const single = deployment("web", { replicas: 1 });

describe("replicas", () => {
    it("says why a single replica gets no replacement first, as the plan does", () => {
        const alone = deployment("web", { replicas: 1, strategy: { rollingUpdate: { maxSurge: 0 } } });
        assertFindings(replicas, [alone], [/has 1 replica, and cannot surge, because it has maxSurge 0; write/]);
    });

    it("finds one replica, explicit or by default", () => {
        assertFindings(replicas, [single], [/Deployment shop\/web: has 1 replica; write 2 or more/]);
        assertFindings(replicas, [statefulSet("db", { replicas: undefined })], [/StatefulSet shop\/db: has 1 replica/]);
        assertFindings(replicas, [deployment("web")], [/has 3 replicas; write 5/], { minimum: 5 });
    });

    it("accepts more replicas, zero replicas, and unknown numbers", () => {
        for (const replicasOf of [2, 0, UNKNOWN]) {
            assertFindings(replicas, [deployment("web", { replicas: replicasOf })], []);
        }
    });

    it("finds one replica with the Recreate strategy only behind a Service", () => {
        const recreated = deployment("web", { replicas: 1, strategy: { type: "Recreate" } });
        assertFindings(replicas, [recreated], []);
        assertFindings(replicas, [recreated, service("web"), ingress("web")], [/Recreate stops it for every rollout/]);
    });

    it("leaves autoscaled workloads, and those behind an Ingress, to their own rules", () => {
        assertFindings(replicas, [single, autoscaler("web", {})], []);
        assertFindings(replicas, [single, service("web"), ingress("web")], []);
    });
});

describe("ingress-replicas", () => {
    it("finds a single replica that an Ingress routes to", () => {
        assertFindings(
            ingressReplicas,
            [single, service("front", { app: "web" }), ingress("site", "front")],
            [/Deployment shop\/web: Ingress shop\/site routes to it, and it may have 1 replica; write 2 or more/],
        );
        const scaled = [deployment("web"), autoscaler("web", { minReplicas: 1 }), service("web"), ingress("web")];
        assertFindings(ingressReplicas, scaled, [/it may have 1 replica/]);
    });

    it("counts all pods behind the Service: a canary may be one", () => {
        const front = [service("web"), ingress("web")];
        assertFindings(ingressReplicas, [deployment("web"), canary("web"), ...front], []);
        assertFindings(ingressReplicas, [deployment("web", { replicas: UNKNOWN }), canary("web"), ...front], []);
        assertFindings(ingressReplicas, [deployment("web", { replicas: 0 }), canary("web"), ...front], [/web-canary/]);
    });

    it("follows the default backend", () => {
        const byDefault = object("networking.k8s.io/v1:Ingress", "site", {
            defaultBackend: { service: { name: "web" } },
        });
        assertFindings(ingressReplicas, [single, service("web"), byDefault], [/Ingress shop\/site/]);
    });

    it("accepts several replicas, and a single replica that no Ingress is known to route to", () => {
        assertFindings(ingressReplicas, [deployment("web"), service("web"), ingress("web")], []);
        assertFindings(ingressReplicas, [single, service("web")], []);
        assertFindings(ingressReplicas, [single, service("web"), ingress("web", "other")], []);
        assertFindings(ingressReplicas, [single, service("web", { app: UNKNOWN }), ingress("web")], []);
        const alone = deployment("web", { replicas: 1, strategy: { type: "Recreate" } });
        assertFindings(ingressReplicas, [alone, service("web"), ingress("web")], []);
    });
});

describe("autoscaler-minimum", () => {
    it("finds a minimum of one, explicit or by default", () => {
        assertFindings(autoscalerMinimum, [autoscaler("web", { minReplicas: 1 })], [/minReplicas is 1; write 2/]);
        assertFindings(autoscalerMinimum, [autoscaler("web", {})], [/minReplicas is 1/]);
    });

    it("accepts a higher minimum, and unknown values", () => {
        for (const minReplicas of [2, UNKNOWN])
            assertFindings(autoscalerMinimum, [autoscaler("web", { minReplicas })], []);
    });
});

describe("spread-over-nodes", () => {
    const nowhere = podSpec({}, { topologySpreadConstraints: undefined });

    it("finds replicas that may share a node, autoscaled ones too", () => {
        assertFindings(
            spreadOverNodes,
            [deployment("web", {}, nowhere), service("web")],
            [/Deployment shop\/web: its replicas may all/],
        );
        assertFindings(
            spreadOverNodes,
            [deployment("web", { replicas: 1 }, nowhere), autoscaler("web"), service("web")],
            [/shop\/web/],
        );
        const byZone = podSpec({}, { topologySpreadConstraints: [{ topologyKey: "topology.kubernetes.io/zone" }] });
        assertFindings(spreadOverNodes, [deployment("web", {}, byZone), service("web")], [/shop\/web/]);
    });

    it("accepts anti-affinity, a single replica, and pods that no Service reaches", () => {
        const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } };
        const required = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
        const preferred = { preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: term }] };
        for (const podAntiAffinity of [required, preferred, UNKNOWN]) {
            assertFindings(
                spreadOverNodes,
                [deployment("web", {}, { ...nowhere, affinity: { podAntiAffinity } }), service("web")],
                [],
            );
        }
        assertFindings(spreadOverNodes, [deployment("web", { replicas: 1 }, nowhere), service("web")], []);
        assertFindings(spreadOverNodes, [deployment("web", {}, { containers: [{ name: "worker" }] })], []);
    });
});

describe("a number of replicas that a scaler controls", () => {
    const unsaid = deployment("web", { replicas: undefined });
    const scaler = (type: string, spec: Fields) => object(type, "web", spec);
    const target = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
    const scalers = {
        "KEDA, which takes a Deployment where no kind is said": scaler("keda.sh/v1alpha1:ScaledObject", {
            scaleTargetRef: { name: "web" },
        }),
        "an older HorizontalPodAutoscaler": scaler("autoscaling/v2beta2:HorizontalPodAutoscaler", {
            scaleTargetRef: target,
            minReplicas: 2,
        }),
        "an unknown kind of scaler": scaler("example.com/v1:Scaler", { scaleTargetRef: target }),
        "a canary that runs copies of it": scaler("flagger.app/v1beta1:Canary", { targetRef: target }),
        "a rollout that takes its pods over": scaler("argoproj.io/v1alpha1:Rollout", { workloadRef: target }),
    };
    for (const [who, owner] of Object.entries(scalers)) {
        it(`is not a finding: ${who}`, () => {
            const stack = [unsaid, service("web"), owner, budget("web", { minAvailable: 1 })];
            assertFindings(replicas, stack, []);
            assertFindings(ingressReplicas, [...stack, ingress("web")], []);
            assertFindings(budgetAllowsEviction, stack, []);
        });
    }

    it("is a finding if the scaler targets another workload, or only gives pods more memory", () => {
        const other = scaler("keda.sh/v1alpha1:ScaledObject", { scaleTargetRef: { name: "cart" } });
        const queue = scaler("keda.sh/v1alpha1:ScaledObject", { scaleTargetRef: { kind: "StatefulSet", name: "web" } });
        const vertical = scaler("autoscaling.k8s.io/v1:VerticalPodAutoscaler", { targetRef: target });
        for (const nobody of [other, queue, vertical]) {
            assertFindings(replicas, [unsaid, nobody], [/has 1 replica/]);
            assertFindings(ingressReplicas, [unsaid, service("web"), ingress("web"), nobody], [/may have 1 replica/]);
        }
    });

    it("uses KEDA's minimum", () => {
        const keeps = (minReplicaCount: number) =>
            scaler("keda.sh/v1alpha1:ScaledObject", { scaleTargetRef: { name: "web" }, minReplicaCount });
        const tight = budget("web", { minAvailable: 3 });
        assertFindings(budgetAllowsEviction, [unsaid, keeps(3), tight], [/which has 3 replicas at least/]);
        assertFindings(budgetAllowsEviction, [unsaid, keeps(4), tight], []);
    });
});

describe("workloads with the same name in different clusters", () => {
    const web = (count: Value) => deployment("web", { replicas: count });
    const front = [service("web"), ingress("web")];
    const pdbKeeping = (minAvailable: number) => budget("web", { minAvailable });
    const inBothOrders = (rule: Rule, stack: readonly GraphResource[], expected: readonly RegExp[]) => {
        assertFindings(rule, stack, expected);
        assertFindings(rule, stack.toReversed(), expected);
    };

    it("do not make up for the cluster that has one replica behind an Ingress", () => {
        for (const elsewhere of [3, 0, UNKNOWN])
            inBothOrders(ingressReplicas, [web(1), web(elsewhere), ...front], [/may have 1 replica/]);
    });

    it("are no finding if a canary may run next to the single one", () => {
        inBothOrders(ingressReplicas, [web(1), web(0), canary("web"), ...front], []);
        inBothOrders(ingressReplicas, [web(1), web(3), canary("web"), canary("web", 0), ...front], []);
    });

    it("do not block a PDB that may be meant for the larger one", () => {
        inBothOrders(budgetAllowsEviction, [web(3), web(5), pdbKeeping(2), pdbKeeping(4)], []);
        for (const larger of [3, UNKNOWN]) inBothOrders(budgetAllowsEviction, [web(2), web(larger), pdbKeeping(2)], []);
    });

    it("block a PDB that is too large for each of them", () => {
        for (const smaller of [2, 0])
            inBothOrders(budgetAllowsEviction, [web(smaller), web(3), pdbKeeping(3)], [/has 3 replicas/]);
    });

    it("block a PDB that every cluster has, and that is too large for one", () => {
        const both = [/has 1 replica/, /has 1 replica/];
        for (const elsewhere of [3, 0, UNKNOWN])
            inBothOrders(budgetAllowsEviction, [web(1), web(elsewhere), pdbKeeping(1), pdbKeeping(1)], both);
    });

    it("do not hide each other when their pods have different labels", () => {
        const other = deployment("web", { template: { metadata: { labels: { app: "other" } }, spec: podSpec() } });
        inBothOrders(budgetAllowsEviction, [web(2), other, pdbKeeping(2)], [/has 2 replicas/]);
    });
});
