import { ownerLabel } from "../../cluster/awaitedOwners";
import type { Workload } from "../../cluster/pods";
import type { ApiCaller } from "./apiCaller";
import { k8s } from "./client";
import { freshReads } from "./clusterReads";
import { selectorText } from "./labelSelector";
import { readOwner, requiredPods, shortage } from "./podOwners";
import { serves } from "./podView";

/**
 * What an owner lacks of the pods that it wants, in words; empty when nothing, or when it does not say how many it
 * wants. Its own status is as old as its controller's last look, so the pods are counted as well: one that was evicted
 * a moment ago is missing already.
 */
export async function lacking(api: ApiCaller, pod: Workload): Promise<string[]> {
    const found = await readOwner(freshReads(api), pod);
    if (found === undefined) return [];
    const said = shortage(found, pod);
    if (said.length > 0) return said;
    const wanted = found.spec?.replicas ?? 1;
    const query = { namespace: pod.namespace, labelSelector: selectorText(found.spec?.selector) };
    const { items } = await api.call(k8s().CoreV1Api, (core, options) => core.listNamespacedPod(query, options));
    const serving = items.filter(serves).length;
    return serving < requiredPods(wanted, pod) ? [`${ownerLabel(pod)} has ${serving} of ${wanted} pods ready`] : [];
}
