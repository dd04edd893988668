import type { GraphResource, Typed } from "./resource";
import { UNKNOWN, type Value, at, fields, isAbsent, isRecord, items, text } from "./value";
import { type Workload, makesPods, namespaceOf } from "./workloads";

/** Whether a selector matches a pod; `maybe` while a label, a namespace or the selector is unknown. */
export type Match = "yes" | "no" | "maybe";

const SERVICE = "kubernetes:core/v1:Service";
const BUDGET = "kubernetes:policy/v1:PodDisruptionBudget";

/**
 * Kubernetes' built-in types. Others are charts, or custom resources from which an operator may create pods, such as a
 * Gateway (gateway.networking.k8s.io).
 */
const BUILT_IN =
    /^kubernetes:(?:[a-z]+|(?:[a-z]+|rbac\.authorization|(?:flowcontrol|internal)\.apiserver)\.k8s\.io)\/v[0-9a-z]+:/;
/** Lists of objects, and patches of objects that are defined elsewhere. Rules do not inspect them. */
const LIST_OR_PATCH = /(?:List|Patch)$/;

export function isService({ type }: Typed): boolean {
    return type === SERVICE;
}

/** Whether it is a PodDisruptionBudget. */
export function isBudget({ type }: Typed): boolean {
    return type === BUDGET;
}

/** Whether the resource may create pods that are not visible in the stack. */
export function hidesPods({ type }: Typed): boolean {
    if (!type.startsWith("kubernetes:") || /^kubernetes:(yaml|kustomize):/.test(type)) return false;
    return !BUILT_IN.test(type) || (LIST_OR_PATCH.test(type) && makesPods({ type: type.replace(LIST_OR_PATCH, "") }));
}

/**
 * Whether a Service or PDB deliberately selects nothing: it has no selector, or is or may be an ExternalName Service.
 */
export function selectsNothing(resource: GraphResource): boolean {
    const spec = at(resource.properties, "spec");
    const selector = at(spec, "selector");
    if (isAbsent(selector) || (isService(resource) && isEqual(at(spec, "type"), "ExternalName") !== "no")) return true;
    return isService(resource) && isRecord(selector) && fields(selector).length === 0;
}

/** Whether a Service or PDB selects the pods of a workload. */
export function selects(resource: GraphResource, workload: Workload): Match {
    const selector = at(resource.properties, "spec", "selector");
    const inNamespace = isEqual(namespaceOf(resource), workload.namespace);
    if (isAbsent(selector)) return "no";
    if (selector === UNKNOWN) return both(inNamespace, "maybe");
    const wanted = isService(resource)
        ? [matchLabels(selector, workload.labels)]
        : [matchLabels(at(selector, "matchLabels"), workload.labels), ...matchExpressions(selector, workload.labels)];
    return [inNamespace, ...wanted].reduce(both);
}

/** Whether a reference by kind and name means the workload. */
export function refersTo(reference: Value, namespace: Value, workload: Workload): Match {
    const kind = text(at(reference, "kind"));
    if (kind !== undefined && !workload.resource.type.endsWith(`:${kind}`)) return "no";
    const named = both(isEqual(namespace, workload.namespace), isEqual(at(reference, "name"), workload.name));
    return at(reference, "kind") === UNKNOWN ? both(named, "maybe") : named;
}

/** Whether two values are the same, as far as they are known. */
export function isEqual(one: Value, other: Value): Match {
    if (one === UNKNOWN || other === UNKNOWN) return "maybe";
    return one === other ? "yes" : "no";
}

/** The three-valued AND of two matches. */
export function both(one: Match, other: Match): Match {
    if (one === "no" || other === "no") return "no";
    return one === "yes" && other === "yes" ? "yes" : "maybe";
}

function matchLabels(selector: Value, labels: Value): Match {
    if (selector === UNKNOWN) return "maybe";
    return fields(selector)
        .map(([key, value]) => isEqual(value, at(labels, key)))
        .reduce(both, "yes");
}

function matchExpressions(selector: Value, labels: Value): readonly Match[] {
    const expressions = at(selector, "matchExpressions");
    if (expressions === UNKNOWN) return ["maybe"];
    return items(expressions).map((expression) => {
        const label = at(labels, text(at(expression, "key")) ?? "");
        const values = items(at(expression, "values"));
        if ([label, at(expression, "key"), at(expression, "values"), ...values].includes(UNKNOWN)) return "maybe";
        const isIn = values.includes(label);
        const holds: Readonly<Record<string, boolean>> = {
            In: isIn,
            NotIn: !isIn,
            Exists: !isAbsent(label),
            DoesNotExist: isAbsent(label),
        };
        const answer = holds[text(at(expression, "operator")) ?? ""];
        if (answer === undefined) return "maybe";
        return answer ? "yes" : "no";
    });
}
