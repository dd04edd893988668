import type { V1RuleWithOperations } from "@kubernetes/client-node";
import { orUndefined, type ApiCaller } from "./apiCaller";
import { k8s } from "./client";

/**
 * Whether an admission webhook or policy matches evictions. Only then can an eviction be rejected for a reason that the
 * API objects do not show.
 */
export async function evictionsAreWatched(api: ApiCaller): Promise<boolean> {
    const [validating, mutating, policies] = await Promise.all([
        api.call(k8s().AdmissionregistrationV1Api, (admission, o) =>
            admission.listValidatingWebhookConfiguration({}, o),
        ),
        api.call(k8s().AdmissionregistrationV1Api, (admission, o) => admission.listMutatingWebhookConfiguration({}, o)),
        // Since Kubernetes 1.30.
        orUndefined(
            api.call(k8s().AdmissionregistrationV1Api, (admission, o) =>
                admission.listValidatingAdmissionPolicy({}, o),
            ),
        ),
    ]);
    const hooks = [
        ...validating.items.flatMap(({ webhooks = [] }) => webhooks),
        ...mutating.items.flatMap(({ webhooks = [] }) => webhooks),
    ];
    const rules = [
        ...hooks.flatMap((hook) => hook.rules ?? []),
        ...(policies?.items ?? []).flatMap(({ spec }) => spec?.matchConstraints?.resourceRules ?? []),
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
