import type { V1Deployment, V1DeploymentSpec } from "@kubernetes/client-node";
import pLimit from "p-limit";
import { specSurgeObstacle, writableSharedVolumes } from "../../../policies/graph/rollouts";
import type { Value } from "../../../policies/graph/value";
import { labelTest } from "../../drain/objects/labelSelector";
import { ownerKey, wantedPods } from "../../drain/objects/podOwners";
import { qualifiedName } from "../../drain/objects/podView";
import { quotaObstacle } from "../../drain/scheduling/quotas";
import { orEmpty } from "../../ports/apiErrors";
import type { ClusterReads } from "../../ports/clusterReads";
import type { EvictablePod } from "../../ports/pods";
import type { AbandonedPod, MovingPod, RolloutControl, SinglePod, SurgeSettings } from "../../ports/rollouts";
import type { ApiCaller } from "./client/apiCaller";
import { freshReads } from "./client/freshReads";
import { restartedAt } from "./deployment";
import { heldDeployments, restartDenial, rolloutChanges } from "./rolloutChanges";
import { deploymentOf, isStarting, isStaying, lacking, replicaFailure } from "./rolloutStatus";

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

/**
 * Why a Deployment cannot start a new pod on another node before its only pod terminates; empty if it can.
 * @param mayShare whether both pods may write to the same volume
 */
async function surgeObstacle(
    reads: ClusterReads,
    { spec, status }: V1Deployment,
    pod: EvictablePod,
    mayShare: boolean,
): Promise<string> {
    const template = spec?.template?.spec;
    if (spec === undefined || template === undefined) return "has no template";
    const found = specSurgeObstacle(spec as unknown as Value);
    if (found !== undefined) return found;
    if (status?.conditions?.some(({ type, status }) => type === "Progressing" && status === "False"))
        return "has a rollout that makes no progress";
    const domain = exclusiveDomain(spec, pod.namespace);
    if (domain !== undefined) return `allows only one pod in each ${domain} (podAntiAffinity)`;
    const claims = (template.volumes ?? []).flatMap(
        ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [],
    );
    const exclusive = await Promise.all(
        claims.map(async (name) => ((await allowsMultiAttach(reads, pod.namespace, name)) ? [] : [name])),
    );
    const [claim] = exclusive.flat();
    if (claim !== undefined) return `has the PVC ${claim}, which only one node at a time can use`;
    const [shared] = mayShare ? [] : writableSharedVolumes(template as unknown as Value);
    if (shared !== undefined)
        return `writes to the volume ${shared}, which a second pod could corrupt (--surge allows that)`;
    // A rollout in progress has already created the new pod.
    return (status?.replicas ?? 0) > 1 ? "" : quotaObstacle(reads, pod, template);
}

/** The topology key, wider than a node, in which the old pod keeps the new one from being scheduled. */
function exclusiveDomain({ template }: V1DeploymentSpec, namespace: string): string | undefined {
    const terms = template?.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    return terms.find(
        ({ topologyKey, labelSelector, namespaces = [namespace], matchLabelKeys = [] }) =>
            topologyKey !== "kubernetes.io/hostname" &&
            namespaces.includes(namespace) &&
            !matchLabelKeys.includes("pod-template-hash") &&
            labelSelector !== undefined &&
            labelTest(labelSelector)(template?.metadata?.labels ?? {}),
    )?.topologyKey;
}

/** The same test as the attach-detach controller's (`IsMultiAttachAllowed` in Kubernetes' pkg/volume/util). */
async function allowsMultiAttach(reads: ClusterReads, namespace: string, name: string): Promise<boolean> {
    const claim = await reads.read("v1/persistentvolumeclaims", name, namespace);
    return (claim?.status?.accessModes ?? claim?.spec?.accessModes ?? []).some((mode) => mode.endsWith("Many"));
}
