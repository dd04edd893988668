import type { V1Pod, CoreV1Event } from "@kubernetes/client-node";
import { kindToAwait, ownerNames, readOwner, type Replicated } from "../objects/podOwners";
import type { Workload, PodIdentity } from "../../ports/pods";
import type { ClusterReads, TimedReads } from "../../ports/clusterReads";
import { readEach } from "../../base/concurrently";
import { controllerOf, isFinished, identityOf } from "../objects/podView";
import { warningEvents } from "../objects/warningEvents";
import type { Clock } from "../../base/clock";

/** A pod for which the scheduler has found no node, while it had to skip a cordoned one. */
export interface UnschedulablePod extends PodIdentity, Pick<Workload, "owner"> {
    /** The scheduler's message. */
    readonly verdict: string | undefined;
}

/** What may explain why a workload lacks pods. */
export interface WorkloadEvidence {
    readonly pods: readonly V1Pod[];
    /** The warnings of its namespace, the newest first. */
    readonly events: readonly CoreV1Event[];
    /** The last FailedCreate event of each of its controllers that lacks pods. */
    readonly refusals: readonly { readonly kind: string; readonly name: string; readonly message: string }[];
}

/**
 * The scheduler's message if it had to skip a cordoned node. A pod that is rejected before any node is considered, as
 * for a missing PVC, gets another one.
 */
const CORDONED = /node\(s\) were unschedulable/;

/** Why the scheduler has found no node for a pod; undefined if it has, or has not tried yet. */
export function verdictOf({ status }: V1Pod): string | undefined {
    const condition = status?.conditions?.find(({ type }) => type === "PodScheduled");
    return condition?.reason === "Unschedulable" ? condition.message?.split(" preemption:")[0] : undefined;
}

/** UIDs of all pods that have no node. */
export async function unscheduledPods(reads: ClusterReads): Promise<string[]> {
    return (await reads.list("v1/pods", { node: "" })).flatMap(({ metadata }) => metadata?.uid ?? []);
}

/** Leaves out pods that may soon fit: those that preempt others, and those with a terminating sibling. */
export async function unschedulablePods({ reads, clock }: TimedReads): Promise<UnschedulablePod[]> {
    const pending = await reads.list("v1/pods", { node: "" });
    const rejected = pending.filter((pod) => CORDONED.test(verdictOf(pod) ?? "") && !pod.status?.nominatedNodeName);
    const namespaces = [...new Set(rejected.map(({ metadata }) => metadata?.namespace))];
    const neighbors = (await readEach(namespaces, (namespace) => reads.list("v1/pods", { namespace }))).flat();
    const terminating = neighbors.filter((pod) => isTerminating(pod, clock) && !isFinished(pod));
    const busy = new Set(terminating.map((pod) => controllerOf(pod)?.uid));
    const pods = rejected.filter((pod) => !busy.has(controllerOf(pod)?.uid));
    const owners = await ownerNames(reads, pods);
    return pods.map((pod, index) => ({ ...identityOf(pod), owner: owners[index] ?? "", verdict: verdictOf(pod) }));
}

/** A pod that is long past its grace period, as on a node that is down, frees nothing soon. */
function isTerminating({ metadata }: V1Pod, clock: Clock): boolean {
    return new Date(metadata?.deletionTimestamp ?? 0).getTime() > clock.now().getTime() - 60_000;
}

/** Gathers what may explain why a workload lacks pods. */
export async function workloadEvidence(reads: ClusterReads, { namespace, owner }: Workload): Promise<WorkloadEvidence> {
    const [all, events] = await Promise.all([reads.list("v1/pods", { namespace }), warningEvents(reads, namespace)]);
    const owners = await ownerNames(reads, all);
    const { kind, controllers } = await controllersOf(reads, { namespace, owner });
    const refusals = controllers
        .filter(({ spec, status }) => (status?.replicas ?? 0) < (spec?.replicas ?? 1))
        .flatMap(({ metadata: { name = "", uid } = {} }) => {
            const event = events.find((each) => each.reason === "FailedCreate" && each.involvedObject.uid === uid);
            return event === undefined ? [] : [{ kind, name, message: event.message ?? "" }];
        });
    return { pods: all.filter((_, index) => owners[index] === owner), events, refusals };
}

/** The objects that create a workload's pods. */
async function controllersOf(
    reads: ClusterReads,
    workload: Workload,
): Promise<{ kind: string; controllers: readonly Replicated[] }> {
    const kind = kindToAwait(workload.owner);
    if (kind !== "Deployment") {
        const found = await readOwner(reads, workload);
        return { kind: kind?.toLowerCase() ?? "", controllers: found === undefined ? [] : [found] };
    }
    const sets = await reads.list("apps/v1/replicasets", { namespace: workload.namespace });
    const controllers = sets.filter(
        (set) => `${controllerOf(set)?.kind}/${controllerOf(set)?.name}` === workload.owner,
    );
    return { kind: "replicaset", controllers };
}
