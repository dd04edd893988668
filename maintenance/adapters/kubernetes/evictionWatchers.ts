import type { V1RuleWithOperations, V1ValidatingAdmissionPolicy } from "@kubernetes/client-node";
import { orUndefined, type ApiCaller } from "./apiCaller";
import { listPages } from "./listPages";

const GROUP = "/apis/admissionregistration.k8s.io/v1";

interface WebhookConfiguration {
    readonly webhooks?: readonly { readonly rules?: readonly Rule[] }[];
}

/**
 * Whether an admission webhook or policy matches evictions. Only then can an eviction be rejected for a reason that the
 * API objects do not show.
 */
export async function evictionsAreWatched(api: ApiCaller): Promise<boolean> {
    const [validating, mutating, policies] = await Promise.all([
        listPages<WebhookConfiguration>(api, { path: `${GROUP}/validatingwebhookconfigurations` }),
        listPages<WebhookConfiguration>(api, { path: `${GROUP}/mutatingwebhookconfigurations` }),
        // Since Kubernetes 1.30.
        orUndefined(listPages<V1ValidatingAdmissionPolicy>(api, { path: `${GROUP}/validatingadmissionpolicies` })),
    ]);
    const hooks = [...validating, ...mutating].flatMap(({ webhooks = [] }) => webhooks);
    const rules = [
        ...hooks.flatMap((hook) => hook.rules ?? []),
        ...(policies ?? []).flatMap(({ spec }) => spec?.matchConstraints?.resourceRules ?? []),
    ];
    return rules.some(matchesEvictions);
}

type Rule = Pick<V1RuleWithOperations, "apiGroups" | "operations" | "resources">;

/** An eviction is a subresource of a pod, and `*` alone matches no subresource (admissionregistration/v1, Rule). */
function matchesEvictions({ apiGroups = [], operations = [], resources = [] }: Rule): boolean {
    const hasOne = (given: readonly string[], wanted: readonly string[]) => wanted.some((one) => given.includes(one));
    return (
        hasOne(apiGroups, ["*", ""]) &&
        hasOne(operations, ["*", "CREATE"]) &&
        hasOne(resources, ["*/*", "pods/*", "*/eviction", "pods/eviction"])
    );
}
