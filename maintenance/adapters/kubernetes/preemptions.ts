import type { CoreV1Event, V1ObjectReference, V1Pod } from "@kubernetes/client-node";
import { isServingOwner } from "../../cluster/awaitedOwners";
import type { Preemption } from "../../cluster/replacementPods";
import type { ApiCaller } from "./apiCaller";
import { freshReads, readEach } from "./clusterReads";
import { listPages } from "./listPages";
import { orEmpty } from "./optionalList";
import { ownerNames } from "./podOwners";

/**
 * The preemptions of which the API still has the scheduler's event, which is about the victim and related to the new
 * pod. Victims with a negative priority are left out, because they only hold a place for others.
 */
export async function preemptions(api: ApiCaller): Promise<Preemption[]> {
    const reads = freshReads(api);
    const query = { fieldSelector: "reason=Preempted" };
    const events = await orEmpty(listPages<CoreV1Event>(api, { path: "/api/v1/events", query }));
    const namespaces = new Set(
        events.flatMap((each) => [each.involvedObject.namespace ?? [], each.related?.namespace ?? []].flat()),
    );
    const pods = (
        await readEach([...namespaces], (namespace) => reads.list("v1/pods", { namespace }))
    ).flat() as V1Pod[];
    const found = await readEach(events, async ({ metadata, series, involvedObject: victim, related }) => {
        const [successor, preemptor] = [siblingOf(victim, pods), related && siblingOf(related, pods)];
        if (!related || !preemptor || (successor?.spec?.priority ?? 0) < 0) return [];
        const [owner = "", victimOwner = ""] = await ownerNames(
            reads,
            successor ? [preemptor, successor] : [preemptor],
        );
        return {
            id: `${metadata.uid} ${series?.count ?? 1}`,
            pod: `${victim.namespace}/${victim.name}`,
            ...(isServingOwner(victimOwner) && { workload: { namespace: victim.namespace ?? "", owner: victimOwner } }),
            by: { pod: `${related.namespace}/${related.name}`, namespace: related.namespace ?? "", owner },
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
