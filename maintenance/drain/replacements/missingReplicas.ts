import { controlledPods, ownerKey, ownerLabel, readOwner, requiredPods, shortage } from "../objects/podOwners";
import type { Workload, EvictedPod } from "../../ports/pods";
import { serves } from "../objects/podView";
import type { ClusterReads } from "../../ports/clusterReads";
import { readEach } from "../../base/concurrently";
import { endpointsNaming } from "../objects/endpoints";

/**
 * Describes the ready pods that a workload is short of. Empty if it lacks none, or does not report its replicas. Its
 * status may lag behind, so the pods are also counted directly: a pod that was just evicted is already missing.
 */
export async function missingReplicas(reads: ClusterReads, pod: Workload): Promise<string[]> {
    const found = await readOwner(reads, pod);
    if (found === undefined) return [];
    const reported = shortage(found, pod);
    if (reported.length > 0) return reported;
    const wanted = found.spec?.replicas ?? 1;
    const items = await reads.list("v1/pods", { namespace: pod.namespace, labels: found.spec?.selector ?? {} });
    const serving = items.filter(serves).length;
    return serving < requiredPods(wanted, pod) ? [`${ownerLabel(pod)} has ${serving} of ${wanted} pods ready`] : [];
}

/** Counts the pods that an owner controls directly, for a kind that does not say how many it wants. */
export async function countReplicas(
    reads: ClusterReads,
    workload: Workload,
): Promise<{ ready: number; unready: number }> {
    const pods = await controlledPods(reads, workload);
    const ready = pods.filter(serves).length;
    return { ready, unready: pods.length - ready };
}

/**
 * Describes what has not settled after these evictions: endpoints that still list a pod, and owners with too few
 * available pods (TRAPS 32). Empty if everything has. A deleted owner needs no pods.
 */
export async function unsettled(
    reads: ClusterReads,
    evicted: readonly (Workload & Pick<EvictedPod, "uid">)[],
): Promise<string[]> {
    const owners = new Map(evicted.map((workload) => [ownerKey(workload), workload]));
    const short = readEach([...owners.values()], async (owner) => {
        const found = await readOwner(reads, owner);
        return found === undefined ? [] : shortage(found, owner);
    });
    return (await Promise.all([endpointsNaming(reads, evicted), short])).flat(2);
}
