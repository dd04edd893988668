import { writeFileSync } from "node:fs";
import path from "node:path";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { untilPrinted, type ClusterLab } from "../clusterLab";
import { blockingBudget, kubectlOk, startIdle } from "../cluster/pods";
import { DENIAL } from "./guard";

/** The pods that are hard to drain, and the reason that a plan must give for each. */
export const NAMED: Readonly<Record<string, RegExp>> = {
    "a webhook that denies its eviction": new RegExp(
        `guarded/locked on w1 cannot be evicted .*denied the request: ${DENIAL}`,
    ),
    "a finalizer": /kept\/clinging on w3 leaves its node only when its finalizer quorate.test\/kept is removed/,
    "a namespace that is being deleted": /leaving\/last\b.* blocks the deletion of its namespace/,
    "a PDB at its limit": /PodDisruptionBudget default\/idle blocks pod default\/counted on w1/,
    "a local volume": /default\/ledger-0 on w2 has the volume ledger, which no other node can reach/,
    "a DaemonSet with volumes": /DaemonSet scribe\b.* volume of default\/scribe\b/,
    "a Job without retries": /default\/errand on w3: is the last attempt of Job errand \(backoffLimit 0\)/,
};

const FINALIZER = "quorate.test/kept";

/**
 * w1 has the pods that cannot be evicted, w2 a pod that can run nowhere else, and w3 the pods whose eviction loses
 * something. w3 also has a finished pod whose finalizer blocks the deletion of its namespace, which must not block a
 * reboot. Every worker has a DaemonSet pod with a volume that stays attached.
 */
export async function startAwkwardPods(lab: ClusterLab): Promise<void> {
    for (const namespace of ["guarded", "kept", "leaving"]) {
        await kubectlOk(lab, "create", "namespace", namespace);
        const account = ["-n", namespace, "serviceaccount/default"];
        await kubectlOk(lab, "wait", "--for=create", ...account, "--timeout=30s");
    }
    await startIdle(lab, [
        { name: "locked", node: "w1", namespace: "guarded" },
        { name: "clinging", node: "w3", namespace: "kept", finalizer: FINALIZER },
        { name: "last", node: "w3", namespace: "leaving", finalizer: FINALIZER },
        { name: "counted", node: "w1" },
    ]);
    await lab.on("w2", "mkdir -p /var/lib/ledger");
    const file = path.join(lab.state, "awkward.json");
    const items = [...ledger("w2"), errand("w3"), ...scribe(["w1", "w2", "w3"])];
    writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    await kubectlOk(lab, "apply", "-f", file);
    for (const owner of ["statefulset/ledger", "daemonset/scribe"]) {
        await kubectlOk(lab, "rollout", "status", owner, "--timeout=120s");
    }
    await kubectlOk(lab, "wait", "--for=condition=Ready", "pod", "-l", "app=errand", "--timeout=120s");
    await kubectlOk(lab, "delete", "namespace", "leaving", "--wait=false");
    const phase = ["-n", "leaving", "get", "pod", "last", "-o", "jsonpath={.status.phase}"];
    await untilPrinted("its last pod to end", 90_000, () => lab.kubectl(...phase), /^(Succeeded|Failed)$/);
    await kubectlOk(lab, "apply", "-f", blockingBudget(lab, 1));
    const counted = ["get", "pdb", "idle", "-o", "jsonpath={.status.currentHealthy}"];
    await untilPrinted("the budget to count its pod", 20_000, () => lab.kubectl(...counted), /^1$/);
}

/** A database on one node's local disk. */
function ledger(node: string): readonly object[] {
    const place = { key: "kubernetes.io/hostname", operator: "In", values: [node] };
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [place] }] } };
    const source = { local: { path: "/var/lib/ledger" }, nodeAffinity };
    const spec = { replicas: 1, serviceName: "ledger", ...running("ledger", "ledger") };
    return [
        ...volume("ledger", "ReadWriteOnce", source),
        { apiVersion: "apps/v1", kind: "StatefulSet", metadata: metadataOf("ledger"), spec },
    ];
}

/** A Job that fails permanently if its pod is terminated. */
function errand(node: string): object {
    const { template } = running("errand");
    const place = { restartPolicy: "Never", nodeSelector: { "kubernetes.io/hostname": node } };
    const spec = { backoffLimit: 0, template: { ...template, spec: { ...template.spec, ...place } } };
    return { apiVersion: "batch/v1", kind: "Job", metadata: metadataOf("errand"), spec };
}

/** No CSI driver attaches this volume: its objects only declare it attached to these nodes. */
function scribe(nodes: readonly string[]): readonly object[] {
    const source = { hostPath: { path: "/var/lib/scribe", type: "DirectoryOrCreate" } };
    return [
        ...volume("scribe", "ReadWriteMany", source),
        { apiVersion: "apps/v1", kind: "DaemonSet", metadata: metadataOf("scribe"), spec: running("scribe", "scribe") },
        ...nodes.map((nodeName) => ({
            apiVersion: "storage.k8s.io/v1",
            kind: "VolumeAttachment",
            metadata: { name: `scribe-${nodeName}` },
            spec: { attacher: "quorate.test", nodeName, source: { persistentVolumeName: "scribe" } },
        })),
    ];
}

/** A PersistentVolume and its bound PVC. */
function volume(name: string, mode: string, source: object): readonly object[] {
    const size = { storage: "1Mi" };
    const common = { accessModes: [mode], storageClassName: "" };
    const claimRef = { namespace: "default", name };
    return [
        {
            apiVersion: "v1",
            kind: "PersistentVolume",
            metadata: { name },
            spec: { ...common, capacity: size, claimRef, ...source },
        },
        {
            apiVersion: "v1",
            kind: "PersistentVolumeClaim",
            metadata: metadataOf(name),
            spec: { ...common, volumeName: name, resources: { requests: size } },
        },
    ];
}

/** The selector and template of idle pods. @param claim a PVC to mount */
function running(app: string, claim?: string) {
    const mounts = claim === undefined ? {} : { volumeMounts: [{ name: "data", mountPath: "/data" }] };
    const volumes = claim === undefined ? [] : [{ name: "data", persistentVolumeClaim: { claimName: claim } }];
    const containers = [{ name: app, image: imageReference("agnhost"), args: ["pause"], ...mounts }];
    return {
        selector: { matchLabels: { app } },
        template: { metadata: { labels: { app } }, spec: { terminationGracePeriodSeconds: 1, containers, volumes } },
    };
}

function metadataOf(name: string) {
    return { name, namespace: "default" };
}
