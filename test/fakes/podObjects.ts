import type { EvictablePod } from "../../maintenance/ports/pods";
import { DRAIN_LABEL, STORAGE_FIRST } from "../../model/drainLabel";

/** The object of a pod that a drain sees like this. Its owner controls it directly, and selects it by the label `app`. */
export function podObject(pod: Partial<EvictablePod>, spec: object = {}) {
    const { namespace = "shop", name, uid = name, node, owner = "", claims = [], serves = true, requests } = pod;
    const [type = "", app] = owner.split("/");
    const [kind, ...group] = type.split(".");
    const controller = { apiVersion: `${group.join(".") || "apps"}/v1`, kind, name: app, uid: owner, controller: true };
    const preStop = pod.sleepSeconds ? { sleep: { seconds: pod.sleepSeconds } } : pod.isTimedByKubelet && { exec: {} };
    const resources = { requests: { cpu: `${requests?.cpu ?? 0}m`, memory: `${requests?.memory ?? 0}` } };
    return {
        metadata: {
            ...{ namespace, name, uid },
            labels: { ...(app && { app }), ...(pod.storage && { [DRAIN_LABEL]: STORAGE_FIRST }) },
            ownerReferences: app ? [controller] : [],
            // Far from overdue, on any clock.
            ...(pod.ending && { deletionTimestamp: "2100-01-01T00:00:00Z" }),
        },
        spec: {
            nodeName: node,
            containers: [{ name: "app", resources, lifecycle: { preStop } }],
            volumes: claims.map((claim) => ({
                name: claim,
                persistentVolumeClaim: { claimName: claim.split("/")[1] },
            })),
            tolerations: pod.toleratesCordon ? [{ operator: "Exists" }] : [],
            terminationGracePeriodSeconds: pod.graceSeconds ?? 0,
            ...spec,
        },
        status: {
            phase: "Running",
            ...(pod.started !== false && { startTime: "2026-01-01T00:00:00Z" }),
            conditions: [{ type: "Ready", status: serves ? "True" : "False" }],
        },
    };
}

/** A Deployment or a StatefulSet, as the owner of {@link podObject}. */
export function ownerObject(name: string, replicas: number, availableReplicas = replicas, namespace = "shop") {
    return {
        metadata: { namespace, name },
        spec: { replicas, selector: { matchLabels: { app: name } } },
        status: { availableReplicas },
    };
}

/** A Service's EndpointSlice, with these pods as ready endpoints. */
export function sliceObject(service: string, pods: readonly Partial<EvictablePod>[], protocol = "TCP") {
    return {
        metadata: {
            namespace: pods[0]?.namespace ?? "shop",
            name: service,
            labels: { "kubernetes.io/service-name": service },
        },
        ports: [{ name: "http", protocol }],
        endpoints: pods.map(({ name, uid = name, node }) => ({
            addresses: ["192.0.2.1"],
            targetRef: { name, uid },
            nodeName: node,
        })),
    };
}

/** The fields of a pod's spec with which it writes to a volume of this source, at `/<name>`. */
export function writingTo(name: string, source: object = { emptyDir: {} }) {
    return {
        containers: [{ name: "app", volumeMounts: [{ name, mountPath: `/${name}` }] }],
        volumes: [{ name, ...source }],
    };
}

/** The status of a pod that fits on no node while one is cordoned. */
export function unschedulableStatus(reason: string) {
    const message = `1 node(s) were unschedulable, ${reason}`;
    return {
        phase: "Pending",
        conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message }],
    };
}
