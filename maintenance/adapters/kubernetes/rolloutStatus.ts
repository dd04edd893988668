import type { V1Deployment, V1DeploymentStatus } from "@kubernetes/client-node";
import type { EvictedPod, PodIdentity } from "../../ports/pods";
import type { ClusterReads } from "../../ports/clusterReads";
import { redact } from "../../base/redact";

const DEPLOYMENT = "Deployment/";
/** Enough to notice that a new pod is ready, and to pause kubelet. */
const NOTICE_SECONDS = 5;

/** Whether the pod exists, and is not terminating. */
export async function isStaying(reads: ClusterReads, { namespace, name, uid }: PodIdentity): Promise<boolean> {
    const found = await reads.read("v1/pods", name, namespace);
    return found?.metadata?.uid === uid && found.metadata.deletionTimestamp === undefined;
}

/** Undefined if the Deployment is gone, or the owner is of another kind. */
export async function deploymentOf(
    reads: ClusterReads,
    { namespace, owner }: EvictedPod,
): Promise<V1Deployment | undefined> {
    if (!owner.startsWith(DEPLOYMENT)) return undefined;
    const name = owner.slice(DEPLOYMENT.length);
    return reads.read("apps/v1/deployments", name, namespace);
}

/**
 * What `kubectl rollout status` would wait for, with anything that keeps the controller from creating pods, such as a
 * quota.
 */
export function lacking({ metadata, spec, status }: V1Deployment): string[] {
    const name = `Deployment ${metadata?.namespace}/${metadata?.name}`;
    if ((status?.observedGeneration ?? 0) < (metadata?.generation ?? 0)) return [`${name} is being updated`];
    const wanted = spec?.replicas ?? 1;
    const { updatedReplicas: updated = 0, replicas = 0, availableReplicas: available = 0 } = status ?? {};
    const failure = replicaFailure(status);
    const why = failure === "" ? "" : ` (${failure})`;
    if (updated < wanted) return [`${name} has created ${updated} of ${wanted} new pods${why}`];
    if (available < wanted) return [`${name} has ${available} of ${wanted} pods available`];
    if (replicas <= updated) return [];
    const isReady = available === replicas;
    return [`${name} ${isReady ? "still has its old pod" : "waits for its new pod to be available"}`];
}

/** Why the controller cannot create a pod; empty if it can. */
export function replicaFailure(status: V1DeploymentStatus | undefined): string {
    const failure = status?.conditions?.find(({ type, status }) => type === "ReplicaFailure" && status === "True");
    return redact(failure?.message ?? "");
}

/** Whether a rollout waits for its new pod, and will keep the old one for some seconds after the new one is ready. */
export function isStarting(deployment: V1Deployment): boolean {
    const { metadata, spec, status } = deployment;
    if ((spec?.minReadySeconds ?? 0) < NOTICE_SECONDS || lacking(deployment).length === 0) return false;
    const { observedGeneration = 0, replicas = 0, updatedReplicas = 0, readyReplicas = 0 } = status ?? {};
    return observedGeneration < (metadata?.generation ?? 0) || updatedReplicas === 0 || readyReplicas < replicas;
}
