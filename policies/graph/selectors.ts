import {
    KIND,
    type Match,
    NAME,
    NAMESPACE,
    type Relation,
    type Requirement,
    UNDECIDABLE,
    equals,
    matches,
    relate,
} from "./matching";
import { type GraphResource, type Typed, kindOf } from "./resource";
import { UNKNOWN, type Value, at, fields, isAbsent, isRecord, items, text } from "./value";
import { type PodSource, makesPods, namespaceOf } from "./workloads";

const SERVICE = "kubernetes:core/v1:Service";
/** Without a cluster to ask for its APIs, many charts render the beta version. */
const BUDGETS = ["kubernetes:policy/v1:PodDisruptionBudget", "kubernetes:policy/v1beta1:PodDisruptionBudget"];

/**
 * Kubernetes' built-in types. Others are charts, or custom resources from which an operator may create pods, such as a
 * Gateway (gateway.networking.k8s.io).
 */
const BUILT_IN =
    /^kubernetes:(?:[a-z]+|(?:[a-z]+|rbac\.authorization|(?:flowcontrol|internal)\.apiserver)\.k8s\.io)\/v[0-9a-z]+:/;
/** Common custom resources that only configure something else. */
const PASSIVE = /^kubernetes:[\w.]*cert-manager\.io\/|(?:Route|Monitor|Rule|Policy|Secret|Autoscaler|ScaledObject)$/;
/** Lists of objects, and patches of objects that are defined elsewhere. Rules do not inspect them. */
const LIST_OR_PATCH = /(?:List|Patch)$/;

/** Whether it is a Service. */
export function isService({ type }: Typed): boolean {
    return type === SERVICE;
}

/** Whether it is a PodDisruptionBudget. */
export function isBudget({ type }: Typed): boolean {
    return BUDGETS.includes(type);
}

/** Whether the resource may create pods that are not visible in the stack. */
export function hidesPods({ type }: Typed): boolean {
    if (!type.startsWith("kubernetes:") || /^kubernetes:(yaml|kustomize):/.test(type) || PASSIVE.test(type))
        return false;
    return !BUILT_IN.test(type) || (LIST_OR_PATCH.test(type) && makesPods({ type: type.replace(LIST_OR_PATCH, "") }));
}

/** Whether a Service or PDB deliberately selects nothing: it has no selector, or is an ExternalName Service. */
export function selectsNothing(resource: GraphResource): boolean {
    const spec = at(resource.properties, "spec");
    const selector = at(spec, "selector");
    if (isAbsent(selector) || (isService(resource) && at(spec, "type") === "ExternalName")) return true;
    return isService(resource) && isRecord(selector) && fields(selector).length === 0;
}

/**
 * Which of the Services or PDBs select all pods of which workloads. A selector for one pod of a StatefulSet does not.
 */
export function selectionsOf<W extends PodSource>(
    selectors: readonly GraphResource[],
    workloads: readonly W[],
): Relation<GraphResource, W> {
    return relate(
        selectors.flatMap((each) => (selectsNothing(each) ? [] : [[each, requirementsOf(each)] as const])),
        workloads.map((each) => [each, { labels: each.labels, fixed: { [NAMESPACE]: each.namespace } }]),
    );
}

/** Which of them select any pod of which workloads, also by the labels that a pod gets after its template. */
export function partialSelectionsOf(
    selectors: readonly GraphResource[],
    workloads: readonly PodSource[],
): Relation<GraphResource, PodSource> {
    return relate(
        selectors.flatMap((each) => (selectsNothing(each) ? [] : [[each, requirementsOf(each).flatMap(byOwner)]])),
        workloads.flatMap((each) => {
            const fixed = { [NAMESPACE]: each.namespace, [KIND]: kindOf(each.resource), [NAME]: each.name };
            return [each.labels, ...(each.resource.podLabels ?? [])].map(
                (labels) => [each, { labels, fixed }] as const,
            );
        }),
    );
}

/** Whether a label selector, such as that of a spread constraint, selects pods with these labels. */
export function selectsLabels(selector: Value, labels: Value): Match {
    return isAbsent(selector) ? "no" : matches(labelRequirements(selector), { labels, fixed: {} });
}

function requirementsOf(resource: GraphResource): readonly Requirement[] {
    const spec = at(resource.properties, "spec");
    const selector = at(spec, "selector");
    const mayBeExternal = isService(resource) && at(spec, "type") === UNKNOWN;
    return [
        equals(NAMESPACE, namespaceOf(resource)),
        ...labelRequirements(isService(resource) ? { matchLabels: selector } : selector),
        ...(mayBeExternal ? [UNDECIDABLE] : []),
    ];
}

function labelRequirements(selector: Value): readonly Requirement[] {
    const [labels, expressions] = [at(selector, "matchLabels"), at(selector, "matchExpressions")];
    return [
        ...fields(labels).flatMap(([key, value]) => (isAbsent(value) ? [] : equals(key, value))),
        ...items(expressions).map((each) => ({
            key: at(each, "key"),
            operator: at(each, "operator"),
            values: at(each, "values"),
        })),
        ...(labels === UNKNOWN || expressions === UNKNOWN ? [UNDECIDABLE] : []),
    ];
}

/** Restates a requirement on a label that a controller adds to its pods as one on that controller. */
function byOwner(requirement: Requirement): readonly Requirement[] {
    const { key, operator, values } = requirement;
    if (operator !== "In") return [requirement];
    switch (text(key) ?? "") {
        case "statefulset.kubernetes.io/pod-name": {
            const names = items(values).map((value) => text(value)?.replace(/-\d+$/, "") ?? value);
            return [equals(KIND, "StatefulSet"), { key: NAME, operator, values: values === UNKNOWN ? values : names }];
        }
        case "apps.kubernetes.io/pod-index":
            return [equals(KIND, "StatefulSet")];
        case "job-name":
        case "batch.kubernetes.io/job-name":
            return [equals(KIND, "Job"), { key: NAME, operator, values }];
        default:
            return [requirement];
    }
}
