import type { V1Job, V1Namespace, V1PersistentVolume, V1ResourceQuota, V1Node, V1Pod } from "@kubernetes/client-node";
import { isServingOwner, kindToAwait, ownerNames } from "./objects/podOwners";
import type { PodObstacle } from "../ports/pods";
import { readEach } from "../base/concurrently";
import { CORDONED_BY } from "../ports/nodes";
import { isSchedulable, schedulingProblem } from "./scheduling/placement";
import {
    belongsToNode,
    boundClaim,
    claimsOf,
    controllerOf,
    isFinished,
    isMirror,
    lastingClaimsOf,
    podsOnNodes,
    toleratesCordon,
} from "./objects/podView";
import { exceededBy } from "./scheduling/quotas";
import { replicaLimitProblem, replicaLimits, replicasOf, type Replicas } from "./scheduling/replicaLimits";
import type { TimedReads } from "../ports/clusterReads";

/**
 * On pods of a Job with `backoffLimitPerIndex`: the number of failures of their index (k8s.io/api, batch/v1/types.go).
 */
const INDEX_FAILURES = "batch.kubernetes.io/job-index-failure-count";
/** A pod that is this far past its grace period is stuck. The margin allows for kubelet's delay and for clock skew. */
const OVERDUE_MILLISECONDS = 60_000;
/** Every pod of a Job has this finalizer, until the Job controller has counted the pod. */
const JOB_FINALIZER = "batch.kubernetes.io/job-tracking";
const FINALIZER_ADVICE = "wait for its controller to finish, or remove the finalizer (`kubectl edit pod`)";

/** A finding, without the pod that it is about. */
type PartialObstacle = Omit<PodObstacle, "pod" | "node">;

/** The cluster state against which pods are evaluated. */
interface ClusterState {
    /** The schedulable nodes. */
    readonly nodes: readonly V1Node[];
    /** Names of the nodes that an operator has cordoned. */
    readonly cordoned: ReadonlySet<string | undefined>;
    /** By PVC, as `namespace/name`. */
    readonly volumes: ReadonlyMap<string, V1PersistentVolume>;
    /** Only the quotas whose usage exceeds their limit. */
    readonly exceeded: readonly V1ResourceQuota[];
    /** The pods of each namespace in which a pod has anti-affinity, spread constraints or a host port. */
    readonly replicas: Replicas;
    /** By UID. */
    readonly jobs: ReadonlyMap<string | undefined, V1Job>;
    /** The running pods of each Job on each node, by {@link jobOnNode}. */
    readonly jobPods: ReadonlyMap<string, readonly V1Pod[]>;
    /** Read only if a pod is held by a finalizer. */
    readonly namespaces: readonly V1Namespace[];
    readonly now: Date;
}

/**
 * Finds what would block or be lost by evicting the pods on these nodes. Each resource is listed only if a pod needs
 * it.
 */
export async function podObstacles(ports: TimedReads, nodes: readonly string[]): Promise<PodObstacle[]> {
    const all = await podsOnNodes(ports.reads, nodes);
    const evicted = all.filter((pod) => !belongsToNode(pod) && (!isFinished(pod) || isHeld(pod)));
    return [
        ...(await evictionObstacles(ports, evicted)),
        ...all.filter(belongsToNode).flatMap(daemonSetVolumeFindings),
    ];
}

async function evictionObstacles({ reads, clock }: TimedReads, pods: readonly V1Pod[]): Promise<PodObstacle[]> {
    if (pods.length === 0) return [];
    const limited = new Set(pods.filter((pod) => replicaLimits(pod).length > 0).map((pod) => pod.metadata?.namespace));
    const [owners, others, quotas, volumes, neighbors, jobs, namespaces] = await Promise.all([
        ownerNames(reads, pods),
        reads.list("v1/nodes"),
        reads.list("v1/resourcequotas"),
        pods.some((pod) => lastingClaimsOf(pod).length > 0) ? reads.list("v1/persistentvolumes") : [],
        readEach([...limited], (namespace) => reads.list("v1/pods", { namespace })),
        pods.some(isOfJob) ? reads.list("batch/v1/jobs") : [],
        pods.some(isHeld) ? reads.list("v1/namespaces") : [],
    ]);
    const state = {
        // Untainted nodes first, because the search stops at the first node that fits a pod.
        nodes: others.filter(isSchedulable).toSorted((a, b) => Number(isTainted(a)) - Number(isTainted(b))),
        cordoned: new Set(others.filter(isCordonedByOperator).map(({ metadata }) => metadata?.name)),
        volumes: new Map(volumes.filter(isInUse).map((one) => [boundClaim(one), one])),
        exceeded: quotas.filter((quota) => exceededBy(quota).length > 0),
        replicas: replicasOf(neighbors.flat()),
        jobs: new Map(jobs.map((job) => [job.metadata?.uid, job])),
        jobPods: Map.groupBy(
            pods.filter((pod) => isOfJob(pod) && !isFinished(pod)),
            jobOnNode,
        ),
        namespaces,
        now: clock.now(),
    };
    return pods.flatMap((pod, index) =>
        obstaclesOf(pod, owners[index] ?? "", state).map((found) => forPod(pod, found)),
    );
}

function isCordonedByOperator({ metadata, spec }: V1Node): boolean {
    return spec?.unschedulable === true && metadata?.annotations?.[CORDONED_BY] === undefined;
}

function isTainted({ spec }: V1Node): boolean {
    return (spec?.taints ?? []).length > 0;
}

function forPod({ metadata, spec }: V1Pod, found: PartialObstacle): PodObstacle {
    return { pod: `${metadata?.namespace}/${metadata?.name}`, node: spec?.nodeName ?? "", ...found };
}

/** Findings for a DaemonSet pod with PVCs. A drain does not evict it, so it does not wait for its volumes to detach. */
function daemonSetVolumeFindings(pod: V1Pod): PodObstacle[] {
    const claims = claimsOf(pod);
    if (claims.length === 0 || isMirror(pod) || isFinished(pod)) return [];
    const { name, uid } = controllerOf(pod) ?? {};
    const why = `belongs to DaemonSet ${name} and is not evicted, so the host reboots with the volume of ${claims.join(" and ")} attached`;
    const next = "make sure that it terminates within `kubelet.shutdownGracePeriod`";
    return [forPod(pod, { isPermanent: false, why, next, groupKey: uid })];
}

/** A retained volume still names its deleted PVC, and so does the volume of a new PVC with the same name. */
function isInUse({ status }: V1PersistentVolume): boolean {
    return status?.phase !== "Released" && status?.phase !== "Failed";
}

function obstaclesOf(pod: V1Pod, owner: string, state: ClusterState): PartialObstacle[] {
    if (isFinished(pod)) return [held(pod, state.namespaces)];
    const ended = pod.metadata?.deletionTimestamp;
    if (ended !== undefined) return overdue(pod, state.now.getTime() - new Date(ended).getTime());
    return [
        ...mayBeHeld(pod),
        ...placementFindings(pod, owner, state),
        ...(kindToAwait(owner) === undefined ? [] : quotaFindings(pod, state)),
        ...jobFindings(pod, state),
    ];
}

function placementFindings(
    pod: V1Pod,
    owner: string,
    { nodes, cordoned, volumes, replicas }: ClusterState,
): PartialObstacle[] {
    const own = lastingClaimsOf(pod).flatMap((claim) => volumes.get(claim) ?? []);
    const found = schedulingProblem(pod, own, nodes) ?? replicaLimitProblem(pod, own, nodes, replicas);
    if (found === undefined) return [];
    // A pod that tolerates the cordon needs no other node: it returns to this one, and stays through the reboot.
    const needsPlace = isServingOwner(owner) && !toleratesCordon(pod);
    const isPermanent = needsPlace && kindToAwait(owner) !== undefined;
    const { isBound, ...reason } = found;
    if (!(isPermanent || (needsPlace && isBound) || found.hasLocalData)) return [];
    if (!(needsPlace && isBound && cordoned.has(pod.spec?.nodeName))) return [{ isPermanent, ...found }];
    const next = "its node stays cordoned, so it would not return: uncordon the node, or pass it to --out-of-service";
    return [{ isPermanent: isPermanent || reason.hasLocalData === true, ...reason, next }];
}

/**
 * A quota at its limit admits the replacement once the old pod is gone. A quota that was lowered below its usage does
 * not.
 */
function quotaFindings({ metadata }: V1Pod, { exceeded }: ClusterState): PartialObstacle[] {
    return exceeded
        .filter((quota) => quota.metadata?.namespace === metadata?.namespace)
        .map((quota) => ({
            isPermanent: true,
            why: `would not be replaced: ResourceQuota ${quota.metadata?.name} is exceeded (${exceededBy(quota).join(", ")})`,
            next: "raise the quota, or reduce usage in its namespace",
        }));
}

function isOfJob(pod: V1Pod): boolean {
    return controllerOf(pod)?.kind === "Job";
}

function jobOnNode(pod: V1Pod): string {
    return `${controllerOf(pod)?.uid} ${pod.spec?.nodeName}`;
}

const FAILS_JOB = {
    isPermanent: false,
    failsJob: true,
    next: "wait for the Job to complete, or rerun it afterwards",
} as const;

/**
 * An eviction counts as a failure of a Job's pod, unless its podFailurePolicy ignores disruptions
 * (kubernetes.io/docs/concepts/workloads/controllers/job).
 */
function jobFindings(pod: V1Pod, { jobs, jobPods }: ClusterState): PartialObstacle[] {
    const job = jobs.get(controllerOf(pod)?.uid);
    if (job === undefined) return [];
    const name = `Job ${job.metadata?.name}`;
    const atDisruption = job.spec?.podFailurePolicy?.rules.find(({ onPodConditions = [] }) =>
        onPodConditions.some(({ type }) => type === "DisruptionTarget"),
    )?.action;
    if (atDisruption === "Ignore") return [];
    if (atDisruption === "FailJob" || atDisruption === "FailIndex") {
        const what = atDisruption === "FailJob" ? name : `an index of ${name}`;
        return [{ ...FAILS_JOB, why: `belongs to ${what}, which fails at the first disruption (podFailurePolicy)` }];
    }
    const { backoffLimit = 6, backoffLimitPerIndex = Infinity } = job.spec ?? {};
    const failedOfIndex = Number(pod.metadata?.annotations?.[INDEX_FAILURES] ?? 0);
    // The drain also evicts the Job's other pods on this node.
    const siblings = (jobPods.get(jobOnNode(pod))?.length ?? 1) - 1;
    const attempts = [
        [name, (job.status?.failed ?? 0) + siblings, "backoffLimit", backoffLimit],
        [`its index of ${name}`, failedOfIndex, "backoffLimitPerIndex", backoffLimitPerIndex],
    ] as const;
    return attempts
        .filter(([, failed, , limit]) => failed >= limit)
        .map(([what, , key, limit]) => ({
            ...FAILS_JOB,
            why: `is the last attempt of ${what} (${key} ${limit}), which fails with it`,
        }));
}

/** Whether a finished, deleted pod is held by a finalizer. No drain waits for it, but its namespace's deletion may. */
function isHeld(pod: V1Pod): boolean {
    return isFinished(pod) && pod.metadata?.deletionTimestamp !== undefined && foreignFinalizers(pod) !== "";
}

/** The finding for a pod that {@link isHeld}. */
function held(pod: V1Pod, namespaces: readonly V1Namespace[]): PartialObstacle {
    const own = namespaces.find(({ metadata }) => metadata?.name === pod.metadata?.namespace);
    const waiting = own?.metadata?.deletionTimestamp ? ", which blocks the deletion of its namespace" : "";
    const why = `has terminated, but is held by the finalizer ${foreignFinalizers(pod)}${waiting}`;
    return { isPermanent: false, why, next: FINALIZER_ADVICE };
}

/** The finding for a pod that is stuck terminating. @param milliseconds the time since its grace period ended */
function overdue(pod: V1Pod, milliseconds: number): PartialObstacle[] {
    if (milliseconds < OVERDUE_MILLISECONDS) return [];
    const finalizers = foreignFinalizers(pod);
    const since = `has been terminating for ${Math.floor(milliseconds / 60_000)} min past its grace period`;
    return [
        finalizers === ""
            ? { isPermanent: true, why: since, next: "check `kubectl describe pod` and the kubelet on its node" }
            : { isPermanent: true, why: `${since}, held by the finalizer ${finalizers}`, next: FINALIZER_ADVICE },
    ];
}

/** The finding for a running pod with a finalizer, which could delay its eviction. */
function mayBeHeld(pod: V1Pod): PartialObstacle[] {
    const finalizers = foreignFinalizers(pod);
    if (finalizers === "") return [];
    const why = `leaves its node only when its finalizer ${finalizers} is removed`;
    return [{ isPermanent: false, mayBlock: true, why, next: "check that its controller is running" }];
}

function foreignFinalizers({ metadata }: V1Pod): string {
    return (metadata?.finalizers ?? []).filter((name) => name !== JOB_FINALIZER).join(" and ");
}
