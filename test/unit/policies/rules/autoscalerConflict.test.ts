import assert from "node:assert/strict";
import { UNKNOWN } from "../../../../policies/graph/value";
import { autoscalerConflict } from "../../../../policies/rules/autoscalerConflict";
import { assertFindings, autoscaler, deployment, object } from "../sample";

const targetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
const vertical = (spec) => object("autoscaling.k8s.io/v1:VerticalPodAutoscaler", "sizer", { targetRef, ...spec });
const policies = (...containerPolicies) => ({ resourcePolicy: { containerPolicies } });
const only = (...controlledResources) => policies({ containerName: "*", controlledResources });
const on = (...names) => ({ metrics: names.map((name) => ({ type: "Resource", resource: { name } })) });
const onContainer = (container) => ({
    metrics: [{ type: "ContainerResource", containerResource: { name: "cpu", container } }],
});
const off = (containerName) => policies({ containerName, mode: "Off" });

describe("autoscaler-conflict", () => {
    for (const [title, verticalSpec, horizontalSpec, resources] of [
        ["the defaults of both", {}, {}, "cpu"],
        ["CPU and memory", {}, on("cpu", "memory"), "cpu and memory"],
        ["only the shared resource", only("memory"), on("cpu", "memory"), "memory"],
        ["requests that are set only when a pod is created", { updatePolicy: { updateMode: "Initial" } }, {}, "cpu"],
        ["a container's metric", {}, onContainer("app"), "cpu"],
        ["a policy that exempts only a sidecar", off("proxy"), {}, "cpu"],
        ["different resources", only("memory"), on("cpu")],
        ["a custom metric", {}, { metrics: [{ type: "Pods", pods: { metric: { name: "cpu" } } }] }],
        ["recommendations only", { updatePolicy: { updateMode: "Off" } }, {}],
        ["a policy that exempts the only container", off("app"), {}],
        ["the metric of an exempt container", off("proxy"), onContainer("proxy")],
        ["another workload", { targetRef: { ...targetRef, name: "api" } }, {}],
        ["another kind", { targetRef: { ...targetRef, kind: "StatefulSet" } }, {}],
        ["an unknown target", { targetRef: UNKNOWN }, {}],
        ["an unknown mode", { updatePolicy: UNKNOWN }, {}],
        ["unknown policies", { resourcePolicy: UNKNOWN }, {}],
        ["an unknown policy", policies(UNKNOWN), {}],
        ["unknown metrics", {}, { metrics: UNKNOWN }],
        ["an unknown resource on both sides", only(UNKNOWN), on(UNKNOWN)],
    ])
        it(`${resources ? "reports" : "accepts"} ${title}`, () => {
            const stack = [deployment("web"), vertical(verticalSpec), autoscaler("web", horizontalSpec)];
            const message = `^VerticalPodAutoscaler .*sizer: sets the ${resources} requests of Deployment web, and HorizontalPodAutoscaler`;
            assertFindings(autoscalerConflict, stack, resources ? [new RegExp(message)] : []);
        });

    it("needs no workload in the stack, but the same namespace", () => {
        assertFindings(autoscalerConflict, [vertical({}), autoscaler("web")], [/cpu/]);
        assertFindings(autoscalerConflict, [vertical(off("web")), autoscaler("web")], []);
        const elsewhere = vertical({});
        elsewhere.properties.metadata = { name: "sizer", namespace: "other" };
        assertFindings(autoscalerConflict, [elsewhere, autoscaler("web")], []);
    });

    it("is advisory, so that it fails no stack that passed", () => {
        assert.equal(autoscalerConflict.level, "advisory");
    });
});
