import type { LivePod } from "./live";
import { localVolumes, mountsOf } from "./localState";
import { kindOf } from "./resource";
import { selectsLabels } from "./selectors";
import { UNKNOWN, type Value, at, fields, isAbsent, items, possibleItems, text } from "./value";
import { HOST_NAME, type PodSource, allContainersOf, isPinned } from "./workloads";

type Obstacle = readonly [why: string, applies: (spec: Value, podSpec: Value) => boolean];

/**
 * What keeps a Deployment from surging. A host port is not listed: the new pod runs on another node,
 * where an evicted pod's replacement would need the same port.
 */
const OBSTACLES: readonly Obstacle[] = [
    ["has the strategy Recreate", usesRecreate],
    ["has maxSurge 0", (spec) => rolloutLimit(spec, "maxSurge", 1) === 0],
    [
        "has pods that tolerate the cordon, so the new pod may be scheduled on the same node",
        (_, podSpec) => items(at(podSpec, "tolerations")).some(toleratesCordon),
    ],
    ["sets nodeName in its pod template", (_, podSpec) => !isAbsent(at(podSpec, "nodeName"))],
];

/** What in the spec of a Deployment keeps a new pod from starting first, as a clause. */
export function specSurgeObstacle(spec: Value): string | undefined {
    return OBSTACLES.find(([, applies]) => applies(spec, at(spec, "template", "spec")))?.[0];
}

/** Whether a Deployment's spec stops all old pods before it starts a new one. */
export function usesRecreate(spec: Value): boolean {
    return at(spec, "strategy", "type") === "Recreate";
}

/**
 * A limit of a Deployment's rolling update, in pods; undefined while unknown. Both default to 25%, which is rounded up
 * for maxSurge and down for maxUnavailable (kubernetes.io/docs/concepts/workloads/controllers/deployment).
 */
export function rolloutLimit(spec: Value, key: "maxSurge" | "maxUnavailable", replicas: number): number | undefined {
    const limit = at(spec, "strategy", "rollingUpdate", key) ?? "25%";
    if (typeof limit !== "string") return typeof limit === "number" ? limit : undefined;
    return (key === "maxSurge" ? Math.ceil : Math.floor)((Number.parseFloat(limit) * replicas) / 100);
}

/** Whether its pods mount a PVC that they can write to, or may. */
export function hasClaims({ podSpec }: PodSource): boolean {
    const volumes = at(podSpec, "volumes");
    const claims = items(volumes).map((volume) => at(volume, "persistentVolumeClaim"));
    return volumes === UNKNOWN || claims.some((claim) => !isAbsent(claim) && at(claim, "readOnly") !== true);
}

/** Volume types that belong to one pod, or that it cannot change. */
const PRIVATE = ["name", "configMap", "secret", "projected", "downwardAPI", "emptyDir", "ephemeral", "image"];
/** Any other path of a host may be a network file system that all nodes mount. */
const OF_ONE_HOST = /^\/($|(dev|etc|lib|proc|run|sys|tmp|usr|var\/(run|log|lib\/kubelet))(\/|$))/;

/** The volumes that a pod writes to, and that a second pod on another node may see too. */
export function writableSharedVolumes(podSpec: Value): string[] {
    const isShared = ([type, source]: readonly [string, Value]): boolean =>
        type === "hostPath" && !isAbsent(source)
            ? !OF_ONE_HOST.test(text(at(source, "path")) ?? "")
            : !PRIVATE.includes(type) && !isAbsent(source) && at(source, "readOnly") !== true;
    return items(at(podSpec, "volumes"))
        .filter((volume) => fields(volume).some(isShared))
        .map((volume) => text(at(volume, "name")) ?? "")
        .filter((name) => mountsOf(allContainersOf(podSpec), name).some(({ isWritable }) => isWritable));
}

/**
 * Whether a run starts the replacement of this workload's only pod first. A manifest must show that nothing prevents it.
 * @param isWanted it has clients, or a PDB
 */
export function startsReplacementFirst({ resource, podSpec, labels }: PodSource, isWanted: boolean): boolean {
    if (resource.live !== undefined) return resource.live.pods.some(({ surgeObstacle }) => surgeObstacle === "");
    const apart = at(podSpec, "affinity", "podAntiAffinity", "requiredDuringSchedulingIgnoredDuringExecution");
    const excludesItsZone = (term: Value): boolean =>
        at(term, "topologyKey") !== HOST_NAME && selectsLabels(at(term, "labelSelector"), labels) !== "no";
    return (
        isWanted &&
        kindOf(resource) === "Deployment" &&
        specSurgeObstacle(at(resource.properties, "spec")) === undefined &&
        !isPinned(podSpec) &&
        !possibleItems(apart).some(excludesItsZone) &&
        possibleItems(at(podSpec, "volumes")).every((volume) => isAbsent(at(volume, "persistentVolumeClaim"))) &&
        writableSharedVolumes(podSpec).length === 0
    );
}

/**
 * `kept` if a second pod would be an instance of its own, or could corrupt the data of the first; `possible` if that
 * depends on an emptyDir whose files nobody has seen.
 */
export function stateOf(workload: PodSource): "kept" | "possible" | undefined {
    const { resource } = workload;
    if (!["Deployment", "ReplicaSet", "ReplicationController"].includes(kindOf(resource))) return "kept";
    const pods = resource.live?.pods ?? [];
    if (pods.some((pod) => pod.hasClaims) || hasClaims(workload) || usesRecreate(at(resource.properties, "spec")))
        return "kept";
    const volumes: LivePod["volumes"] = pods.length > 0 ? pods.flatMap((pod) => pod.volumes) : localVolumes(workload);
    const withData = volumes.filter(({ scratch }) => scratch === undefined);
    if (withData.some(({ kind, isSeen }) => kind !== "emptyDir" || isSeen)) return "kept";
    return withData.length > 0 ? "possible" : undefined;
}

function toleratesCordon(toleration: Value): boolean {
    const [key, effect] = [text(at(toleration, "key")) ?? "", text(at(toleration, "effect")) ?? ""];
    if (effect !== "" && effect !== "NoSchedule") return false;
    const isAnyValue = at(toleration, "operator") === "Exists";
    if (key === "") return isAnyValue;
    return key === "node.kubernetes.io/unschedulable" && (isAnyValue || !at(toleration, "value"));
}
