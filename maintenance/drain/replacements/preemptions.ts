import type { V1ObjectReference, V1Pod } from "@kubernetes/client-node";
import { isServingOwner, ownerNames } from "../objects/podOwners";
import { readEach } from "../../base/concurrently";
import type { ClusterReads } from "../../ports/clusterReads";
import type { Workload } from "../../ports/pods";

/** A pod that the scheduler has deleted to make room for one with a higher priority. Pods are `namespace/name`. */
export interface Preemption {
    readonly id: string;
    readonly pod: string;
    /** Missing if nothing replaces the pod. */
    readonly workload?: Workload;
    readonly by: Workload & { readonly pod: string };
}

/**
 * The preemptions of which the API still has the scheduler's event, and whose new pod still exists. Victims with a
 * negative priority are left out, because they only hold a place for others.
 */
export async function preemptions(reads: ClusterReads): Promise<Preemption[]> {
    const events = await reads.list("v1/events", { fields: { reason: "Preempted" } });
    const pods = events.length === 0 ? [] : await reads.list("v1/pods");
    const byUid = new Map(pods.map((pod) => [pod.metadata?.uid, pod]));
    const found = await readEach(events, async ({ metadata, involvedObject: victim, related, message = "" }) => {
        // The scheduler of Kubernetes 1.36 names the new pod only in the message.
        const preemptor = byUid.get(related?.uid ?? /by pod (\S+)/.exec(message)?.[1] ?? "");
        const successor = preemptor && siblingOf(victim, pods);
        if (preemptor === undefined || (successor?.spec?.priority ?? 0) < 0) return [];
        const [owner = "", victimOwner = ""] = await ownerNames(
            reads,
            successor ? [preemptor, successor] : [preemptor],
        );
        const { namespace = "", name } = preemptor.metadata ?? {};
        return {
            id: metadata.uid ?? "",
            pod: `${victim.namespace}/${victim.name}`,
            ...(isServingOwner(victimOwner) && { workload: { namespace: victim.namespace ?? "", owner: victimOwner } }),
            by: { pod: `${namespace}/${name}`, namespace, owner },
        };
    });
    return found.flat();
}

/** The pod itself or, if it is gone, another of its controller. */
function siblingOf({ namespace, name = "" }: V1ObjectReference, pods: readonly V1Pod[]): V1Pod | undefined {
    const neighbors = pods.filter(({ metadata }) => metadata?.namespace === namespace);
    return (
        neighbors.find(({ metadata }) => metadata?.name === name) ??
        neighbors.find(({ metadata }) => metadata?.generateName === name.replace(/[^-]*$/, ""))
    );
}
