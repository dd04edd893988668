import type { AppsV1Api, ConfigurationOptions } from "@kubernetes/client-node";
import pLimit from "p-limit";
import { ownerKey } from "../../cluster/evictionQueues";
import type { EvictablePod, EvictedPod } from "../../cluster/pods";
import type { AbandonedPod, RolloutControl, SinglePod } from "../../cluster/rollouts";
import { groupBy } from "../../../model/groupBy";
import type { ApiCaller } from "./apiCaller";
import { retryOnConflict } from "./retryOnConflict";
import { k8s } from "./client";
import { freshReads, type ClusterReads } from "./clusterReads";
import { RESTARTED_AT, type Deployment } from "./deployment";
import { MERGE_PATCH } from "./nodeControl";
import { wantedPods } from "./podOwners";
import { surgeObstacle } from "./surgeObstacle";

/** Concurrent requests. */
const PARALLEL = 20;
const DEPLOYMENT = "Deployment/";

/** Deployments over the Kubernetes API. @param reads the source of reads, which may be cached */
export function openRolloutControl(api: ApiCaller, reads: ClusterReads = freshReads(api)): RolloutControl {
    return {
        async singles(pods) {
            const limit = pLimit(PARALLEL);
            const alone = [...groupBy(pods, ownerKey).values()].flatMap((siblings) =>
                siblings.length === 1 ? siblings : [],
            );
            return (await Promise.all(alone.map((pod) => limit(() => single(reads, pod))))).flat();
        },
        async unfinished(pods) {
            const owners = new Map(pods.map((pod) => [`${pod.namespace}/${pod.owner}`, pod]));
            const found = await Promise.all([...owners.values()].map((pod) => deploymentOf(reads, pod)));
            return found.flatMap((deployment) => (deployment === undefined ? [] : lacking(deployment)));
        },
        async abandoned(pods) {
            const limit = pLimit(PARALLEL);
            return (await Promise.all(pods.map((pod) => limit(() => abandoned(reads, pod))))).flat();
        },
        restart: (pod, at) => restart(api, pod, at),
    };
}

/** Returns the pod if it is its owner's only replica, and is not terminating. */
async function single(reads: ClusterReads, pod: EvictablePod): Promise<SinglePod[]> {
    const { namespace, name, uid, owner, node } = pod;
    const deployment = await deploymentOf(reads, pod);
    const wanted = deployment === undefined ? await wantedPods(reads, pod) : (deployment.spec?.replicas ?? 1);
    if (wanted !== 1) return [];
    if (!(await isStaying(reads, pod))) return [];
    const obstacle = deployment === undefined ? "is not a Deployment" : await surgeObstacle(reads, deployment, pod);
    return [{ namespace, name, uid, owner, node, obstacle }];
}

/** Reads the pod last: a Deployment reports a complete rollout only after it has deleted the old pod. */
async function abandoned(reads: ClusterReads, pod: Omit<SinglePod, "obstacle">): Promise<AbandonedPod[]> {
    const deployment = await deploymentOf(reads, pod);
    const isPaused = deployment?.spec?.paused === true;
    if (deployment !== undefined && !isPaused && lacking(deployment).length > 0) return [];
    const reason = isPaused ? "was paused" : "was reverted, probably by a GitOps controller, an operator or a webhook";
    return (await isStaying(reads, pod)) ? [{ uid: pod.uid, reason }] : [];
}

async function isStaying(reads: ClusterReads, { namespace, name, uid }: Omit<SinglePod, "obstacle">): Promise<boolean> {
    const found = await reads.read("v1/pods", name, namespace);
    return found?.metadata?.uid === uid && found.metadata.deletionTimestamp === undefined;
}

/** Undefined if the Deployment is gone, or the owner is of another kind. */
async function deploymentOf(reads: ClusterReads, { namespace, owner }: EvictedPod): Promise<Deployment | undefined> {
    if (!owner.startsWith(DEPLOYMENT)) return undefined;
    const name = owner.slice(DEPLOYMENT.length);
    return reads.read("apps/v1/deployments", name, namespace);
}

/**
 * What `kubectl rollout status` would wait for, with anything that keeps the controller from creating pods, such as a
 * quota.
 */
function lacking({ metadata, spec, status }: Deployment): string[] {
    const name = `Deployment ${metadata?.namespace}/${metadata?.name}`;
    if ((status?.observedGeneration ?? 0) < (metadata?.generation ?? 0)) return [`${name} is being updated`];
    const wanted = spec?.replicas ?? 1;
    const { updatedReplicas: updated = 0, replicas = 0, availableReplicas: available = 0 } = status ?? {};
    const failure = status?.conditions?.find(({ type, status }) => type === "ReplicaFailure" && status === "True");
    const why = failure?.message === undefined ? "" : ` (${failure.message})`;
    if (updated < wanted) return [`${name} has created ${updated} of ${wanted} new pods${why}`];
    if (available < wanted) return [`${name} has ${available} of ${wanted} pods available`];
    if (replicas <= updated) return [];
    const isReady = available === replicas;
    return [`${name} ${isReady ? "still has its old pod" : "waits for its new pod to be available"}`];
}

function restart(api: ApiCaller, pod: EvictedPod, at: string): Promise<void> {
    return retryOnConflict(async () => {
        const deployment = await deploymentOf(freshReads(api), pod);
        if (deployment === undefined || lacking(deployment).length > 0) return;
        if (deployment.spec?.template?.metadata?.annotations?.[RESTARTED_AT] === at) return;
        const { namespace = "", name = "", resourceVersion } = deployment.metadata ?? {};
        const template = { metadata: { annotations: { [RESTARTED_AT]: at } } };
        const body = { metadata: { resourceVersion }, spec: { template } };
        const patch = (apps: AppsV1Api, o: ConfigurationOptions) =>
            apps.patchNamespacedDeployment({ namespace, name, body }, o);
        await api.call(k8s().AppsV1Api, patch, MERGE_PATCH);
    });
}
