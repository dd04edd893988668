import type { V1ResourceQuota } from "@kubernetes/client-node";
import { parseQuantity } from "../../../model/quantity";
import type { EvictablePod } from "../../cluster/pods";
import type { ClusterReads } from "./clusterReads";
import type { LimitedContainer, TemplateSpec } from "./deployment";
import { requestsOf } from "./podView";

/** What a pod may count for. A quota that is exceeded by other things keeps no pod from coming. */
const OF_PODS = [
    "pods",
    "count/pods",
    ...["cpu", "memory", "ephemeral-storage"].flatMap((kind) => [kind, `requests.${kind}`, `limits.${kind}`]),
];

/**
 * What a quota has too little of for pods, in words. One for some kinds of pods only (`scopes`) has always enough
 * (kubernetes.io/docs/concepts/policy/resource-quotas).
 * @param more amounts by resource that are to be used, too
 */
export function exceededBy(
    { spec, status }: V1ResourceQuota,
    more: Readonly<Record<string, number>> = {},
): readonly string[] {
    if (spec?.scopes !== undefined || spec?.scopeSelector !== undefined) return [];
    return OF_PODS.flatMap((resource) => {
        const hard = status?.hard?.[resource];
        if (hard === undefined) return [];
        const used = status?.used?.[resource] ?? "0";
        const excess = parseQuantity(used) + (more[resource] ?? 0) - parseQuantity(hard);
        // Sums of fractions are not exact.
        return excess > 1e-6 ? [`${used} of ${hard} ${resource}`] : [];
    });
}

/**
 * Why the pod's namespace has no room for another one like it; empty when it has.
 * @param template what the other one is made from
 */
export async function quotaObstacle(reads: ClusterReads, pod: EvictablePod, template: TemplateSpec): Promise<string> {
    const amounts = amountsOf(pod, template);
    for (const quota of await reads.list("v1/resourcequotas", { namespace: pod.namespace })) {
        const lacks = exceededBy(quota, amounts);
        if (lacks.length === 0) continue;
        return `cannot fit a second pod in ResourceQuota ${quota.metadata?.name} (${lacks.join(", ")} used)`;
    }
    return "";
}

/** What one pod takes, by the names that quotas have for it (kubernetes.io/docs/concepts/policy/resource-quotas). */
function amountsOf({ requests }: EvictablePod, template: TemplateSpec): Readonly<Record<string, number>> {
    const [cpu, limits] = [requests.cpu / 1000, limitsOf(template)];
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

/** They add up as requests do. */
function limitsOf({
    containers = [],
    initContainers = [],
    overhead = {},
    resources,
}: TemplateSpec): EvictablePod["requests"] {
    const asRequests = ({ resources, restartPolicy = "" }: LimitedContainer) => ({
        restartPolicy,
        resources: { requests: resources?.limits ?? {} },
    });
    return requestsOf({
        spec: {
            containers: containers.map(asRequests),
            initContainers: initContainers.map(asRequests),
            overhead,
            resources: { requests: resources?.limits ?? {} },
        },
    });
}
