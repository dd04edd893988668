import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { testCa } from "../../fakes/testCertificates";
import type { ClusterLab } from "../clusterLab";
import { applyObjects, kubectlOk } from "./pods";

const NAME = "policy";
const IMAGE = imageReference("agnhost");
const metadata = (name: string) => ({ name, namespace: NAME });

/** On the host of the store's pod. It has a line for each start and each clean stop. */
export const STORE_LOG = "/var/tmp/policy-store/log";

/**
 * Installs an admission webhook that fails closed on nodes and pods, and is ready only while its store is. The store
 * has a volume, so a shutdown deletes its pod, whose replacement needs the uncordon, which needs the webhook.
 */
export async function installPolicy(lab: ClusterLab, node: string): Promise<void> {
    await applyObjects(lab, store(node));
    const address = await kubectlOk(lab, "-n", NAME, "get", "service", "store", "-o", "jsonpath={.spec.clusterIP}");
    const ca = testCa();
    await applyObjects(lab, backend(address, ca.issue(`${NAME}.${NAME}.svc`, new Date(Date.now() + 86_400_000))));
    await kubectlOk(lab, "-n", NAME, "rollout", "status", "deployment", NAME, "--timeout=180s");
    const webhook = {
        name: "policy.quorate.test",
        clientConfig: { service: { ...metadata(NAME), port: 8443, path: "/custom-resource" }, caBundle: btoa(ca.pem) },
        rules: [
            { apiGroups: [""], apiVersions: ["v1"], resources: ["nodes", "pods"], operations: ["CREATE", "UPDATE"] },
        ],
        namespaceSelector: {
            matchExpressions: [{ key: "kubernetes.io/metadata.name", operator: "NotIn", values: [NAME] }],
        },
        failurePolicy: "Fail",
        timeoutSeconds: 3,
        sideEffects: "None",
        admissionReviewVersions: ["v1"],
    };
    const type = { apiVersion: "admissionregistration.k8s.io/v1", kind: "ValidatingWebhookConfiguration" };
    await applyObjects(lab, [{ ...type, metadata: { name: NAME }, webhooks: [webhook] }]);
}

/** Removes what {@link installPolicy} has installed. */
export async function removePolicy(lab: ClusterLab): Promise<void> {
    for (const kind of ["validatingwebhookconfiguration", "namespace", "persistentvolume"])
        await kubectlOk(lab, "delete", kind, NAME, "--ignore-not-found", "--timeout=120s");
}

function store(node: string): object[] {
    const labels = { app: "store" };
    const common = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
    const onNode = { matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] };
    // The lab's images have no shell, so the pod uses that of its host.
    const binaries = Object.entries({ "/usr": "/usr", "/lib": "/usr/lib", "/lib64": "/usr/lib64" });
    const script = `trap '/usr/bin/sleep 3; echo stopped >>/data/log; exit' TERM; echo started >>/data/log
        /agnhost netexec --http-port=8080 & wait`;
    const container = {
        name: "store",
        image: IMAGE,
        command: ["/usr/bin/bash", "-c", script],
        volumeMounts: [
            { name: "data", mountPath: "/data" },
            ...binaries.map(([mountPath], index) => ({ name: `v${index}`, mountPath, readOnly: true })),
        ],
    };
    const spec = {
        affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [onNode] } } },
        containers: [container],
        volumes: [
            { name: "data", persistentVolumeClaim: { claimName: "store" } },
            ...binaries.map(([, path], index) => ({ name: `v${index}`, hostPath: { path } })),
        ],
    };
    const hostPath = { path: STORE_LOG.replace("/log", ""), type: "DirectoryOrCreate" };
    return [
        {
            apiVersion: "v1",
            kind: "Namespace",
            metadata: { name: NAME, labels: { "pod-security.kubernetes.io/enforce": "privileged" } },
        },
        {
            apiVersion: "v1",
            kind: "PersistentVolume",
            metadata: { name: NAME },
            spec: { ...common, capacity: { storage: "1Mi" }, claimRef: metadata("store"), hostPath },
        },
        {
            apiVersion: "v1",
            kind: "PersistentVolumeClaim",
            metadata: metadata("store"),
            spec: { ...common, volumeName: NAME, resources: { requests: { storage: "1Mi" } } },
        },
        {
            apiVersion: "v1",
            kind: "Service",
            metadata: metadata("store"),
            spec: { selector: labels, ports: [{ port: 8080 }] },
        },
        {
            apiVersion: "policy/v1",
            kind: "PodDisruptionBudget",
            metadata: metadata("store"),
            spec: { minAvailable: 1, selector: { matchLabels: labels } },
        },
        {
            apiVersion: "apps/v1",
            kind: "StatefulSet",
            metadata: metadata("store"),
            spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
        },
    ];
}

function backend(storeAddress: string, identity: object): object[] {
    const labels = { app: NAME };
    const container = {
        name: NAME,
        image: IMAGE,
        args: ["webhook", "--tls-cert-file=/tls/cert", "--tls-private-key-file=/tls/key", "--port=8443"],
        readinessProbe: { tcpSocket: { host: storeAddress, port: 8080 }, periodSeconds: 2 },
        volumeMounts: [{ name: "tls", mountPath: "/tls" }],
    };
    const spec = { containers: [container], volumes: [{ name: "tls", secret: { secretName: NAME } }] };
    return [
        { apiVersion: "v1", kind: "Secret", metadata: metadata(NAME), stringData: identity },
        {
            apiVersion: "v1",
            kind: "Service",
            metadata: metadata(NAME),
            spec: { selector: labels, ports: [{ port: 8443 }] },
        },
        {
            apiVersion: "apps/v1",
            kind: "Deployment",
            metadata: metadata(NAME),
            spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
        },
    ];
}
