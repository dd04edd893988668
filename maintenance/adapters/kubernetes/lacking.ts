import { CoreV1Api, type V1LabelSelector } from "@kubernetes/client-node";
import { ownerLabel } from "../../cluster/awaitedOwners";
import type { EvictedPod } from "../../cluster/pods";
import type { ApiCaller } from "./apiCaller";
import { freshReads } from "./clusterReads";
import { readOwner, shortage } from "./podOwners";
import { serves } from "./podView";

/**
 * What an owner lacks of the pods that it wants, in words; empty when nothing, or when it does not say how many it
 * wants. Its own status is as old as its controller's last look, so the pods are counted as well: one that was evicted
 * a moment ago is missing already.
 */
export async function lacking(api: ApiCaller, pod: Pick<EvictedPod, "namespace" | "owner">): Promise<string[]> {
    const found = await readOwner(freshReads(api), pod);
    if (found === undefined) return [];
    const said = shortage(found, ownerLabel(pod));
    if (said.length > 0) return said;
    const wanted = found.spec?.replicas ?? 1;
    const query = { namespace: pod.namespace, labelSelector: selectorText(found.spec?.selector) };
    const { items } = await api.call(CoreV1Api, (core, options) => core.listNamespacedPod(query, options));
    const serving = items.filter(serves).length;
    return serving < wanted ? [`${ownerLabel(pod)} has ${serving} of ${wanted} pods ready`] : [];
}

/** As the API takes it in a query (kubernetes.io/docs/concepts/overview/working-with-objects/labels, API). */
function selectorText({ matchLabels = {}, matchExpressions = [] }: V1LabelSelector = {}): string {
    const equal = Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`);
    const others = matchExpressions.map(({ key, operator, values = [] }) => {
        if (operator === "Exists") return key;
        if (operator === "DoesNotExist") return `!${key}`;
        return `${key} ${operator.toLowerCase()} (${values.join()})`;
    });
    return [...equal, ...others].join();
}
