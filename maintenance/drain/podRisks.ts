import type { V1Pod, V1Service } from "@kubernetes/client-node";
import { isSidecarPolicy } from "../../model/containers";
import { objectResource } from "../../policies/graph/objects";
import { containersWithPorts, servedOf } from "../../policies/graph/traffic";
import { unprobedContainers } from "../../policies/rules/readinessProbe";
import { readEach } from "../base/concurrently";
import { orEmpty } from "../ports/apiErrors";
import type { ClusterPorts } from "../ports/clusterPorts";
import type { ClusterReads } from "../ports/clusterReads";
import type { DisruptionFacts } from "../ports/disruptionFacts";
import type { PodRisks } from "../ports/impact";
import type { EvictablePod } from "../ports/pods";
import { ownerNames } from "./objects/podOwners";
import { serves, qualifiedName } from "./objects/podView";
import { tryReplacements } from "./replacements/tryReplacements";
import { eligibleNodes } from "./scheduling/placement";
import { hasTightQuota } from "./scheduling/quotas";

/** The labels by which a Service can select one pod of a StatefulSet. */
const MEMBER_LABELS = ["statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"];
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
    const replicas = Map.groupBy(owners, (key) => key);
    const byUid = new Map(all.map((pod) => [pod.metadata?.uid, pod]));
    const readyOf = ({ namespace, owner }: EvictablePod): number => replicas.get(`${namespace}/${owner}`)?.length ?? 0;
    const unprobed = unprobedByPod(pods, byUid, services, readyOf);
    const fragile = Map.groupBy([...byUid.values()].filter(restartsAfterOneTimeout), ({ spec }) => spec?.nodeName);
    const singles = pods.filter((pod) => pod.owner.startsWith("Deployment/") && readyOf(pod) === 1);
    const competing = await sharingQuotas(reads, singles);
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
            ...(competing.has(uid) && { sharesQuota: true }),
            pauseBlockers: fragile.get(pod.spec?.nodeName)?.map(qualifiedName),
        };
    }
    return risks;
}

/** The UIDs of those pods whose namespace has a tight quota, and such a pod on another node. */
async function sharingQuotas(reads: ClusterReads, singles: readonly EvictablePod[]): Promise<ReadonlySet<string>> {
    const spread = [...Map.groupBy(singles, ({ namespace }) => namespace)].filter(
        ([, own]) => new Set(own.map(({ node }) => node)).size > 1,
    );
    const found = await readEach(spread, async ([namespace, own]) =>
        (await hasTightQuota(reads, namespace)) ? own : [],
    );
    return new Set(found.flat().map(({ uid }) => uid));
}

/** Whether a pause of kubelet could restart a container: a probe that is in flight then times out. */
export function restartsAfterOneTimeout({ metadata, spec, status }: V1Pod): boolean {
    if (status?.phase !== "Running" || metadata?.deletionTimestamp !== undefined) return false;
    const containers = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
    return containers.some(({ livenessProbe }) => livenessProbe?.failureThreshold === 1);
}

/**
 * By UID, the containers that the rule `readiness-probe` finds. One pod stands in for the template of all that are alike.
 * @param services undefined if they may not be listed; every declared port then counts as reached
 */
function unprobedByPod(
    pods: readonly EvictablePod[],
    objects: ReadonlyMap<string | undefined, V1Pod>,
    services: readonly V1Service[] | undefined,
    readyOf: (pod: EvictablePod) => number,
): Map<string, readonly string[]> {
    const lacking = pods.filter(({ uid }) => lacksProbe(objects.get(uid)));
    const alike = Map.groupBy(lacking, ({ namespace, owner, uid }) => {
        const labels = objects.get(uid)?.metadata?.labels;
        const revision = labels?.["pod-template-hash"] ?? labels?.["controller-revision-hash"];
        // An operator can give the pods of one revision roles, which Services select.
        return revision === undefined ? uid : `${namespace}/${owner}/${JSON.stringify(templateLabels(labels))}`;
    });
    const workloads = [...alike].flatMap(([name, [pod]]) => {
        if (pod === undefined) return [];
        const { metadata, spec } = objects.get(pod.uid) ?? {};
        const template = { metadata: { labels: templateLabels(metadata?.labels) }, spec };
        return {
            apiVersion: "apps/v1",
            kind: pod.owner.startsWith("StatefulSet/") ? "StatefulSet" : "Deployment",
            metadata: { namespace: pod.namespace, name },
            spec: { replicas: Math.max(readyOf(pod), 1), template },
        };
    });
    const namespaces = new Set<string | undefined>(lacking.map(({ namespace }) => namespace));
    const nearby = (services ?? []).filter(({ metadata }) => namespaces.has(metadata?.namespace));
    const all = [
        ...workloads,
        ...nearby.map(({ metadata, spec }) => ({ apiVersion: "v1", kind: "Service", metadata, spec })),
    ];
    return new Map(
        servedOf(all.map(objectResource)).flatMap(({ resource, podSpec, inlets }) => {
            const assumed = services === undefined ? containersWithPorts(podSpec) : [];
            const found = unprobedContainers([
                ...inlets,
                ...assumed.map((one) => ({ containers: [one], ...BALANCED })),
            ]);
            return (alike.get(resource.name) ?? []).map(({ uid }) => [uid, found.map(({ name }) => name)] as const);
        }),
    );
}

function templateLabels(labels: Readonly<Record<string, string>> = {}): Record<string, string> {
    return Object.fromEntries(Object.entries(labels).filter(([key]) => !MEMBER_LABELS.includes(key)));
}

function lacksProbe({ spec }: V1Pod = {}): boolean {
    const sidecars = (spec?.initContainers ?? []).filter(({ restartPolicy }) => isSidecarPolicy(restartPolicy));
    return [...sidecars, ...(spec?.containers ?? [])].some(({ readinessProbe }) => !readinessProbe);
}

/** What decides how a drain affects workloads. */
export type ImpactFacts = Pick<DisruptionFacts, "pods" | "obstacles" | "singles" | "risks" | "replacements">;

/** Reads the risks of evicting these pods, and tries their replacements. Changes nothing. */
export async function gatherRisks(
    pods: readonly EvictablePod[],
    ports: ClusterPorts,
): Promise<Pick<ImpactFacts, "risks" | "replacements">> {
    if (pods.length === 0) return {};
    return { risks: await podRisks(ports.reads, pods), replacements: await tryReplacements(ports, pods) };
}
