import type { V1Container, V1Pod, V1Service, V1Volume } from "@kubernetes/client-node";
import { isServingPort, isSidecarPolicy } from "../../../model/containers";
import { groupBy } from "../../../model/groupBy";
import type { PodRisks } from "../../cluster/impact";
import type { EvictablePod } from "../../cluster/pods";
import type { ClusterReads } from "./clusterReads";
import { orEmpty } from "./optionalList";
import { ownerNames } from "./podOwners";
import { serves } from "./podView";

const SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const DO_NOT_EVICT = [
    [SAFE_TO_EVICT, "false"],
    ["karpenter.sh/do-not-disrupt", "true"],
    ["karpenter.sh/do-not-evict", "true"],
] as const;

/** Mount paths of scratch files. A volume below /tmp was mounted for a purpose, such as /tmp/kafka-logs. */
const SCRATCH = /^(\/var)?\/tmp\/?$|^\/(run|var\/run|var\/cache|dev\/shm)(\/|$)/;
/** Host paths that belong to the node, not to the application. */
const OF_NODE = /^\/($|(dev|etc|lib|proc|run|sys|usr|var\/(run|log|lib\/kubelet))(\/|$))/;

/** The risks of evicting these pods, by UID. A pod that is gone has no entry. */
export async function podRisks(reads: ClusterReads, pods: readonly EvictablePod[]): Promise<Record<string, PodRisks>> {
    const [all, services] = await Promise.all([reads.list("v1/pods"), orEmpty(reads.list("v1/services"))]);
    const ready = all.filter(serves);
    const owners = (await ownerNames(reads, ready)).map((owner, i) => `${ready[i]?.metadata?.namespace}/${owner}`);
    const replicas = groupBy(owners, (key) => key);
    const byUid = new Map(all.map((pod) => [pod.metadata?.uid, pod as V1Pod]));
    const servicesIn = groupBy(services, ({ metadata }) => metadata?.namespace);
    const fragile = groupBy([...byUid.values()].filter(restartsAfterOneTimeout), ({ spec }) => spec?.nodeName);
    const risks: Record<string, PodRisks> = {};
    for (const { uid, namespace, owner } of pods) {
        const pod = byUid.get(uid);
        if (pod === undefined) continue;
        const annotation = DO_NOT_EVICT.find(([key, value]) => pod.metadata?.annotations?.[key] === value);
        risks[uid] = {
            readyReplicas: replicas.get(`${namespace}/${owner}`)?.length ?? 0,
            localVolumes: (pod.spec?.volumes ?? []).flatMap((volume) => localVolume(pod, volume)),
            unprobed: unprobed(pod, servicesIn.get(namespace) ?? []).map(({ name }) => name),
            runsToCompletion: owner.startsWith("Job/") || (pod.spec?.restartPolicy ?? "Always") !== "Always",
            pauseBlockers: fragile
                .get(pod.spec?.nodeName)
                ?.map(({ metadata }) => `${metadata?.namespace}/${metadata?.name}`),
            doNotEvict: annotation && `${annotation[0].split("/")[1]}: "${annotation[1]}"`,
        };
    }
    return risks;
}

/** Whether a pause of kubelet could restart a container: a probe that is in flight then times out. */
export function restartsAfterOneTimeout({ metadata, spec, status }: V1Pod): boolean {
    if (status?.phase !== "Running" || metadata?.deletionTimestamp !== undefined) return false;
    const containers = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
    return containers.some(({ livenessProbe }) => livenessProbe?.failureThreshold === 1);
}

function runningContainers({ spec }: V1Pod): V1Container[] {
    const sidecars = (spec?.initContainers ?? []).filter(({ restartPolicy }) => isSidecarPolicy(restartPolicy));
    return [...sidecars, ...(spec?.containers ?? [])];
}

function localVolume(pod: V1Pod, { name, emptyDir, ephemeral, hostPath }: V1Volume): PodRisks["localVolumes"] {
    const staysOnNode = hostPath !== undefined && !OF_NODE.test(hostPath.path) && hostPath.type !== "Socket";
    if (!emptyDir && !ephemeral && !staysOnNode) return [];
    const { [SAFE_TO_EVICT]: safe, [`${SAFE_TO_EVICT}-local-volumes`]: listed = "" } = pod.metadata?.annotations ?? {};
    if (safe === "true" || listed.split(/\s*,\s*/).includes(name)) return [];
    const mounts = runningContainers(pod).flatMap(({ volumeMounts = [] }) =>
        volumeMounts.filter((m) => m.name === name),
    );
    if (mounts.length > 0 && mounts.every(({ readOnly, mountPath }) => readOnly || SCRATCH.test(mountPath))) return [];
    const text = hostPath ? `hostPath ${hostPath.path}` : `${emptyDir ? "emptyDir" : "ephemeral volume"} ${name}`;
    return [{ text, staysOnNode }];
}

/**
 * The serving containers without a readiness probe, as in the policy `readiness-probe`. Declaring a port is optional,
 * so a Service also shows that a pod serves.
 */
function unprobed(pod: V1Pod, services: readonly V1Service[]): V1Container[] {
    const containers = runningContainers(pod);
    const serving = containers.filter(({ ports = [] }) => ports.some(({ name }) => isServingPort(name)));
    if (serving.length > 0) return serving.filter(({ readinessProbe }) => !readinessProbe);
    if (containers.some(({ readinessProbe, ports }) => readinessProbe ?? ports?.length)) return [];
    return services.some((service) => sendsRequests(service, pod)) ? containers : [];
}

function sendsRequests({ spec }: V1Service, { metadata }: V1Pod): boolean {
    const selector = Object.entries(spec?.selector ?? {});
    const isSelected = selector.length > 0 && selector.every(([key, value]) => metadata?.labels?.[key] === value);
    return isSelected && (spec?.ports ?? []).some(({ name }) => isServingPort(name));
}
