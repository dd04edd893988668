import { orUndefined } from "../ports/apiErrors";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { readBody } from "../adapters/kubernetes/client/apiRead";
import type { ClusterReads, Resources } from "../ports/clusterReads";

/** The kind of each resource that the workload rules read. */
export const RULE_INPUTS: ReadonlyMap<keyof Resources, string> = new Map([
    ["v1/pods", "Pod"],
    ["v1/replicationcontrollers", "ReplicationController"],
    ["v1/services", "Service"],
    ["apps/v1/daemonsets", "DaemonSet"],
    ["apps/v1/deployments", "Deployment"],
    ["apps/v1/statefulsets", "StatefulSet"],
    ["autoscaling/v2/horizontalpodautoscalers", "HorizontalPodAutoscaler"],
    ["batch/v1/cronjobs", "CronJob"],
    ["batch/v1/jobs", "Job"],
    ["networking.k8s.io/v1/ingresses", "Ingress"],
    ["policy/v1/poddisruptionbudgets", "PodDisruptionBudget"],
    ["autoscaling.k8s.io/v1/verticalpodautoscalers", "VerticalPodAutoscaler"],
    ["gateway.networking.k8s.io/v1/grpcroutes", "GRPCRoute"],
    ["gateway.networking.k8s.io/v1/httproutes", "HTTPRoute"],
    ["keda.sh/v1alpha1/scaledobjects", "ScaledObject"],
]);

/** The API versions of custom resources, which a cluster may lack. */
const OPTIONAL = ["autoscaling.k8s.io/v1", "gateway.networking.k8s.io/v1", "keda.sh/v1alpha1"];

/** A cluster's objects as their manifests would have them: the items of a list lack `apiVersion` and `kind`. */
export async function liveObjects(api: ApiCaller, reads: ClusterReads): Promise<object[]> {
    const lists = [...RULE_INPUTS].map(async ([resource, kind]) => {
        const apiVersion = resource.slice(0, resource.lastIndexOf("/"));
        if (OPTIONAL.includes(apiVersion) && (await isAbsent(api, apiVersion, kind))) return [];
        return (await reads.list(resource)).map((object) => ({ ...object, apiVersion, kind }));
    });
    return (await Promise.all(lists)).flat();
}

/** By discovery, which every user may read. A list would fail for a missing permission, installed or not. */
async function isAbsent(api: ApiCaller, apiVersion: string, kind: string): Promise<boolean> {
    try {
        const body = await orUndefined(readBody(api, { path: `/apis/${apiVersion}` }));
        const { resources = [] } = JSON.parse(body?.toString() ?? "{}") as { resources?: readonly { kind: string }[] };
        return !resources.some((resource) => resource.kind === kind);
    } catch {
        return false;
    }
}
