import type { V1ResourceQuota, V1PodSpec } from "@kubernetes/client-node";
import { parseQuantity } from "../../../model/quantity";
import type { EvictablePod } from "../../ports/pods";
import type { ClusterReads } from "../../ports/clusterReads";
import { orEmpty } from "../../ports/apiErrors";
import { effectiveResources } from "../objects/podView";

/** The quota resources that a pod consumes. A quota that is exceeded in any other resource does not block pods. */
const POD_RESOURCES = [
    "pods",
    "count/pods",
    ...["cpu", "memory", "ephemeral-storage"].flatMap((kind) => [kind, `requests.${kind}`, `limits.${kind}`]),
];

/**
 * Describes the pod resources in which a quota is exceeded. A quota with `scopes`, which applies only to some pods, is
 * ignored (kubernetes.io/docs/concepts/policy/resource-quotas).
 * @param more additional usage to count, by resource
 */
export function exceededBy(
    { spec, status }: V1ResourceQuota,
    more: Readonly<Record<string, number>> = {},
): readonly string[] {
    if (spec?.scopes !== undefined || spec?.scopeSelector !== undefined) return [];
    return POD_RESOURCES.flatMap((resource) => {
        const hard = status?.hard?.[resource];
        if (hard === undefined) return [];
        const used = status?.used?.[resource] ?? "0";
        const excess = parseQuantity(used) + (more[resource] ?? 0) - parseQuantity(hard);
        // Sums of fractions are not exact.
        return excess > 1e-6 ? [`${used} of ${hard} ${resource}`] : [];
    });
}

/**
 * Why the namespace's quotas would reject a second pod like this one; undefined if they would not.
 * @param template the template of the second pod
 */
export async function quotaObstacle(
    reads: ClusterReads,
    pod: EvictablePod,
    template: V1PodSpec,
): Promise<string | undefined> {
    const amounts = amountsOf(pod, template);
    for (const quota of await reads.list("v1/resourcequotas", { namespace: pod.namespace })) {
        const lacks = exceededBy(quota, amounts);
        if (lacks.length === 0) continue;
        return `cannot fit a second pod in ResourceQuota ${quota.metadata?.name} (${lacks.join(", ")} used)`;
    }
    return undefined;
}

/** Whether the namespace's quotas would reject a second copy of all its pods. */
export async function hasTightQuota(reads: ClusterReads, namespace: string): Promise<boolean> {
    return (await orEmpty(reads.list("v1/resourcequotas", { namespace }))).some((quota) => {
        const used = POD_RESOURCES.map((each) => [each, parseQuantity(quota.status?.used?.[each] ?? "0")] as const);
        return exceededBy(quota, Object.fromEntries(used)).length > 0;
    });
}

/** One pod's usage, by the resource names of a quota (kubernetes.io/docs/concepts/policy/resource-quotas). */
function amountsOf({ requests }: EvictablePod, template: V1PodSpec): Readonly<Record<string, number>> {
    const [cpu, limits] = [requests.cpu / 1000, effectiveResources(template, "limits")];
    return {
        pods: 1,
        "count/pods": 1,
        cpu,
        "requests.cpu": cpu,
        "limits.cpu": limits.cpu / 1000,
        memory: requests.memory,
        "requests.memory": requests.memory,
        "limits.memory": limits.memory,
    };
}
