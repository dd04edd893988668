import assert from "node:assert/strict";
import { UNKNOWN } from "../../../../policies/graph/value";
import { autoscalerConflict } from "../../../../policies/rules/autoscalerConflict";
import { assertFindings, autoscaler, deployment, object } from "../sample";

const targetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
const verticalAutoscaler = (spec) =>
    object("autoscaling.k8s.io/v1:VerticalPodAutoscaler", "sizer", { targetRef, ...spec });
const policies = (...containerPolicies) => ({ resourcePolicy: { containerPolicies } });
const controllingOnly = (...controlledResources) => policies({ containerName: "*", controlledResources });
const scalingOn = (...names) => ({ metrics: names.map((name) => ({ type: "Resource", resource: { name } })) });
const scalingOnContainer = (container) => ({
    metrics: [{ type: "ContainerResource", containerResource: { name: "cpu", container } }],
});
const exempting = (containerName) => policies({ containerName, mode: "Off" });

describe("autoscaler-conflict", () => {
    for (const [title, verticalSpec, horizontalSpec, resources] of [
        ["the defaults of both", {}, {}, "cpu"],
        ["CPU and memory", {}, scalingOn("cpu", "memory"), "cpu and memory"],
        ["only the shared resource", controllingOnly("memory"), scalingOn("cpu", "memory"), "memory"],
        ["requests that are set only when a pod is created", { updatePolicy: { updateMode: "Initial" } }, {}, "cpu"],
        ["a container's metric", {}, scalingOnContainer("app"), "cpu"],
        ["a policy that exempts only a sidecar", exempting("proxy"), {}, "cpu"],
        ["different resources", controllingOnly("memory"), scalingOn("cpu")],
        ["a custom metric", {}, { metrics: [{ type: "Pods", pods: { metric: { name: "cpu" } } }] }],
        ["recommendations only", { updatePolicy: { updateMode: "Off" } }, {}],
        ["a policy that exempts the only container", exempting("app"), {}],
        ["the metric of an exempt container", exempting("proxy"), scalingOnContainer("proxy")],
        ["another workload", { targetRef: { ...targetRef, name: "api" } }, {}],
        ["another kind", { targetRef: { ...targetRef, kind: "StatefulSet" } }, {}],
        ["an unknown target", { targetRef: UNKNOWN }, {}],
        ["an unknown mode", { updatePolicy: UNKNOWN }, {}],
        ["unknown policies", { resourcePolicy: UNKNOWN }, {}],
        ["an unknown policy", policies(UNKNOWN), {}],
        ["unknown metrics", {}, { metrics: UNKNOWN }],
        ["an unknown resource on both sides", controllingOnly(UNKNOWN), scalingOn(UNKNOWN)],
    ])
        it(`${resources ? "reports" : "accepts"} ${title}`, () => {
            const stack = [deployment("web"), verticalAutoscaler(verticalSpec), autoscaler("web", horizontalSpec)];
            const message = `^VerticalPodAutoscaler .*sizer: sets the ${resources} requests of Deployment web, and HorizontalPodAutoscaler`;
            assertFindings(autoscalerConflict, stack, resources ? [new RegExp(message)] : []);
        });

    it("needs no workload in the stack, but the same namespace", () => {
        assertFindings(autoscalerConflict, [verticalAutoscaler({}), autoscaler("web")], [/cpu/]);
        assertFindings(autoscalerConflict, [verticalAutoscaler(exempting("web")), autoscaler("web")], []);
        const elsewhere = verticalAutoscaler({});
        elsewhere.properties.metadata = { name: "sizer", namespace: "other" };
        assertFindings(autoscalerConflict, [elsewhere, autoscaler("web")], []);
    });

    it("is advisory, so that it fails no stack that passed", () => {
        assert.equal(autoscalerConflict.level, "advisory");
    });
});
