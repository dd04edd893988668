import type { EvictablePod } from "../../cluster/pods";
import type { ClusterReads } from "./clusterReads";
import type { Deployment, DeploymentSpec, TemplateSpec } from "./deployment";
import { toleratesCordon } from "./podView";
import { quotaObstacle } from "./quotas";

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

/** Why a Deployment cannot start a new pod on another node before its only pod terminates; empty if it can. */
export async function surgeObstacle(
    reads: ClusterReads,
    { spec, status }: Deployment,
    pod: EvictablePod,
): Promise<string> {
    const template = spec?.template?.spec;
    if (spec === undefined || template === undefined) return "has no template";
    const found = OBSTACLES.find(([, applies]) => applies(spec, template));
    if (found !== undefined) return found[0];
    const claims = (template.volumes ?? []).flatMap(
        ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [],
    );
    const exclusive = await Promise.all(
        claims.map(async (name) => ((await allowsMultiAttach(reads, pod.namespace, name)) ? [] : [name])),
    );
    const [claim] = exclusive.flat();
    if (claim !== undefined) return `has the PVC ${claim}, which only one node at a time can use`;
    // A rollout in progress has already created the new pod.
    return (status?.replicas ?? 0) > 1 ? "" : quotaObstacle(reads, pod, template);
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
