import type { V1Pod } from "@kubernetes/client-node";
import type { Clock } from "../base/clock";
import { readEach } from "../base/concurrently";
import type { TimedReads } from "../ports/clusterReads";
import type { PodFault, Workload } from "../ports/pods";
import { unreadyPods, localPodKey } from "./nodeWork";
import {
    controlledPods,
    isServingOwner,
    kindToAwait,
    ownerKey,
    ownerLabel,
    ownerNames,
    readOwner,
    shortage,
} from "./objects/podOwners";
import { belongsToNode, isFinished, isReady, podsOnNodes, serves } from "./objects/podView";

/** A crash-looping pod without a readiness probe is ready for a moment after each restart. */
const STABLE_MILLISECONDS = 10_000;
/** A pod that has been unready for longer is not just starting. */
const STARTING_MILLISECONDS = 30_000;

/** The unhealthy DaemonSet and static pods of these nodes, and the workloads on them that lack pods. */
export async function podFaults(ports: TimedReads, nodes: readonly string[]): Promise<PodFault[]> {
    const { reads, clock } = ports;
    const all = await podsOnNodes(reads, nodes);
    const own = Map.groupBy(all.filter(belongsToNode), (pod) => `${nodeOf(pod)} ${localPodKey(pod)}`);
    const others = all.filter((pod) => !belongsToNode(pod) && !isFinished(pod));
    const owners = await ownerNames(reads, others);
    const owned = others.map((pod, index) => ({
        pod,
        namespace: pod.metadata?.namespace ?? "",
        owner: owners[index] ?? "",
    }));
    const ofWorkloads = await readEach([...Map.groupBy(owned, ownerKey).values()], (group) =>
        ownerFaults(
            ports,
            group[0] as Workload,
            group.map(({ pod }) => pod),
        ),
    );
    return [...[...own.values()].flatMap((pods) => ownFault(pods, clock)), ...ofWorkloads.flat()];
}

/** @param pods of one DaemonSet on one node, or one static pod */
function ownFault(pods: readonly V1Pod[], clock: Clock): PodFault[] {
    const [pod] = pods;
    const [text] = [...unreadyPods(pods), ...justRestarted(pods, clock)];
    if (pod === undefined || text === undefined) return [];
    return [{ node: nodeOf(pod), key: localPodKey(pod), text, isRecent: mayBeStarting(pods, clock) }];
}

type WorkloadFault = Omit<PodFault, "node" | "key">;

async function ownerFaults(ports: TimedReads, workload: Workload, pods: readonly V1Pod[]): Promise<PodFault[]> {
    if (!isServingOwner(workload.owner)) return [];
    const fault = await (kindToAwait(workload.owner) === undefined
        ? customFault(ports, workload)
        : replicaFault(ports, workload, pods));
    return fault ? [...new Set(pods.map(nodeOf))].map((node) => ({ node, key: ownerKey(workload), ...fault })) : [];
}

async function replicaFault(
    { reads, clock }: TimedReads,
    workload: Workload,
    pods: readonly V1Pod[],
): Promise<WorkloadFault | undefined> {
    const owner = await readOwner(reads, workload);
    if (owner === undefined) return undefined;
    const short = shortage(owner, workload);
    // The owner's status may not show the latest crash yet.
    const restarted = justRestarted(short.length === 0 ? pods : pods.filter(isReady), clock);
    const ready = Math.max(0, (owner.status?.availableReplicas ?? 0) - restarted.length);
    const [text] = [...short, ...restarted];
    if (text !== undefined) return { ready, text, isDegraded: true, isRecent: mayBeStarting(pods, clock) };
    const node = owner.spec?.template?.spec?.nodeName;
    if (node === undefined) return undefined;
    return {
        ready,
        text: `${ownerLabel(workload)} binds its pods to ${node} by name (nodeName in its template)`,
        isRecent: false,
    };
}

/** A custom resource does not say how many pods it wants. One whose first pods are only starting has no fault. */
async function customFault({ reads, clock }: TimedReads, workload: Workload): Promise<WorkloadFault | undefined> {
    const pods = await controlledPods(reads, workload);
    const ready = pods.filter(serves).length;
    const isRecent = mayBeStarting(pods, clock);
    if (ready === pods.length || (ready === 0 && isRecent)) return undefined;
    return {
        ready,
        text: `${ownerLabel(workload)} has ${ready} of ${pods.length} pods ready`,
        isDegraded: true,
        isRecent,
    };
}

function justRestarted(pods: readonly V1Pod[], clock: Clock): string[] {
    return pods
        .filter(({ status }) => status?.containerStatuses?.some(({ restartCount = 0 }) => restartCount > 0))
        .filter((pod) => Math.abs(sinceTransition(pod, clock)) < STABLE_MILLISECONDS)
        .map(({ metadata }) => `${metadata?.namespace}/${metadata?.name} has just restarted`);
}

function mayBeStarting(pods: readonly V1Pod[], clock: Clock): boolean {
    return !pods.some((pod) => !isReady(pod) && sinceTransition(pod, clock) > STARTING_MILLISECONDS);
}

/** Milliseconds since its Ready condition changed; NaN without one. */
function sinceTransition({ status }: V1Pod, clock: Clock): number {
    const ready = status?.conditions?.find(({ type }) => type === "Ready");
    return clock.now().getTime() - new Date(ready?.lastTransitionTime ?? NaN).getTime();
}

function nodeOf({ spec }: V1Pod): string {
    return spec?.nodeName ?? "";
}

/** The faults of the pods on these nodes, and of the workloads whose pods are not scheduled, or not even created. */
export async function workloadFaults(ports: TimedReads, nodes: readonly string[]): Promise<PodFault[]> {
    const { reads } = ports;
    const [onNodes, unscheduled, deployments, statefulSets] = await Promise.all([
        podFaults(ports, nodes),
        podsOnNodes(reads, [""]).then((pods) => pods.filter((pod) => !isFinished(pod))),
        reads.list("apps/v1/deployments"),
        reads.list("apps/v1/statefulsets"),
    ]);
    const fault = (key: string, ready: number, text: string) => ({ node: "", key, ready, text, isRecent: false });
    const short = Object.entries({ Deployment: deployments, StatefulSet: statefulSets }).flatMap(([kind, owners]) =>
        owners.flatMap((each) => {
            const [namespace, owner] = [each.metadata?.namespace ?? "", `${kind}/${each.metadata?.name}`];
            const ready = each.status?.availableReplicas ?? 0;
            return shortage(each, { namespace, owner }).map((text) => fault(`${namespace}/${owner}`, ready, text));
        }),
    );
    const ofOperators = (await ownerNames(reads, unscheduled)).flatMap((owner, index) => {
        const { namespace, name } = unscheduled[index]?.metadata ?? {};
        if (!isServingOwner(owner) || kindToAwait(owner) !== undefined || owner.startsWith("DaemonSet/")) return [];
        return fault(`${namespace}/${owner}`, 0, `${namespace}/${name} is not scheduled`);
    });
    return [...short, ...onNodes.filter(({ ready, isDegraded }) => ready === undefined || isDegraded), ...ofOperators];
}
