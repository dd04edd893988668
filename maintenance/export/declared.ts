import { isRecord } from "../../model/records";
import { groupKind, memberOf, type ApiObject } from "./apiObject";
import { isClusterManager } from "./exclusions";
import { managersOf } from "./managedFields";

// Reduces a live object to what a user has declared, for `quorate export`: removes the fields that the cluster has
// filled in.

/** A rule that removes fields which no user declared, or which would be wrong in another cluster. */
interface FieldRule {
    /** The kind with its group. Default: every kind. */
    readonly kind?: string;
    /** Paths from the object's root. `*` matches each element of a list. */
    readonly paths: readonly (readonly string[])[];
    /** Whether the rule applies to the value at the path. Default: always. */
    readonly when?: (value: unknown, object: ApiObject, hasAutoscaler: boolean) => boolean;
    /** Whether the summary omits the rule, because no user can have written the field. */
    readonly isRoutine?: (object: ApiObject) => boolean;
    readonly why: string;
}

/** A field that was removed from an object, such as `spec.clusterIP`. */
export interface RemovedField {
    readonly field: string;
    readonly why: string;
}

const metadata = (...names: readonly string[]) => names.map((name) => ["metadata", name]);
const annotations = (...names: readonly string[]) => names.map((name) => ["metadata", "annotations", name]);
const TEMPLATE = ["spec", "template", "metadata"];
const JOB_TEMPLATE = ["spec", "jobTemplate"];

/** Matches names that belong to Kubernetes' own controllers, such as those of finalizers. */
const OF_KUBERNETES = /^(kubernetes|orphan|foregroundDeletion)$|^([^/]*\.)?k(8s|ubernetes)\.io(\/|$)/;
const INJECTED = "cert-manager.io/inject-";
const TOKEN_VOLUME = /^kube-api-access-/;

const isOwnToken = (_: unknown, { type }: ApiObject) => type === "kubernetes.io/service-account-token";
const isTokenVolume = (value: unknown) => TOKEN_VOLUME.test((value as { readonly name: string }).name);
const hasOwnSelector = (_: unknown, { spec }: ApiObject) =>
    (spec as { readonly manualSelector?: boolean }).manualSelector !== true;
const isAutoscaled = (_: unknown, { metadata: { managedFields = [] } }: ApiObject, hasAutoscaler: boolean) =>
    hasAutoscaler &&
    managedFields.some(({ manager, subresource }) => manager === "kube-controller-manager" && subresource === "scale");
/** Values that the API server allocates, and the node of a binding, have no field manager. */
const isSetByUser = (object: ApiObject, ...path: readonly string[]) =>
    managersOf(object, path).some((manager) => !isClusterManager(manager));
const always = () => true;

const SERVER_METADATA: FieldRule = {
    paths: metadata("uid", "resourceVersion", "generation", "creationTimestamp", "selfLink", "managedFields"),
    isRoutine: always,
    why: "set by the API server",
};

const DEBUG_CONTAINERS: FieldRule = {
    kind: "Pod",
    paths: [["spec", "ephemeralContainers"]],
    why: "added by kubectl debug; a Pod cannot be created with them",
};

/** Every rule, with its reason. */
export const FIELDS_LEFT_OUT: readonly FieldRule[] = [
    SERVER_METADATA,
    { paths: [["status"]], isRoutine: (object) => !isSetByUser(object, "status"), why: "set by controllers" },
    {
        paths: metadata("deletionTimestamp", "deletionGracePeriodSeconds"),
        isRoutine: always,
        why: "set by the API server during deletion",
    },
    {
        paths: metadata("ownerReferences"),
        why: "owner UIDs differ in another cluster, whose garbage collector would delete the object",
    },
    {
        paths: [["metadata", "finalizers", "*"]],
        when: (name) => OF_KUBERNETES.test(String(name)),
        why: "finalizers of Kubernetes itself, which its controllers add again",
    },
    {
        paths: annotations("kubectl.kubernetes.io/last-applied-configuration"),
        isRoutine: always,
        why: "an outdated copy of the object",
    },
    {
        paths: annotations(
            "deployment.kubernetes.io/revision",
            "deprecated.daemonset.template.generation",
            "endpoints.kubernetes.io/last-change-trigger-time",
        ),
        isRoutine: always,
        why: "bookkeeping of controllers",
    },
    {
        paths: [
            [...TEMPLATE, "creationTimestamp"],
            [...JOB_TEMPLATE, "metadata", "creationTimestamp"],
            [...JOB_TEMPLATE, ...TEMPLATE, "creationTimestamp"],
            ["spec", "volumeClaimTemplates", "*", "metadata", "creationTimestamp"],
            ["spec", "volumeClaimTemplates", "*", "status"],
        ],
        isRoutine: ({ apiVersion }) => /^((apps|batch)\/)?v1$/.test(apiVersion),
        why: "meaningless in a template",
    },
    { paths: [["spec", "replicas"]], when: isAutoscaled, why: "set by a HorizontalPodAutoscaler that still exists" },
    {
        paths: [
            ["webhooks", "*", "clientConfig", "caBundle"],
            ["spec", "conversion", "webhook", "clientConfig", "caBundle"],
            ["spec", "caBundle"],
        ],
        when: (_, object) => Object.keys(object.metadata.annotations ?? {}).some((name) => name.startsWith(INJECTED)),
        why: "injected by cert-manager, with a different CA in each cluster",
    },
    {
        kind: "Namespace",
        paths: [
            ["metadata", "labels", "kubernetes.io/metadata.name"],
            ["spec", "finalizers", "*"],
        ],
        when: (value, { metadata: { name } }) => value === name || value === "kubernetes",
        isRoutine: always,
        why: "set by the API server",
    },
    {
        kind: "Service",
        paths: [
            ["spec", "clusterIP"],
            ["spec", "clusterIPs"],
        ],
        when: (value, object) =>
            ![value].flat().includes("None") &&
            !isSetByUser(object, "spec", "clusterIP") &&
            !isSetByUser(object, "spec", "clusterIPs"),
        why: "allocated by the API server; None and addresses from a manifest are kept",
    },
    {
        kind: "Pod",
        paths: [["spec", "nodeName"]],
        when: (_, object) => !isSetByUser(object, "spec", "nodeName"),
        why: "chosen by the scheduler; a node name from a manifest is kept",
    },
    DEBUG_CONTAINERS,
    {
        kind: "Pod",
        paths: [
            ["spec", "priority"],
            ["spec", "preemptionPolicy"],
        ],
        isRoutine: always,
        why: "derived from the PriorityClass",
    },
    {
        kind: "Pod",
        paths: [
            ["spec", "volumes", "*"],
            ["spec", "containers", "*", "volumeMounts", "*"],
            ["spec", "initContainers", "*", "volumeMounts", "*"],
        ],
        when: isTokenVolume,
        isRoutine: always,
        why: "the service account token volume, which the API server adds to each Pod",
    },
    {
        kind: "Job.batch",
        paths: [
            ["spec", "selector"],
            ...[
                "controller-uid",
                "batch.kubernetes.io/controller-uid",
                "job-name",
                "batch.kubernetes.io/job-name",
            ].flatMap((name) => [
                ["metadata", "labels", name],
                [...TEMPLATE, "labels", name],
            ]),
        ],
        when: hasOwnSelector,
        why: "generated from the Job's name and UID, unless manualSelector is set",
    },
    {
        kind: "PersistentVolume",
        paths: [
            ["spec", "claimRef", "uid"],
            ["spec", "claimRef", "resourceVersion"],
        ],
        why: "the volume stays reserved for the PVC of that name, which gets a new UID",
    },
    {
        kind: "PersistentVolumeClaim",
        paths: [["spec", "volumeName"]],
        when: (_, object) => object.metadata.annotations?.["pv.kubernetes.io/bound-by-controller"] !== undefined,
        why: "chosen by the volume controller; a volume name from a manifest is kept",
    },
    {
        paths: annotations(
            "pv.kubernetes.io/bind-completed",
            "pv.kubernetes.io/bound-by-controller",
            "volume.kubernetes.io/selected-node",
            "volume.kubernetes.io/storage-provisioner",
            "volume.beta.kubernetes.io/storage-provisioner",
        ),
        isRoutine: always,
        why: "progress of provisioning and binding",
    },
    {
        kind: "ServiceAccount",
        paths: [["secrets", "*"]],
        when: (secret, { metadata: { name } }) =>
            (secret as { readonly name?: string }).name?.startsWith(`${name}-token-`) === true,
        why: "token Secrets that Kubernetes generated before 1.24",
    },
    {
        kind: "Secret",
        paths: [["data"], ...annotations("kubernetes.io/service-account.uid")],
        when: isOwnToken,
        why: "service account tokens, which each cluster signs with its own key",
    },
    {
        kind: "ClusterRole.rbac.authorization.k8s.io",
        paths: [["rules"]],
        when: (_, { aggregationRule }) => aggregationRule !== undefined,
        why: "aggregated from other ClusterRoles",
    },
];

/**
 * An object without the fields that belong to its cluster. Keeps the order of fields. Pure.
 * @param hasAutoscaler whether a HorizontalPodAutoscaler in the export targets the object
 * @param report called for each removed value that a user might miss
 */
export function declared(
    object: ApiObject,
    hasAutoscaler = true,
    report: (removed: RemovedField) => void = () => undefined,
): ApiObject {
    let left: unknown = object;
    for (const { kind, paths, when = always, isRoutine, why } of FIELDS_LEFT_OUT) {
        if (kind !== undefined && kind !== groupKind(object)) continue;
        for (const path of paths)
            left = without(left, path, (value) => {
                if (!when(value, object, hasAutoscaler)) return false;
                const isNotable = value !== null && !isEmpty(value) && isRoutine?.(object) !== true;
                if (isNotable) report({ field: path.join(".").replaceAll(".*", "[]"), why });
                return true;
            });
    }
    return left as ApiObject;
}

/** An object without the metadata that the API server sets, which `kubectl get -o yaml` prints and an apply rejects. Pure. */
export function withoutServerMetadata(object: ApiObject): ApiObject {
    return withoutAll(object, SERVER_METADATA);
}

/** A Pod without its ephemeral containers; any other object as it is. Pure. */
export function withoutDebugContainers(object: ApiObject): ApiObject {
    return groupKind(object) === DEBUG_CONTAINERS.kind ? withoutAll(object, DEBUG_CONTAINERS) : object;
}

function withoutAll(object: ApiObject, { paths }: FieldRule): ApiObject {
    return paths.reduce<unknown>((left, path) => without(left, path, always), object) as ApiObject;
}

/** Removes the values at a path, and any parent that becomes empty. */
function without(
    value: unknown,
    [key = "", ...rest]: readonly string[],
    matches: (value: unknown) => boolean,
): unknown {
    if (Array.isArray(value) && key === "*") {
        if (rest.length === 0) return value.filter((item) => !matches(item));
        return value.map((item) => without(item, rest, matches));
    }
    if (!isRecord(value) || memberOf(value, key) === undefined) return value;
    const { [key]: inner, ...others } = value;
    if (rest.length === 0) return matches(inner) ? others : value;
    const left = without(inner, rest, matches);
    return isEmpty(left) && !isEmpty(inner) ? others : { ...value, [key]: left };
}

function isEmpty(value: unknown): boolean {
    return typeof value === "object" && value !== null && Object.keys(value).length === 0;
}
