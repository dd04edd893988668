import type { V1LabelSelector, V1Service, V1TopologySpreadConstraint, V1Node, V1Pod } from "@kubernetes/client-node";
import { ownerKey, ownerNames } from "../objects/podOwners";
import type { Workload } from "../../ports/pods";
import type { Spread, SpreadWorkload } from "../../ports/spread";
import type { ClusterReads } from "../../ports/clusterReads";
import { labelSearch, labelTest } from "../objects/labelSelector";
import { orEmpty } from "../../ports/apiErrors";
import { eligibleNodes } from "./placement";
import { belongsToNode, controllerOf, hostPorts, toleratesCordon, isActive } from "../objects/podView";
import { evictablePod } from "../evictablePods";

/** What all workloads are evaluated against. */
interface Cluster {
    readonly layout: (pod: V1Pod) => Layout;
    /** By namespace. */
    readonly selected: ReadonlyMap<string | undefined, (selector: V1LabelSelector) => readonly V1Pod[]>;
    readonly localServices: readonly V1Service[];
    /** The selectors of all pods' required anti-affinity, in any namespace. */
    readonly repelled: readonly ((labels: Readonly<Record<string, string>>) => boolean)[];
}

/** The nodes that can take a pod, and the domains of each of its constraints. */
interface Layout {
    readonly nodes: readonly string[];
    readonly topologies: readonly Pick<Spread, "domains" | "all" | "open">[];
}

/**
 * Those of these workloads that declare a spread, and where their pods run. Lists all pods of the cluster.
 * @param inService the nodes to which pods may be moved; by default, all
 */
export async function spreadWorkloads(
    reads: ClusterReads,
    wanted: readonly Workload[],
    inService?: ReadonlySet<string>,
): Promise<SpreadWorkload[]> {
    const keys = new Set(wanted.map(ownerKey));
    const active = (await reads.list("v1/pods")).filter(isActive);
    const declaring = active.filter((pod) => !belongsToNode(pod) && constraintsOf(pod).length > 0);
    if (declaring.length === 0) return [];
    const [owners, nodes, services] = await Promise.all([
        ownerNames(reads, declaring),
        reads.list("v1/nodes"),
        orEmpty(reads.list("v1/services")),
    ]);
    const repelled = active.flatMap((pod) => requiredAntiAffinity(pod).flatMap((term) => term.labelSelector ?? []));
    const byNamespace = Map.groupBy(active, ({ metadata }) => metadata?.namespace);
    const cluster: Cluster = {
        layout: layouts(nodes, inService),
        selected: new Map([...byNamespace].map(([namespace, pods]) => [namespace, labelSearch(pods)])),
        localServices: services.filter(
            ({ spec }) => spec?.externalTrafficPolicy === "Local" || spec?.internalTrafficPolicy === "Local",
        ),
        repelled: [...new Map(repelled.map((selector) => [JSON.stringify(selector), selector])).values()].map(
            labelTest,
        ),
    };
    const owned = declaring.map((object, index) => ({ object, pod: evictablePod(object, owners[index] ?? "") }));
    return [...Map.groupBy(owned, ({ pod }) => ownerKey(pod))].flatMap(([key, own]) => {
        const [first] = own;
        if (first === undefined || !keys.has(key)) return [];
        const { namespace, owner } = first.pod;
        const isRollingOut = own.some(({ object }) => controllerOf(object)?.uid !== controllerOf(first.object)?.uid);
        return {
            namespace,
            owner,
            pods: own.map(({ pod }) => pod),
            ...placementOf(first.object, cluster),
            ...(isRollingOut && { obstacle: "a rollout is in progress" }),
        };
    });
}

function placementOf(pod: V1Pod, cluster: Cluster): Omit<SpreadWorkload, keyof Workload | "pods"> {
    const { namespace, labels = {} } = pod.metadata ?? {};
    const { nodes, topologies } = cluster.layout(pod);
    const spreads = constraintsOf(pod).flatMap((constraint, index) => {
        const topology = topologies[index];
        // A preferred spread over zones has no domain in a cluster without zone labels.
        return topology?.all.size ? { ...topology, ...spreadOf(constraint, pod, cluster) } : [];
    });
    const isLocal = ({ metadata, spec }: V1Service): boolean =>
        metadata?.namespace === namespace && !!spec?.selector && labelTest({ matchLabels: spec.selector })(labels);
    // With a preferred spread, a pod that fits nowhere else returns to its node. A strict one forbids that.
    const mayStayPending = constraintsOf(pod).some(isStrict) && hasOtherRules(pod, cluster.repelled);
    return {
        spreads,
        nodes,
        hasNodeTraffic: hostPorts(pod).length > 0 || cluster.localServices.some(isLocal),
        obstacle: mayStayPending ? "its strict spread and other scheduling rules may leave a pod Pending" : undefined,
    };
}

/** Whether a pod like this may stay Pending while nodes are cordoned, although others have room. */
export function mayFindNoNode(pod: V1Pod): boolean {
    const spreads = pod.spec?.topologySpreadConstraints ?? [];
    return hasOtherRules(pod, []) || spreads.some((each) => isStrict(each) && each.nodeTaintsPolicy !== "Honor");
}

/** Rules that only the scheduler evaluates. */
function hasOtherRules(pod: V1Pod, repelled: Cluster["repelled"]): boolean {
    const { affinity, resourceClaims = [], topologySpreadConstraints = [] } = pod.spec ?? {};
    const together = affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const ofOthers = topologySpreadConstraints.filter((each) => isStrict(each) && !selectsOwn(each, pod));
    return (
        [together, requiredAntiAffinity(pod), resourceClaims, hostPorts(pod), ofOthers].some(({ length }) => length) ||
        repelled.some((isRepelled) => isRepelled(pod.metadata?.labels ?? {}))
    );
}

function requiredAntiAffinity({ spec }: V1Pod) {
    return spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
}

/** A preferred anti-affinity to its own replicas counts as a preferred spread with a skew of 1. */
function constraintsOf(pod: V1Pod): V1TopologySpreadConstraint[] {
    const { affinity, topologySpreadConstraints = [] } = pod.spec ?? {};
    const apart = (affinity?.podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
        .map(({ podAffinityTerm }) => podAffinityTerm)
        .filter((term) => term.namespaceSelector || (term.namespaces?.includes(pod.metadata?.namespace ?? "") ?? true))
        .map((term) => ({ ...term, maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway" }));
    // A constraint says how much skew is acceptable, which an anti-affinity over the same key cannot.
    const declared = topologySpreadConstraints.filter((each) => selectsOwn(each, pod));
    const isNew = ({ topologyKey }: V1TopologySpreadConstraint) => !declared.some((c) => c.topologyKey === topologyKey);
    return [...declared, ...apart.filter((each) => selectsOwn(each, pod) && isNew(each))];
}

function selectsOwn({ labelSelector }: V1TopologySpreadConstraint, { metadata }: V1Pod): boolean {
    return labelSelector !== undefined && labelTest(labelSelector)(metadata?.labels ?? {});
}

function isStrict({ whenUnsatisfiable }: V1TopologySpreadConstraint): boolean {
    return whenUnsatisfiable === "DoNotSchedule";
}

function spreadOf(constraint: V1TopologySpreadConstraint, { metadata }: V1Pod, { selected }: Cluster) {
    const { maxSkew, minDomains = 1, labelSelector, matchLabelKeys = [] } = constraint;
    const { namespace, labels = {} } = metadata ?? {};
    const own = Object.entries(labels).filter(([key]) => matchLabelKeys.includes(key));
    const selector = { ...labelSelector, matchLabels: { ...labelSelector?.matchLabels, ...Object.fromEntries(own) } };
    return {
        id: JSON.stringify([namespace, selector]),
        maxSkew,
        strict: isStrict(constraint) ? { minDomains } : undefined,
        placed: (selected.get(namespace)?.(selector) ?? []).flatMap(({ spec }) => spec?.nodeName ?? []),
    };
}

/**
 * Returns each pod's layout, as in kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints. Pods that
 * are alike share one, so that the work does not grow with nodes times workloads.
 */
function layouts(nodes: readonly V1Node[], inService: ReadonlySet<string> | undefined): (pod: V1Pod) => Layout {
    const eligible = eligibleNodes(nodes);
    const domainsOf = (constraint: V1TopologySpreadConstraint, pod: V1Pod): Map<string, string> => {
        const honorsTaints = constraint.nodeTaintsPolicy === "Honor";
        const spec = {
            containers: [],
            ...(constraint.nodeAffinityPolicy !== "Ignore" && pod.spec),
            tolerations: honorsTaints ? (pod.spec?.tolerations ?? []) : [{ operator: "Exists" }],
        };
        const counted = eligible(isStrict(constraint) ? { spec } : pod);
        const countsClosed = isStrict(constraint) && (!honorsTaints || toleratesCordon(pod));
        const entries = nodes.flatMap((node) => {
            const domain = node.metadata?.labels?.[constraint.topologyKey];
            const isCounted = counted.has(nameOf(node)) && (isOpen(node) || countsClosed);
            return domain !== undefined && isCounted ? [[nameOf(node), domain] as const] : [];
        });
        return new Map(entries);
    };
    const layoutOf = (pod: V1Pod): Layout => {
        const [allowed, maps] = [eligible(pod), constraintsOf(pod).map((constraint) => domainsOf(constraint, pod))];
        // The scheduler skips a node that lacks a topology key.
        const hasKeys = (name: string): boolean => maps.every((domains) => domains.size === 0 || domains.has(name));
        const usable = nodes
            .filter(isOpen)
            .map(nameOf)
            .filter((name) => allowed.has(name) && hasKeys(name) && (inService?.has(name) ?? true));
        const topologies = maps.map((domains) => ({
            domains,
            all: new Set(domains.values()),
            open: new Set(usable.map((name) => domains.get(name))),
        }));
        return { nodes: usable, topologies };
    };
    const known = new Map<string, Layout>();
    return (pod) => {
        const { nodeSelector, affinity, tolerations } = pod.spec ?? {};
        const rules = constraintsOf(pod).map((each) => ({ ...each, labelSelector: undefined }));
        const key = JSON.stringify([nodeSelector, affinity?.nodeAffinity, tolerations, rules]);
        return known.getOrInsertComputed(key, () => layoutOf(pod));
    };
}

/** Neither cordoned, nor tainted for a condition such as disk pressure. */
function isOpen({ spec }: V1Node): boolean {
    return spec?.unschedulable !== true && !spec?.taints?.some(({ key }) => key.startsWith("node.kubernetes.io/"));
}

function nameOf({ metadata }: V1Node): string {
    return metadata?.name ?? "";
}
