import type { V1Pod } from "@kubernetes/client-node";
import { kindToAwait } from "../../ports/awaitedOwners";
import type { Workload } from "../../ports/pods";
import type { ReplacementPodReadings, UnschedulablePod, WorkloadEvidence } from "../../ports/replacementPods";
import type { ApiCaller } from "./apiCaller";
import { type ClusterReads, freshReads, type MetadataOnly, readEach } from "./clusterReads";
import { listPages } from "./listPages";
import { ownerNames, readOwner } from "./podOwners";
import { controllerOf, isFinished } from "./podView";
import { preemptions } from "./preemptions";
import { warningEvents } from "./warningEvents";

/** Replacement pods over the Kubernetes API. */
export function openReplacementPods(api: ApiCaller): ReplacementPodReadings {
    const unscheduled = () =>
        listPages<V1Pod>(api, { path: "/api/v1/pods", query: { fieldSelector: "spec.nodeName=" } });
    return {
        unscheduled: async () => (await unscheduled()).flatMap(({ metadata }) => metadata?.uid ?? []),
        unschedulable: async () => unschedulable(freshReads(api), await unscheduled()),
        preemptions: () => preemptions(api),
        evidence: (workload) => evidence(api, workload),
    };
}

/**
 * The scheduler's message if it had to skip a cordoned node. A pod that is rejected before any node is considered, as
 * for a missing PVC, gets another one.
 */
const CORDONED = /node\(s\) were unschedulable/;

function verdictOf({ status }: V1Pod): string {
    const condition = status?.conditions?.find(({ type }) => type === "PodScheduled");
    return condition?.reason === "Unschedulable" ? (condition.message?.split(" preemption:")[0] ?? "") : "";
}

async function unschedulable(reads: ClusterReads, pending: readonly V1Pod[]): Promise<UnschedulablePod[]> {
    const rejected = pending.filter((pod) => CORDONED.test(verdictOf(pod)) && !pod.status?.nominatedNodeName);
    const namespaces = [...new Set(rejected.map(({ metadata }) => metadata?.namespace))];
    const neighbors = (await readEach(namespaces, (namespace) => reads.list("v1/pods", { namespace }))).flat();
    const terminating = neighbors.filter((pod) => isTerminating(pod) && !isFinished(pod));
    const busy = new Set(terminating.map((pod) => controllerOf(pod)?.uid));
    const pods = rejected.filter((pod) => !busy.has(controllerOf(pod)?.uid));
    const owners = await ownerNames(reads, pods);
    return pods.map((pod, index) => {
        const { namespace = "", name = "", uid = "" } = pod.metadata ?? {};
        return { namespace, name, uid, owner: owners[index] ?? "", verdict: verdictOf(pod) };
    });
}

/** A pod that is long past its grace period, as on a node that is down, frees nothing soon. */
function isTerminating({ metadata }: V1Pod): boolean {
    return new Date(metadata?.deletionTimestamp ?? 0).getTime() > Date.now() - 60_000;
}

interface Controller extends MetadataOnly {
    readonly spec?: { readonly replicas?: number };
    readonly status?: { readonly replicas?: number };
}

async function evidence(api: ApiCaller, { namespace, owner }: Workload): Promise<WorkloadEvidence> {
    const reads = freshReads(api);
    const [all, events] = await Promise.all([
        listPages<V1Pod>(api, { path: `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods` }),
        warningEvents(api, namespace),
    ]);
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
): Promise<{ kind: string; controllers: readonly Controller[] }> {
    const kind = kindToAwait(workload.owner);
    if (kind !== "Deployment") {
        const found = (await readOwner(reads, workload)) as Controller | undefined;
        return { kind: kind?.toLowerCase() ?? "", controllers: found === undefined ? [] : [found] };
    }
    const sets = await reads.list("apps/v1/replicasets", { namespace: workload.namespace });
    const controllers = sets.filter(
        (set) => `${controllerOf(set)?.kind}/${controllerOf(set)?.name}` === workload.owner,
    );
    return { kind: "replicaset", controllers };
}
