import type { V1Pod } from "@kubernetes/client-node";
import { ownerLabel } from "../../ports/awaitedOwners";
import type { Workload } from "../../ports/pods";
import type { ApiCaller } from "./apiCaller";
import { freshReads } from "./clusterReads";
import { selectorText } from "./labelSelector";
import { listPages } from "./listPages";
import { podPath } from "./podDeletion";
import { readOwner, requiredPods, shortage } from "./podOwners";
import { serves } from "./podView";

/**
 * Describes the ready pods that a workload is short of. Empty if it lacks none, or does not report its replicas. Its
 * status may lag behind, so the pods are also counted directly: a pod that was just evicted is already missing.
 */
export async function missingReplicas(api: ApiCaller, pod: Workload): Promise<string[]> {
    const found = await readOwner(freshReads(api), pod);
    if (found === undefined) return [];
    const reported = shortage(found, pod);
    if (reported.length > 0) return reported;
    const wanted = found.spec?.replicas ?? 1;
    const path = podPath(pod.namespace);
    const items = await listPages<V1Pod>(api, { path, query: { labelSelector: selectorText(found.spec?.selector) } });
    const serving = items.filter(serves).length;
    return serving < requiredPods(wanted, pod) ? [`${ownerLabel(pod)} has ${serving} of ${wanted} pods ready`] : [];
}
