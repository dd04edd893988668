import assert from "node:assert/strict";
import type { ApiObject } from "../../../../maintenance/export/apiObject";
import { declared } from "../../../../maintenance/export/declared";

type Members = Readonly<Record<string, unknown>>;

/** The declared part of an object with these fields and a name. */
function declaredPart(apiVersion: string, kind: string, { metadata = {}, ...members }: Members): Members {
    const named = { name: "web", ...(metadata as object) };
    const object = declared({ apiVersion, kind, metadata: named, ...members } as ApiObject);
    const { name, ...others } = object.metadata;
    assert.deepEqual([object.apiVersion, object.kind, name], [apiVersion, kind, "web"]);
    const kept = Object.fromEntries(Object.entries(object).filter(([key]) => key in members));
    return Object.keys(others).length === 0 ? kept : { metadata: others, ...kept };
}

describe("the declared part of an object", () => {
    it("omits the metadata that the API server sets", () => {
        const metadata = {
            uid: "1",
            resourceVersion: "2",
            generation: 3,
            creationTimestamp: "2026-01-01T00:00:00Z",
            managedFields: [{}],
            ownerReferences: [{ uid: "4" }],
            annotations: { "kubectl.kubernetes.io/last-applied-configuration": "{}" },
        };
        assert.deepEqual(declaredPart("v1", "ConfigMap", { metadata, data: { a: "b" }, status: {} }), {
            data: { a: "b" },
        });
    });

    it("keeps values that were already empty, and the order of fields", () => {
        const spec = { volumes: [{ name: "tmp", emptyDir: {} }], nodeName: "w1", containers: [] };
        const kept = declaredPart("v1", "Pod", { spec });
        assert.equal(JSON.stringify(kept), JSON.stringify({ spec: { volumes: spec.volumes, containers: [] } }));
    });

    it("keeps the finalizers of users' controllers, but not Kubernetes' own", () => {
        const finalizers = [
            "kubernetes.io/pvc-protection",
            "service.kubernetes.io/load-balancer-cleanup",
            "customresourcecleanup.apiextensions.k8s.io",
            "foregroundDeletion",
            "resources-finalizer.argocd.argoproj.io/background",
            "resources-finalizer.argocd.argoproj.io",
            "cluster.cluster.x-k8s.io",
        ];
        assert.deepEqual(declaredPart("v1", "ConfigMap", { metadata: { finalizers } }), {
            metadata: { finalizers: finalizers.slice(4) },
        });
    });

    it("omits a Service's cluster IP, unless it is headless", () => {
        const given = { clusterIP: "10.96.0.7", clusterIPs: ["10.96.0.7"], ports: [] };
        assert.deepEqual(declaredPart("v1", "Service", { spec: given }), { spec: { ports: [] } });
        const headless = { clusterIP: "None", clusterIPs: ["None"] };
        assert.deepEqual(declaredPart("v1", "Service", { spec: headless }), { spec: headless });
        const namesake = { clusterIP: "10.96.0.7" };
        assert.deepEqual(declaredPart("serving.knative.dev/v1", "Service", { spec: namesake }), { spec: namesake });
    });

    it("has a cluster IP and a node name that a user has set", () => {
        const setBy = (manager: string, field: string) => ({
            managedFields: [{ manager, fieldsV1: { "f:spec": { [`f:${field}`]: {} } } }],
        });
        const spec = { clusterIP: "10.96.0.7", clusterIPs: ["10.96.0.7"] };
        assert.deepEqual(declaredPart("v1", "Service", { metadata: setBy("helm", "clusterIP"), spec }), { spec });
        assert.deepEqual(declaredPart("v1", "Service", { metadata: setBy("quorate", "clusterIP"), spec }), {});
        const pinned = { spec: { nodeName: "w1" } };
        assert.deepEqual(declaredPart("v1", "Pod", { metadata: setBy("helm", "nodeName"), ...pinned }), pinned);
    });

    it("has no debug containers, with which a Pod cannot be created", () => {
        const spec = { containers: [], ephemeralContainers: [{ name: "debugger" }] };
        assert.deepEqual(declaredPart("v1", "Pod", { spec }), { spec: { containers: [] } });
    });

    it("has a custom resource's list where a rule expects a mapping", () => {
        const spec = { template: { metadata: ["a"] } };
        assert.deepEqual(declaredPart("example.org/v1", "Widget", { spec }), { spec });
    });

    it("reports the removed fields that a user may have written, and no others", () => {
        const managedFields = [{ manager: "helm", fieldsV1: { "f:status": {} } }];
        const metadata = { name: "x", uid: "1", ownerReferences: [{}], managedFields };
        const fields: string[] = [];
        const object = { apiVersion: "example.org/v1", kind: "Widget", metadata, status: { a: 1 } };
        declared(object, false, ({ field }) => fields.push(field));
        assert.deepEqual(fields, ["status", "metadata.ownerReferences"]);
    });

    it("has no token volume of a pod", () => {
        const volumes = [{ name: "kube-api-access-x7k2p" }, { name: "data" }];
        const containers = [{ name: "web", volumeMounts: volumes }, { name: "other" }];
        assert.deepEqual(declaredPart("v1", "Pod", { spec: { volumes, containers } }), {
            spec: {
                volumes: [{ name: "data" }],
                containers: [{ name: "web", volumeMounts: [{ name: "data" }] }, { name: "other" }],
            },
        });
    });

    it("keeps a Job's selector only if a user wrote it", () => {
        const spec = {
            selector: { matchLabels: { "batch.kubernetes.io/controller-uid": "1" } },
            template: { metadata: { labels: { "batch.kubernetes.io/controller-uid": "1", app: "copy" } } },
        };
        assert.deepEqual(declaredPart("batch/v1", "Job", { spec }), {
            spec: { template: { metadata: { labels: { app: "copy" } } } },
        });
        const manual = { ...spec, manualSelector: true };
        assert.deepEqual(declaredPart("batch/v1", "Job", { spec: manual }), { spec: manual });
    });

    it("keeps a PVC's volume name only if a user chose it", () => {
        const spec = { volumeName: "disk-1", storageClassName: "fast" };
        const annotations = { "pv.kubernetes.io/bound-by-controller": "yes" };
        assert.deepEqual(declaredPart("v1", "PersistentVolumeClaim", { metadata: { annotations }, spec }), {
            spec: { storageClassName: "fast" },
        });
        assert.deepEqual(declaredPart("v1", "PersistentVolumeClaim", { spec }), { spec });
    });

    it("keeps a volume reserved for its PVC", () => {
        const claimRef = { namespace: "shop", name: "data", uid: "1", resourceVersion: "2" };
        assert.deepEqual(declaredPart("v1", "PersistentVolume", { spec: { claimRef } }), {
            spec: { claimRef: { namespace: "shop", name: "data" } },
        });
    });

    it("has replicas unless an autoscaler sets them", () => {
        const scaledBy = (manager: string) => ({ managedFields: [{ manager, subresource: "scale" }] });
        const spec = { replicas: 7, paused: false };
        assert.deepEqual(declaredPart("apps/v1", "Deployment", { metadata: scaledBy("kubectl"), spec }), { spec });
        assert.deepEqual(
            declaredPart("apps/v1", "Deployment", { metadata: scaledBy("kube-controller-manager"), spec }),
            {
                spec: { paused: false },
            },
        );
    });

    it("omits CA bundles that cert-manager injects", () => {
        const webhooks = [{ name: "a", clientConfig: { caBundle: "QQ==", service: {} } }];
        const kind = ["admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration"] as const;
        const annotations = { "cert-manager.io/inject-ca-from": "shop/web" };
        assert.deepEqual(declaredPart(...kind, { webhooks }), { webhooks });
        assert.deepEqual(declaredPart(...kind, { metadata: { annotations }, webhooks }), {
            metadata: { annotations },
            webhooks: [{ name: "a", clientConfig: { service: {} } }],
        });
    });

    it("omits service account tokens and aggregated rules", () => {
        const type = "kubernetes.io/service-account-token";
        assert.deepEqual(declaredPart("v1", "Secret", { type, data: { token: "QQ==" } }), { type });
        assert.deepEqual(declaredPart("v1", "Secret", { type: "Opaque", data: {} }), { type: "Opaque", data: {} });
        const rules = [{ verbs: ["get"] }];
        const role = ["rbac.authorization.k8s.io/v1", "ClusterRole"] as const;
        assert.deepEqual(declaredPart(...role, { rules, aggregationRule: {} }), { aggregationRule: {} });
        assert.deepEqual(declaredPart(...role, { rules }), { rules });
    });
});
