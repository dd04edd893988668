import pLimit from "p-limit";
import { ownerKey } from "../../drain/objects/awaitedOwners";
import type { EvictablePod } from "../../ports/pods";
import type { AbandonedPod, MovingPod, RolloutControl, SinglePod, SurgeSettings } from "../../ports/rollouts";
import type { ApiCaller } from "./client/apiCaller";
import type { ClusterReads } from "../../ports/clusterReads";
import { freshReads } from "./client/freshReads";
import { restartedAt } from "./deployment";
import { orEmpty } from "../../ports/apiErrors";
import { wantedPods } from "../../drain/objects/podOwners";
import { heldDeployments, restartDenial, rolloutChanges } from "./rolloutChanges";
import { deploymentOf, isStarting, isStaying, lacking, replicaFailure } from "./rolloutStatus";
import { surgeObstacle } from "./surgeObstacle";
import { qualifiedName } from "../../drain/objects/podView";

/** Concurrent requests. */
const PARALLEL = 20;

/** Deployments over the Kubernetes API. @param reads the source of reads, which may be cached */
export function openRolloutControl(api: ApiCaller, reads: ClusterReads = freshReads(api)): RolloutControl {
    return {
        singles(pods, settings) {
            const alone = [...Map.groupBy(pods, ownerKey).values()].flatMap((siblings) =>
                siblings.length === 1 ? siblings : [],
            );
            return ofEach(alone, (pod) => single(api, reads, pod, settings));
        },
        async unfinished(pods) {
            const owners = new Map(pods.map((pod) => [`${pod.namespace}/${pod.owner}`, pod]));
            const found = await Promise.all([...owners.values()].map((pod) => deploymentOf(reads, pod)));
            return found.flatMap((deployment) => (deployment === undefined ? [] : lacking(deployment)));
        },
        starting: (pods) =>
            ofEach(pods, async (pod) => {
                const deployment = await deploymentOf(reads, pod);
                return deployment !== undefined && isStarting(deployment) ? [pod.uid] : [];
            }),
        held: async () => (await orEmpty(heldDeployments(api))).map(qualifiedName),
        abandoned: (pods) => ofEach(pods, (pod) => abandoned(reads, pod)),
        ...rolloutChanges(api),
    };
}

async function ofEach<Pod, Result>(pods: readonly Pod[], read: (pod: Pod) => Promise<Result[]>): Promise<Result[]> {
    return (await pLimit(PARALLEL).map(pods, read)).flat();
}

/** Returns the pod if it is its owner's only replica, and is not terminating. */
async function single(
    api: ApiCaller,
    reads: ClusterReads,
    pod: EvictablePod,
    settings: SurgeSettings | undefined,
): Promise<SinglePod[]> {
    const { namespace, name, uid, owner, node } = pod;
    const deployment = await deploymentOf(reads, pod);
    const wanted = deployment === undefined ? await wantedPods(reads, pod) : (deployment.spec?.replicas ?? 1);
    if (wanted !== 1) return [];
    if (!(await isStaying(reads, pod))) return [];
    const identity = { namespace, name, uid, owner, node };
    if (deployment === undefined) return [{ ...identity, obstacle: "is not a Deployment" }];
    const obstacle = await surgeObstacle(reads, deployment, pod, settings?.surgeShared ?? false);
    const denial = obstacle === "" && settings?.surge ? await restartDenial(api, deployment, node) : undefined;
    if (denial !== undefined) return [{ ...identity, obstacle: `may not be restarted (${denial})` }];
    return [{ ...identity, obstacle, restartedAt: restartedAt(deployment) }];
}

/** Reads the pod last: a Deployment reports a complete rollout only after it has deleted the old pod. */
async function abandoned(reads: ClusterReads, pod: MovingPod): Promise<AbandonedPod[]> {
    const deployment = await deploymentOf(reads, pod);
    const failure = replicaFailure(deployment?.status);
    let reason = "";
    if (deployment?.spec?.paused === true) reason = "was paused";
    else if (deployment === undefined || lacking(deployment).length === 0)
        reason = "was reverted, probably by a GitOps controller, an operator or a webhook";
    else if (failure.includes("exceeded quota")) reason = `cannot create a second pod (${failure})`;
    return reason !== "" && (await isStaying(reads, pod)) ? [{ uid: pod.uid, reason }] : [];
}
