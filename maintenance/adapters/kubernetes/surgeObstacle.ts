import type { V1Deployment, V1DeploymentSpec } from "@kubernetes/client-node";
import { specSurgeObstacle, writableSharedVolumes } from "../../../policies/graph/rollouts";
import type { Value } from "../../../policies/graph/value";
import type { EvictablePod } from "../../ports/pods";
import type { ClusterReads } from "../../ports/clusterReads";
import { labelTest } from "../../drain/objects/labelSelector";
import { quotaObstacle } from "../../drain/scheduling/quotas";

/**
 * Why a Deployment cannot start a new pod on another node before its only pod terminates; empty if it can.
 * @param mayShare whether both pods may write to the same volume
 */
export async function surgeObstacle(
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
