import assert from "node:assert/strict";
import { inStages } from "../../../../maintenance/export/importObjects";

const kinds = {
    MutatingWebhookConfiguration: "admissionregistration.k8s.io/v1",
    Deployment: "apps/v1",
    Widget: "example.org/v1",
    Service: "serving.knative.dev/v1",
    ConfigMap: "v1",
    ServiceAccount: "v1",
    Namespace: "v1",
    CustomResourceDefinition: "apiextensions.k8s.io/v1",
};

describe("the order of an import", () => {
    it("starts with dependencies, and finishes with webhooks and policies", () => {
        const objects = Object.entries(kinds).map(([kind, apiVersion]) => ({
            apiVersion,
            kind,
            metadata: { name: "x" },
        }));
        assert.deepEqual(
            inStages(objects).map((stage) => stage.map(({ kind }) => kind)),
            [
                ["CustomResourceDefinition"],
                ["Namespace"],
                ["ServiceAccount"],
                ["ConfigMap"],
                ["Widget", "Service"],
                ["Deployment"],
                ["MutatingWebhookConfiguration"],
            ],
        );
    });
});
