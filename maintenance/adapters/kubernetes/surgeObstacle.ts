import type { EvictablePod } from "../../cluster/pods";
import type { ClusterReads } from "./clusterReads";
import type { Deployment, DeploymentSpec, TemplateSpec } from "./deployment";
import { labelTest } from "./labelSelector";
import { toleratesCordon } from "./podView";
import { quotaObstacle } from "./quotas";
import { writableSharedVolumes } from "./sharedVolumes";

type Obstacle = readonly [why: string, applies: (deployment: DeploymentSpec, pod: TemplateSpec) => boolean];

/**
 * What keeps a single-replica Deployment from surging. A percentage is rounded up for maxSurge and down for
 * maxUnavailable, and both default to 25% (kubernetes.io/docs/concepts/workloads/controllers/deployment). A host port
 * is not listed: the new pod runs on another node, where an evicted pod's replacement would need the same port.
 */
const OBSTACLES: readonly Obstacle[] = [
    ["is paused", ({ paused }) => paused === true],
    ["has the strategy Recreate", ({ strategy }) => strategy?.type === "Recreate"],
    ["allows no surge", ({ strategy }) => podCount(strategy?.rollingUpdate?.maxSurge ?? "25%", Math.ceil) < 1],
    [
        "allows the old pod to terminate first (maxUnavailable)",
        ({ strategy }) => podCount(strategy?.rollingUpdate?.maxUnavailable ?? "25%", Math.floor) > 0,
    ],
    [
        "has pods that tolerate the cordon, so the new pod may be scheduled on the same node",
        (_, { tolerations = [] }) => toleratesCordon({ spec: { tolerations } }),
    ],
    ["sets nodeName in its pod template", (_, { nodeName }) => nodeName !== undefined],
];

/**
 * Why a Deployment cannot start a new pod on another node before its only pod terminates; empty if it can.
 * @param mayShare whether both pods may write to the same volume
 */
export async function surgeObstacle(
    reads: ClusterReads,
    { spec, status }: Deployment,
    pod: EvictablePod,
    mayShare: boolean,
): Promise<string> {
    const template = spec?.template?.spec;
    if (spec === undefined || template === undefined) return "has no template";
    const found = OBSTACLES.find(([, applies]) => applies(spec, template));
    if (found !== undefined) return found[0];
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
    const [shared] = mayShare ? [] : writableSharedVolumes(template);
    if (shared !== undefined)
        return `writes to the volume ${shared}, which a second pod could corrupt (--surge allows that)`;
    // A rollout in progress has already created the new pod.
    return (status?.replicas ?? 0) > 1 ? "" : quotaObstacle(reads, pod, template);
}

/** The topology key, wider than a node, in which the old pod keeps the new one from being scheduled. */
function exclusiveDomain({ template }: DeploymentSpec, namespace: string): string | undefined {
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

/** Resolves a number, or a percentage of one replica. */
function podCount(value: number | string, round: (share: number) => number): number {
    return typeof value === "number" ? value : round(Number.parseFloat(value) / 100);
}

/** The same test as the attach-detach controller's (`IsMultiAttachAllowed` in Kubernetes' pkg/volume/util). */
async function allowsMultiAttach(reads: ClusterReads, namespace: string, name: string): Promise<boolean> {
    const claim = await reads.read("v1/persistentvolumeclaims", name, namespace);
    return (claim?.status?.accessModes ?? claim?.spec?.accessModes ?? []).some((mode) => mode.endsWith("Many"));
}
