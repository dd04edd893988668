import type { V1RuleWithOperations } from "@kubernetes/client-node";
import { orUndefined } from "../../ports/apiErrors";
import type { ClusterReads } from "../../ports/clusterReads";

const GROUP = "admissionregistration.k8s.io/v1";

/**
 * Whether an admission webhook or policy matches evictions. Only then can an eviction be rejected for a reason that the
 * API objects do not show.
 */
export async function evictionsAreWatched(reads: ClusterReads): Promise<boolean> {
    const [validating, mutating, policies] = await Promise.all([
        reads.list(`${GROUP}/validatingwebhookconfigurations`),
        reads.list(`${GROUP}/mutatingwebhookconfigurations`),
        // Since Kubernetes 1.30.
        orUndefined(reads.list(`${GROUP}/validatingadmissionpolicies`)),
    ]);
    const hooks = [...validating, ...mutating].flatMap(({ webhooks = [] }) => webhooks);
    const rules = [
        ...hooks.flatMap((hook) => hook.rules ?? []),
        ...(policies ?? []).flatMap(({ spec }) => spec?.matchConstraints?.resourceRules ?? []),
    ];
    return rules.some(matchesEvictions);
}

/** An eviction is a subresource of a pod, and `*` alone matches no subresource (admissionregistration/v1, Rule). */
function matchesEvictions({ apiGroups = [], operations = [], resources = [] }: V1RuleWithOperations): boolean {
    const hasOne = (given: readonly string[], wanted: readonly string[]) => wanted.some((one) => given.includes(one));
    return (
        hasOne(apiGroups, ["*", ""]) &&
        hasOne(operations, ["*", "CREATE"]) &&
        hasOne(resources, ["*/*", "pods/*", "*/eviction", "pods/eviction"])
    );
}
