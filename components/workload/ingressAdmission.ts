import type { types } from "@pulumi/kubernetes";
import type { IngressProxy } from "./ingressArgs";

type Metadata = { readonly name: string } & types.input.meta.v1.ObjectMeta;

/**
 * A ValidatingAdmissionPolicy and its cluster-wide binding; nothing if there are no rules. It needs no webhook, and
 * fails closed.
 */
export function admissionObjects({ admission, ingressClass }: IngressProxy, metadata: Metadata) {
    if (admission.length === 0) return undefined;
    const named = { ...metadata, name: `${metadata.name}-ingresses` };
    return {
        policy: {
            metadata: named,
            spec: {
                failurePolicy: "Fail",
                matchConstraints: {
                    resourceRules: [
                        {
                            apiGroups: ["networking.k8s.io"],
                            apiVersions: ["v1"],
                            operations: ["CREATE", "UPDATE"],
                            resources: ["ingresses"],
                        },
                    ],
                },
                matchConditions: [...servedBy(ingressClass.name), NOT_BEING_DELETED],
                variables: [
                    {
                        name: "annotations",
                        expression: annotationsOf("object"),
                    },
                ],
                validations: admission.map((rule) => ({ ...rule, reason: "Forbidden" })),
            },
        } satisfies types.input.admissionregistration.v1.ValidatingAdmissionPolicy,
        binding: {
            metadata: named,
            spec: { policyName: named.name, validationActions: ["Deny"] },
        } satisfies types.input.admissionregistration.v1.ValidatingAdmissionPolicyBinding,
    };
}

const CLASS_ANNOTATION = "kubernetes.io/ingress.class";

/** Matches Ingresses of this class or of no class, by `ingressClassName` and by the legacy annotation. */
function servedBy(className: string) {
    const classes = `['', '${className}']`;
    return [
        {
            name: "class-is-served",
            expression: `!has(object.spec.ingressClassName) || object.spec.ingressClassName in ${classes}`,
        },
        {
            name: "class-annotation-is-served",
            expression: `!has(object.metadata.annotations) || !('${CLASS_ANNOTATION}' in object.metadata.annotations) || object.metadata.annotations['${CLASS_ANNOTATION}'] in ${classes}`,
        },
    ];
}

function annotationsOf(variable: "object" | "oldObject"): string {
    return `has(${variable}.metadata.annotations) ? ${variable}.metadata.annotations : {}`;
}

/**
 * Exempts the update that removes a finalizer, so that an Ingress older than the rules can be deleted. It is served
 * until then, so an update that changes anything else is still validated.
 */
const NOT_BEING_DELETED = {
    name: "stays",
    expression: `!(${[
        "has(object.metadata.deletionTimestamp)",
        "oldObject != null",
        "object.spec == oldObject.spec",
        `(${annotationsOf("object")}) == (${annotationsOf("oldObject")})`,
    ].join(" && ")})`,
};
