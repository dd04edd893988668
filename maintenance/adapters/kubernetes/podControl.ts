import type { V1Eviction, V1Pod } from "@kubernetes/client-node";
import { isSidecarPolicy } from "../../../model/containers";
import { DRAIN_LABEL, STORAGE_FIRST } from "../../../model/drainLabel";
import type {
    BudgetView,
    EvictablePod,
    EvictedPod,
    EvictionResult,
    PodControl,
    ReadyEndpoints,
} from "../../ports/pods";
import { labelSearch } from "./labelSelector";
import { ApiError, NoAnswerError, type ApiCaller } from "./apiCaller";
import { createBody } from "./apiRead";
import { freshReads, type ClusterReads } from "./clusterReads";
import { evictionsAreWatched } from "./evictionWatchers";
import { localClaims } from "./localClaims";
import { localState, podVolumes } from "./localState";
import { endpointSlices } from "./nodeWork";
import { deletePod, isGone } from "./podDeletion";
import { belongsToNode, claimsOf, graceSeconds, isFinished, requestsOf, serves, toleratesCordon } from "./podView";
import { podObstacles } from "./podObstacles";
import { podFaults } from "./podFaults";
import { controlledPods, ownerNames, shortOwners } from "./podOwners";
import { missingReplicas } from "./missingReplicas";
import { podsOnNodes } from "./podsOnNodes";
import { podRisks } from "./podRisks";
import { rookLayout } from "./rookLayout";
import { markUnready, servingPods } from "./servingPods";
import { spareReplicas } from "./spareReplicas";
import { spreadWorkloads } from "./spreadWorkloads";
import { tryReplacements } from "./tryReplacements";

const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
/** The authorizer's message, which distinguishes missing RBAC permissions from an admission denial. */
const NOT_AUTHORIZED = /User ".*" cannot create resource "pods\/eviction"/;
const BUDGET = /disruption ?budget/i;

/** Pods and their PDBs over the Kubernetes API. @param reads the source of reads, which may be cached */
export function openPodControl(api: ApiCaller, reads: ClusterReads = freshReads(api)): PodControl {
    return {
        async evictable(nodes) {
            const pods = (await podsOnNodes(reads, nodes)).filter((pod) => !belongsToNode(pod) && !isFinished(pod));
            const owners = await ownerNames(reads, pods);
            return pods.map((pod, index) => evictablePod(pod, owners[index] ?? ""));
        },
        budgets: (namespace) => budgets(reads, namespace),
        storageLayout: (known) => rookLayout(api, reads, known),
        readyEndpoints: (namespace) => readyEndpoints(reads, namespace),
        serving: (nodes) => servingPods(reads, nodes),
        markUnready: (pod, { dryRun }) => markUnready(api, pod, dryRun),
        evict: (pod, { dryRun }) => evict(api, pod, dryRun),
        delete: (pod) => deletePod(api, pod),
        evictionsAreWatched: () => evictionsAreWatched(api),
        obstacles: (nodes) => podObstacles(reads, nodes),
        localClaims: (node) => localClaims(reads, node),
        localVolumes: (pods, forGood) => podVolumes(reads, pods, forGood),
        risks: (pods) => podRisks(reads, pods),
        tryReplacements: (pods) => tryReplacements(api, reads, pods),
        spreads: (workloads) => spreadWorkloads(reads, workloads, evictablePod),
        faults: (nodes) => podFaults(reads, nodes),
        async isPresent({ namespace, name, uid }) {
            const pod = await reads.read("v1/pods", name, namespace);
            return pod?.metadata?.uid === uid && pod.metadata.deletionTimestamp === undefined && !isFinished(pod);
        },
        async replicas(workload) {
            const pods = await controlledPods(reads, workload);
            const ready = pods.filter(serves).length;
            return { ready, unready: pods.length - ready };
        },
        lacking: (pod) => missingReplicas(api, pod),
        spareReplicas: (pod) => spareReplicas(api, pod),
        async unsettled(evicted) {
            const [named, short] = await Promise.all([endpointsNaming(reads, evicted), shortOwners(reads, evicted)]);
            return [...named, ...short];
        },
    };
}

function evictablePod(pod: V1Pod, owner: string): EvictablePod {
    const labels = pod.metadata?.labels ?? {};
    const claims = claimsOf(pod);
    const { priority = 0, preemptionPolicy } = pod.spec ?? {};
    return {
        namespace: pod.metadata?.namespace ?? "",
        name: pod.metadata?.name ?? "",
        uid: pod.metadata?.uid ?? "",
        node: pod.spec?.nodeName ?? "",
        owner,
        storage: claims.length > 0 || labels[DRAIN_LABEL] === STORAGE_FIRST,
        claims,
        toleratesCordon: toleratesCordon(pod),
        started: pod.status?.startTime !== undefined,
        ending: pod.metadata?.deletionTimestamp !== undefined,
        graceSeconds: graceSeconds(pod),
        serves: serves(pod),
        ...terminationOf(pod),
        requests: requestsOf(pod),
        ...(priority > 0 && preemptionPolicy !== "Never" && { mayPreempt: true }),
        ...localState(pod, owner),
    };
}

function terminationOf({ spec }: V1Pod): Pick<EvictablePod, "sleepSeconds" | "isTimedByKubelet"> {
    const hooks = (spec?.containers ?? []).map(({ lifecycle }) => lifecycle?.preStop);
    const hasSidecar = spec?.initContainers?.some(({ restartPolicy }) => isSidecarPolicy(restartPolicy)) ?? false;
    if (!hasSidecar && !hooks.some(Boolean)) return {};
    return { isTimedByKubelet: true, sleepSeconds: Math.min(...hooks.map((hook) => hook?.sleep?.seconds ?? 0)) };
}

/** The PDBs of the whole cluster, or of one namespace. */
async function budgets(reads: ClusterReads, within?: string): Promise<BudgetView[]> {
    const items = await reads.list("policy/v1/poddisruptionbudgets", { namespace: within });
    const namespaces = [...new Set(items.map(({ metadata }) => metadata?.namespace ?? ""))];
    const searchIn = new Map(
        await Promise.all(
            namespaces.map(
                async (namespace) => [namespace, labelSearch(await reads.list("v1/pods", { namespace }))] as const,
            ),
        ),
    );
    return items.map(({ metadata, spec, status }) => {
        const namespace = metadata?.namespace ?? "";
        // An empty selector selects every pod, and a missing one none.
        const selected = (spec?.selector && searchIn.get(namespace)?.(spec.selector)) ?? [];
        const unready = selected
            .filter(isUnready)
            .map((pod) => ({ name: pod.metadata?.name ?? "", node: pod.spec?.nodeName ?? "" }));
        const disrupted = Object.keys(status?.disruptedPods ?? {});
        const allowedAfterExpiry = Math.max(0, selected.filter(serves).length - (status?.desiredHealthy ?? Infinity));
        return {
            namespace,
            name: metadata?.name ?? "",
            disruptionsAllowed: status?.disruptionsAllowed ?? 0,
            ...((metadata?.ownerReferences ?? []).length > 0 && { isManaged: true }),
            pods: selected.map((pod) => pod.metadata?.uid ?? ""),
            ...(unready.length > 0 && { unready }),
            ...(disrupted.length > 0 && { disrupted: { pods: disrupted, allowedAfterExpiry } }),
        };
    });
}

function isUnready(pod: V1Pod): boolean {
    const isLeaving = isFinished(pod) || pod.metadata?.deletionTimestamp !== undefined;
    return pod.spec?.nodeName !== undefined && !isLeaving && !serves(pod);
}

/**
 * One attempt with Eviction v1 (kubernetes.io/docs/concepts/scheduling-eviction/api-eviction). The UID precondition
 * protects a newer pod with the same name, such as a StatefulSet's. Every response about the pod is a result rather
 * than an error: PDBs reject with 429 and 500, admission with any code, and a terminating namespace with 403.
 * @throws if no API server responds, or none accepts the credentials
 */
async function evict(api: ApiCaller, pod: EvictablePod, dryRun: boolean): Promise<EvictionResult> {
    const { namespace, name, uid } = pod;
    const body: V1Eviction = {
        apiVersion: "policy/v1",
        kind: "Eviction",
        metadata: { namespace, name },
        deleteOptions: { preconditions: { uid }, ...(dryRun ? { dryRun: ["All"] } : {}) },
    };
    const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(name)}/eviction`;
    try {
        await createBody(api, { path, query: dryRun ? { dryRun: "All" } : {}, object: body });
        return { kind: "evicted" };
    } catch (error) {
        if (isGone(error)) return { kind: "gone" };
        const refusal = refusalIn(error);
        if (refusal === undefined) throw error;
        if (refusal.code === FORBIDDEN && NOT_AUTHORIZED.test(refusal.reason)) {
            return { kind: "forbidden", reason: refusal.reason };
        }
        const budgetMessage = refusal.causes.find(({ reason }) => reason === "DisruptionBudget")?.message;
        const reason = budgetMessage ?? refusal.reason;
        // The PDB's name only improves the message, so a failed lookup does not change the result.
        const budget = BUDGET.test(reason) ? await blockingBudgets(api, pod, reason).catch(() => "") : "";
        return { kind: "blocked", budget, reason };
    }
}

/** The rejection of an eviction by the API server, or by a webhook that it called. */
function refusalIn(error: unknown): ApiError | undefined {
    if (error instanceof NoAnswerError) return error.refusals.at(-1);
    return error instanceof ApiError && (error.code !== UNAUTHORIZED || error.isDenial) ? error : undefined;
}

/** The PDB that the server's message names, or else those that select the pod and overlap or are exhausted. */
async function blockingBudgets(api: ApiCaller, { namespace, uid }: EvictablePod, reason: string): Promise<string> {
    const named = /disruption budget (\S+)/i.exec(reason)?.[1];
    const selecting = (await budgets(freshReads(api), namespace)).filter(({ pods }) => pods.includes(uid));
    const known = selecting.filter(({ name }) => name === named);
    const exhausted = selecting.filter(({ disruptionsAllowed }) => disruptionsAllowed === 0);
    const overlapping = selecting.length > 1 ? selecting : exhausted;
    return (known.length > 0 ? known : overlapping).map(({ name }) => `${namespace}/${name}`).join(" and ");
}

/** With `publishNotReadyAddresses`, a terminating endpoint stays ready. */
async function readyEndpoints(reads: ClusterReads, namespace: string): Promise<ReadyEndpoints> {
    const slices = await endpointSlices(reads, [namespace]);
    const services = Map.groupBy(slices, ({ metadata }) => metadata?.labels?.["kubernetes.io/service-name"] ?? "");
    return [...services.values()].map((own) => {
        const ready = own
            .flatMap(({ endpoints }) => endpoints ?? [])
            .filter(({ conditions }) => conditions?.ready !== false && conditions?.terminating !== true);
        return new Set(ready.flatMap(({ targetRef }) => targetRef?.uid ?? []));
    });
}

/** Endpoints that still list an evicted pod (TRAPS 65). A StatefulSet's new pod with the same name does not count. */
async function endpointsNaming(
    reads: ClusterReads,
    evicted: readonly Pick<EvictedPod, "namespace" | "uid">[],
): Promise<string[]> {
    const known = evicted.filter(({ uid }) => uid !== undefined);
    const slices = await endpointSlices(
        reads,
        known.map(({ namespace }) => namespace),
    );
    const uids = new Set(known.map(({ uid }) => uid));
    return slices.flatMap(({ metadata: { namespace, name } = {}, endpoints }) =>
        (endpoints ?? [])
            .filter(({ targetRef }) => targetRef?.uid !== undefined && uids.has(targetRef.uid))
            .map(({ targetRef }) => `${namespace}/${targetRef?.name} is still an endpoint of ${name}`),
    );
}
