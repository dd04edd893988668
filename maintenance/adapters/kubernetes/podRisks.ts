import type { V1Pod, V1Service } from "@kubernetes/client-node";
import { groupBy } from "../../../model/groupBy";
import { resourcesOf } from "../../../policies/graph/objects";
import { containersWithPorts, servedOf } from "../../../policies/graph/traffic";
import { unprobedContainers } from "../../../policies/rules/readinessProbe";
import type { PodRisks } from "../../cluster/impact";
import type { EvictablePod } from "../../cluster/pods";
import type { ClusterReads } from "./clusterReads";
import { orEmpty } from "./optionalList";
import { eligibleNodes } from "./placement";
import { ownerNames } from "./podOwners";
import { serves } from "./podView";

const BALANCED = { isHeadless: false, followsReadiness: true };

/** The risks of evicting these pods, by UID. A pod that is gone has no entry. */
export async function podRisks(reads: ClusterReads, pods: readonly EvictablePod[]): Promise<Record<string, PodRisks>> {
    const [all, [services], nodes] = await Promise.all([
        reads.list("v1/pods"),
        orEmpty(reads.list("v1/services").then((list) => [list])),
        reads.list("v1/nodes"),
    ]);
    const eligible = eligibleNodes(nodes);
    const ready = all.filter(serves);
    const owners = (await ownerNames(reads, ready)).map((owner, i) => `${ready[i]?.metadata?.namespace}/${owner}`);
    const replicas = groupBy(owners, (key) => key);
    const byUid = new Map(all.map((pod) => [pod.metadata?.uid, pod as V1Pod]));
    const readyOf = ({ namespace, owner }: EvictablePod): number => replicas.get(`${namespace}/${owner}`)?.length ?? 0;
    const unprobed = unprobedByPod(
        pods.map((pod) => ({ ...pod, object: byUid.get(pod.uid), ready: readyOf(pod) })),
        services,
    );
    const fragile = groupBy([...byUid.values()].filter(restartsAfterOneTimeout), ({ spec }) => spec?.nodeName);
    const risks: Record<string, PodRisks> = {};
    for (const evictable of pods) {
        const { uid, owner } = evictable;
        const pod = byUid.get(uid);
        if (pod === undefined) continue;
        risks[uid] = {
            readyReplicas: readyOf(evictable),
            ...(nodes.length > 0 && { eligibleNodes: eligible(pod) }),
            unprobed: unprobed.get(uid) ?? [],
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
 * By UID, the containers that the rule `readiness-probe` finds. Each pod that lacks a probe stands in for its workload.
 * @param services undefined if they may not be listed; every declared port then counts as reached
 */
function unprobedByPod(
    pods: readonly (EvictablePod & { readonly object: V1Pod | undefined; readonly ready: number })[],
    services: readonly V1Service[] | undefined,
): Map<string, string[]> {
    const workloads = pods.flatMap(({ uid, namespace, owner, object, ready }) => {
        const { containers = [], initContainers = [] } = object?.spec ?? {};
        if ([...containers, ...initContainers].every(({ readinessProbe }) => readinessProbe)) return [];
        const kind = owner.startsWith("StatefulSet/") ? "StatefulSet" : "Deployment";
        const spec = { replicas: Math.max(ready, 1), template: object };
        return { apiVersion: "apps/v1", kind, metadata: { namespace, name: uid }, spec };
    });
    if (workloads.length === 0) return new Map();
    const objects = [...workloads, ...(services ?? []).map((each) => ({ ...each, apiVersion: "v1", kind: "Service" }))];
    return new Map(
        servedOf(resourcesOf(objects, undefined)).map((each) => {
            const assumed = services === undefined ? containersWithPorts(each.podSpec) : [];
            const inlets = [...each.inlets, ...assumed.map((one) => ({ containers: [one], ...BALANCED }))];
            return [each.resource.name, unprobedContainers(inlets).map(({ name }) => name)];
        }),
    );
}
