import type { V1Container, V1Pod, V1Service } from "@kubernetes/client-node";
import { isServingPort } from "../../../model/containers";
import { groupBy } from "../../../model/groupBy";
import type { PodRisks } from "../../cluster/impact";
import type { EvictablePod } from "../../cluster/pods";
import type { ClusterReads } from "./clusterReads";
import { runningContainers } from "./localState";
import { orEmpty } from "./optionalList";
import { eligibleNodes } from "./placement";
import { ownerNames } from "./podOwners";
import { serves } from "./podView";

/** The risks of evicting these pods, by UID. A pod that is gone has no entry. */
export async function podRisks(reads: ClusterReads, pods: readonly EvictablePod[]): Promise<Record<string, PodRisks>> {
    const [all, services, nodes] = await Promise.all([
        reads.list("v1/pods"),
        orEmpty(reads.list("v1/services")),
        reads.list("v1/nodes"),
    ]);
    const eligible = eligibleNodes(nodes);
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
        risks[uid] = {
            readyReplicas: replicas.get(`${namespace}/${owner}`)?.length ?? 0,
            ...(nodes.length > 0 && { eligibleNodes: eligible(pod) }),
            unprobed: unprobed(pod, servicesIn.get(namespace) ?? []).map(({ name }) => name),
            runsToCompletion: owner.startsWith("Job/") || (pod.spec?.restartPolicy ?? "Always") !== "Always",
            pauseBlockers: fragile
                .get(pod.spec?.nodeName)
                ?.map(({ metadata }) => `${metadata?.namespace}/${metadata?.name}`),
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
