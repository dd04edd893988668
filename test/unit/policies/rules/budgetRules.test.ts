import assert from "node:assert/strict";
import { type Fields, UNKNOWN } from "../../../../policies/graph/value";
import { budgetAllowsEviction } from "../../../../policies/rules/budgetAllowsEviction";
import { budgetOverlap } from "../../../../policies/rules/budgetOverlap";
import { budgetPresent } from "../../../../policies/rules/budgetPresent";
import { budgetUnhealthyPods } from "../../../../policies/rules/budgetUnhealthyPods";
import { selectorMatches } from "../../../../policies/rules/selectorMatches";
import { assertFindings, autoscaler, budget, canary, deployment, object, podSpec, resource, service } from "../sample";

const web = deployment("web");
const chart = resource("kubernetes:helm.sh/v3:Release", "chart", {});

describe("budget-present", () => {
    it("finds replicas without a PDB", () => {
        assertFindings(budgetPresent, [web, budget("other")], [/Deployment shop\/web: no PodDisruptionBudget selects/]);
    });

    it("names the field that budget-unhealthy-pods requires of the new PDB", () => {
        assertFindings(budgetPresent, [web], [/unhealthyPodEvictionPolicy: AlwaysAllow/]);
    });

    it("accepts a PDB, a PDB whose selector may match, and a single replica", () => {
        assertFindings(budgetPresent, [web, budget("web")], []);
        assertFindings(budgetPresent, [web, budget("web", { selector: UNKNOWN })], []);
        assertFindings(budgetPresent, [deployment("web", { replicas: 1 })], []);
    });

    it("still reports next to a chart, a custom resource, or one that is unknown", () => {
        const custom = [{}, UNKNOWN].map((all) => resource("kubernetes:cert-manager.io/v1:Certificate", "x", all));
        for (const other of [chart, ...custom]) assertFindings(budgetPresent, [web, other], [/shop\/web/]);
    });

    it("finds a PDB that lets all replicas go at once", () => {
        for (const allowance of [{ maxUnavailable: 3 }, { maxUnavailable: "100%" }, { minAvailable: 0 }])
            assertFindings(budgetPresent, [web, budget("web", allowance)], [/lets a drain evict all 3 replicas/]);
    });
});

describe("budget-allows-eviction", () => {
    it("finds PDBs that allow no eviction, whatever they select", () => {
        for (const allowance of [{ maxUnavailable: 0 }, { maxUnavailable: "0%" }, { minAvailable: "100%" }]) {
            const words = /PodDisruptionBudget shop\/web: m.* forbids every eviction; write maxUnavailable: 1/;
            assertFindings(budgetAllowsEviction, [budget("web", allowance)], [words]);
        }
    });

    it("finds PDBs as large as the number of replicas", () => {
        for (const allowance of [{ minAvailable: 3 }, { minAvailable: 4 }, { minAvailable: "67%" }]) {
            assertFindings(
                budgetAllowsEviction,
                [web, budget("web", allowance)],
                [
                    /forbids every eviction of Deployment shop\/web, which has 3 replicas at least; write maxUnavailable: 1/,
                ],
            );
        }
    });

    it("finds a PDB for a single replica, and counts an autoscaler's minimum", () => {
        const one = deployment("web", { replicas: 1 });
        assertFindings(
            budgetAllowsEviction,
            [one, budget("web", { minAvailable: 1 })],
            [/which has 1 replica at least; write maxUnavailable: 1 instead, which accepts an outage/],
        );
        const scaled = [web, autoscaler("web", { minReplicas: 2 }), budget("web", { minAvailable: 2 })];
        assertFindings(budgetAllowsEviction, scaled, [/has 2 replicas at least/]);
    });

    it("counts the pods of all workloads that a PDB selects", () => {
        assertFindings(budgetAllowsEviction, [web, canary("web"), budget("web", { minAvailable: 3 })], []);
        assertFindings(budgetAllowsEviction, [web, canary("web", UNKNOWN), budget("web", { minAvailable: 3 })], []);
        assertFindings(
            budgetAllowsEviction,
            [web, canary("web"), budget("web", { minAvailable: 4 })],
            [/of Deployment shop\/web and Deployment shop\/web-canary, which have 4 replicas at least/],
        );
    });

    it("does not add up the same workload in two clusters", () => {
        assertFindings(budgetAllowsEviction, [web, web, budget("web", { minAvailable: 3 })], [/has 3 replicas/]);
    });

    it("accepts PDBs that require fewer pods than the replicas, and unknown values", () => {
        for (const allowance of [{ minAvailable: 2 }, { minAvailable: "50%" }, { maxUnavailable: "1%" }]) {
            assertFindings(budgetAllowsEviction, [web, budget("web", allowance)], []);
        }
        assertFindings(budgetAllowsEviction, [web, budget("web", { minAvailable: UNKNOWN })], []);
        const unknown = deployment("web", { replicas: UNKNOWN });
        assertFindings(budgetAllowsEviction, [unknown, budget("web", { minAvailable: 3 })], []);
    });
});

describe("budget-overlap", () => {
    it("finds pods under two PDBs", () => {
        assertFindings(
            budgetOverlap,
            [web, budget("one", {}, "web"), budget("two", {}, "web")],
            [/budget shop\/two: selects the pods of Deployment shop\/web, as PodDisruptionBudget shop\/one does/i],
        );
        const everything = budget("all", { selector: {} });
        assertFindings(budgetOverlap, [web, budget("web"), everything], [/shop\/all/]);
    });

    it("accepts one PDB for each workload, and unknown selectors", () => {
        assertFindings(budgetOverlap, [web, deployment("api"), budget("web"), budget("api")], []);
        assertFindings(budgetOverlap, [web, budget("web"), budget("two", { selector: UNKNOWN })], []);
        assertFindings(budgetOverlap, [web, budget("web"), budget("two", { selector: undefined })], []);
    });
});

describe("budget-unhealthy-pods", () => {
    it("finds PDBs that protect unhealthy pods", () => {
        const kept = { unhealthyPodEvictionPolicy: "IfHealthyBudget" };
        assertFindings(budgetUnhealthyPods, [budget("web", kept)], [/is IfHealthyBudget; write AlwaysAllow/]);
        const silent = { unhealthyPodEvictionPolicy: undefined };
        assertFindings(budgetUnhealthyPods, [budget("web", silent)], [/is not set; write AlwaysAllow/]);
    });

    it("remediates those, and touches no others", () => {
        const remedy = (unhealthyPodEvictionPolicy: string | typeof UNKNOWN) =>
            budgetUnhealthyPods.remedy?.(budget("web", { unhealthyPodEvictionPolicy }).properties).length;
        assert.deepEqual([remedy("IfHealthyBudget"), remedy("AlwaysAllow"), remedy(UNKNOWN)], [1, 0, 0]);
    });
});

describe("selector-matches", () => {
    it("finds a Service and a PDB whose labels no pods have", () => {
        assertFindings(
            selectorMatches,
            [web, service("typo", { app: "wbe", tier: UNKNOWN }), budget("typo", {}, "wbe")],
            [/Service shop\/typo: its selector \(app=wbe, tier=\(unknown\)\) matches no pods/, /Budget shop\/typo/],
        );
    });

    it("finds labels of another namespace", () => {
        const elsewhere = resource("kubernetes:core/v1:Service", "web", {
            metadata: { name: "web" },
            spec: { selector: { app: "web" } },
        });
        assertFindings(selectorMatches, [web, elsewhere], [/Service web: its selector \(app=web\)/]);
    });

    it("accepts what matches or may match, Services without a selector, and pods that are not visible", () => {
        assertFindings(selectorMatches, [web, service("web"), budget("web")], []);
        assertFindings(selectorMatches, [web, service("front", { app: UNKNOWN })], []);
        assertFindings(selectorMatches, [web, service("outside", null), service("empty", {})], []);
        assertFindings(selectorMatches, [web, chart, service("chart")], []);
        const operated = resource("kubernetes:monitoring.coreos.com/v1:Prometheus", "prometheus", {});
        assertFindings(selectorMatches, [web, operated, service("prometheus")], []);
        assertFindings(selectorMatches, [service("web")], []);
    });

    it("accepts pods that are created elsewhere", () => {
        const inSystem = (type: string, spec: Fields) =>
            resource(`kubernetes:${type}`, "x", { metadata: { name: "x", namespace: "kube-system" }, spec });
        const [serviceType, budgetType] = ["core/v1:Service", "policy/v1:PodDisruptionBudget"];
        const dns = inSystem(budgetType, { selector: { matchLabels: { "k8s-app": "kube-dns" } } });
        const staticPods = inSystem(serviceType, { selector: { component: "kube-scheduler" } });
        assertFindings(selectorMatches, [web, dns, staticPods], []);

        const template = { metadata: { labels: { app: "old" } }, spec: podSpec() };
        const controller = object("core/v1:ReplicationController", "old", { template });
        assertFindings(selectorMatches, [web, controller, service("old"), budget("old")], []);

        const makers = ["gateway.networking.k8s.io/v1:Gateway", "apps/v1:DeploymentList", "apps/v1:DeploymentPatch"];
        for (const type of [...makers, "apps/v1:DaemonSetPatch", "core/v1:PodList", "batch/v1:CronJobList"]) {
            assertFindings(selectorMatches, [web, object(type, "maker", {}), budget("theirs")], []);
        }
    });

    it("still finds unmatched labels next to unrelated lists and patches", () => {
        const others = ["core/v1:NamespacePatch", "core/v1:ConfigMapList", "storage.k8s.io/v1:StorageClass"];
        const stack = [web, ...others.map((type) => object(type, "other", {})), service("typo")];
        assertFindings(selectorMatches, stack, [/Service shop\/typo/]);
    });

    it("is advisory: another stack may create the pods", () => {
        assert.equal(selectorMatches.level, "advisory");
    });

    it("reads expressions", () => {
        const pdbSelecting = (operator: string, values?: string[]) =>
            budget("web", { selector: { matchExpressions: [{ key: "app", operator, values }] } });
        for (const fine of [pdbSelecting("In", ["web"]), pdbSelecting("NotIn", ["api"]), pdbSelecting("Exists")]) {
            assertFindings(selectorMatches, [web, fine], []);
        }
        for (const wrong of [
            pdbSelecting("In", ["api"]),
            pdbSelecting("NotIn", ["web"]),
            pdbSelecting("DoesNotExist"),
        ]) {
            assertFindings(selectorMatches, [web, wrong], [/Budget shop\/web/]);
        }
    });
});
