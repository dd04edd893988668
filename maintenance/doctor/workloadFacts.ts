import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { listedIn, readBody, readJson } from "../adapters/kubernetes/client/apiRequests";
import { freshReads, METADATA_ONLY } from "../adapters/kubernetes/client/freshReads";
import { partialReads } from "../adapters/kubernetes/client/partialReads";
import { sharedReads } from "../adapters/kubernetes/client/sharedReads";
import { readInventoryRecord } from "../adapters/kubernetes/inventoryRecord";
import { openNodeControl } from "../adapters/kubernetes/nodeControl";
import { nodeManagerOf } from "../adapters/kubernetes/nodeManagers";
import { openPodControl } from "../adapters/kubernetes/podControl";
import { singlePods } from "../drain/replacements/surgeObstacles";
import { systemClock } from "../base/clock";
import type { DrainFacts } from "../drain/checks/liveFacts";
import { evictable } from "../drain/evictablePods";
import { budgetRefusals, readBudgets } from "../drain/evictions/budgets";
import { podObstacles } from "../drain/podObstacles";
import { podRisks } from "../drain/podRisks";
import { checkReferences, tryReplacements } from "../drain/replacements/tryReplacements";
import { servingPods } from "../drain/servingPods";
import { type LocalDataPorts, withLocalData } from "../drain/volumes/localVolumes";
import { isForbidden, orUndefined } from "../ports/apiErrors";
import type { ClusterReads, Resources } from "../ports/clusterReads";
import { baselineOf } from "../ports/runBaseline";

/** The kind of each resource that the workload rules read. */
export const RULE_INPUTS: ReadonlyMap<keyof Resources, string> = new Map([
    ["v1/pods", "Pod"],
    ["v1/replicationcontrollers", "ReplicationController"],
    ["v1/services", "Service"],
    ["apps/v1/daemonsets", "DaemonSet"],
    ["apps/v1/deployments", "Deployment"],
    ["apps/v1/statefulsets", "StatefulSet"],
    ["autoscaling/v2/horizontalpodautoscalers", "HorizontalPodAutoscaler"],
    ["batch/v1/cronjobs", "CronJob"],
    ["batch/v1/jobs", "Job"],
    ["networking.k8s.io/v1/ingresses", "Ingress"],
    ["policy/v1/poddisruptionbudgets", "PodDisruptionBudget"],
    ["autoscaling.k8s.io/v1/verticalpodautoscalers", "VerticalPodAutoscaler"],
    ["gateway.networking.k8s.io/v1/grpcroutes", "GRPCRoute"],
    ["gateway.networking.k8s.io/v1/httproutes", "HTTPRoute"],
    ["keda.sh/v1alpha1/scaledobjects", "ScaledObject"],
]);

/** The API versions of custom resources, which a cluster may lack. */
const OPTIONAL = ["autoscaling.k8s.io/v1", "gateway.networking.k8s.io/v1", "keda.sh/v1alpha1"];

/** What the API reveals about a drain of each node. */
export interface WorkloadFacts extends DrainFacts {
    /** Why resources could not be read. The other facts treat them as empty. */
    readonly failures: ReadonlyMap<keyof Resources, string>;
    /** Whether quorate is known to have created the cluster. */
    readonly isOwnCluster: boolean;
    /** The key `disposable` of the stack that created the cluster. */
    readonly disposable: readonly string[] | undefined;
    /** The input of the workload rules. */
    readonly objects: readonly object[];
    /** Also those that a drain does not evict. */
    readonly allPods: readonly Resources["v1/pods"][];
}

/** Whether the credentials may list the pods of all namespaces. @throws if the API is unreachable, or rejects the credentials */
export async function mayListAllPods(api: ApiCaller): Promise<boolean> {
    try {
        const body = await readBody(api, { path: "/api/v1/pods", query: { limit: "1" }, accept: METADATA_ONLY });
        listedIn(JSON.parse(body.toString()), "pods");
        return true;
    } catch (error) {
        if (isForbidden(error)) return false;
        throw error;
    }
}

/** What is read. */
export interface WorkloadScope {
    readonly namespace?: string | undefined;
    /** The nodes whose pods would be evicted; by default all. */
    readonly nodes?: readonly string[];
    /** Try each workload's new pod. That needs the permission to write, and is a write in the audit log. */
    readonly dryRun?: boolean;
    /** Shows the files in local volumes. */
    readonly hosts?: LocalDataPorts["hosts"];
}

/** Sends only GET requests, except with `dryRun`. Never throws. */
export async function gatherWorkloadFacts(api: ApiCaller, scope: WorkloadScope): Promise<WorkloadFacts> {
    const { namespace } = scope;
    const partial = partialReads(freshReads(api), namespace);
    // With a stopped clock no list expires, so all rules see the same objects.
    const reads = sharedReads(partial, { ...systemClock, monotonic: () => 0 });
    const ports = { reads, clock: systemClock, pods: openPodControl(api) };
    const [allPods, allNodes] = await Promise.all([reads.list("v1/pods"), reads.list("v1/nodes")]);
    const names = scope.nodes ?? [...new Set(allPods.flatMap(({ spec }) => spec?.nodeName ?? []))];
    const pods = await withLocalData({ reads, hosts: scope.hosts }, await evictable(reads, names));
    const [nodes, obstacles, budgets, risks, singles, serving] = await Promise.all([
        openNodeControl(api, reads).list(),
        podObstacles(ports, names),
        readBudgets(reads),
        podRisks(reads, pods),
        singlePods(ports, pods),
        servingPods(reads, names),
    ]);
    const blocked = await budgetRefusals(reads, pods, budgets);
    const [objects, replacements, inventory] = await Promise.all([
        liveObjects(api, reads),
        scope.dryRun ? tryReplacements(ports, pods) : checkReferences(reads, pods),
        readInventoryRecord(api).catch(() => undefined),
    ]);
    return {
        ...{ namespace, nodes, pods, obstacles, budgets, blocked, risks, singles, serving, objects, replacements },
        allPods,
        baseline: baselineOf([]),
        failures: partial.failures,
        manager: await managerOf(api, allNodes),
        isOwnCluster: inventory !== undefined,
        disposable: inventory?.disposable,
    };
}

/** If nodes cannot be listed, the API server's version, which any user may read, identifies most of these tools. */
async function managerOf(api: ApiCaller, nodes: readonly Resources["v1/nodes"][]): Promise<string | undefined> {
    if (nodes.length > 0) return nodes.map(nodeManagerOf).find(Boolean)?.name;
    const version = await readJson<{ gitVersion: string }>(api, "/version").catch(() => undefined);
    return version && nodeManagerOf({ status: { nodeInfo: { kubeletVersion: version.gitVersion } } })?.name;
}

/** A cluster's objects as their manifests would have them: the items of a list lack `apiVersion` and `kind`. */
async function liveObjects(api: ApiCaller, reads: ClusterReads): Promise<object[]> {
    const lists = [...RULE_INPUTS].map(async ([resource, kind]) => {
        const apiVersion = resource.slice(0, resource.lastIndexOf("/"));
        if (OPTIONAL.includes(apiVersion) && (await isAbsent(api, apiVersion, kind))) return [];
        return (await reads.list(resource)).map((object) => ({ ...object, apiVersion, kind }));
    });
    return (await Promise.all(lists)).flat();
}

/** By discovery, which every user may read. A list would fail for a missing permission, installed or not. */
async function isAbsent(api: ApiCaller, apiVersion: string, kind: string): Promise<boolean> {
    try {
        const body = await orUndefined(readBody(api, { path: `/apis/${apiVersion}` }));
        const { resources = [] } = JSON.parse(body?.toString() ?? "{}") as { resources?: readonly { kind: string }[] };
        return !resources.some((resource) => resource.kind === kind);
    } catch {
        return false;
    }
}
