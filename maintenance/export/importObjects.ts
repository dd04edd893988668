import { Duration } from "../../model/duration";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { type ApiResource, collectionPath, readApis } from "../adapters/kubernetes/client/apiResources";
import { listPages, METADATA_ONLY } from "../adapters/kubernetes/client/freshReads";
import type { Clock } from "../base/clock";
import { readEach } from "../base/concurrently";
import { untilOrLast } from "../base/until";
import { ApiError, NOT_FOUND, NoAnswerError } from "../ports/apiErrors";
import type { MetadataOnly } from "../ports/clusterReads";
import { definitionsIn, groupKind, objectLabel, type ApiObject } from "./apiObject";
import { type Applied, applyObject, type ApplyOptions, isUnchanged, type Listed } from "./applyObject";
import { listObjects } from "./exportObjects";

/** From this many objects of a kind, one list costs less than a request for each. */
const MANY = 100;

/** An object, and the outcome of its import. */
export type Imported = { readonly object: string } & (Applied | { readonly result: "failed"; readonly why: string });

/** The progress callbacks of an import. */
export interface ImportWatch {
    readonly clock: Clock;
    /** Called before each object. It can stop the import by throwing. */
    begin(object: string): void;
}

/** An API server serves a new kind about a second after its definition; several servers take 5 s. */
const SERVED_DEADLINE = Duration.seconds(60);

/**
 * Applies objects in dependency order, and continues after failures. Idempotent.
 * @throws NoAnswerError if no API server is reachable
 */
export async function importObjects(
    api: ApiCaller,
    objects: readonly ApiObject[],
    options: ApplyOptions,
    watch: ImportWatch,
): Promise<readonly Imported[]> {
    const imported: Imported[] = [];
    const coming = creationsOf(options.dryRun ? objects : []);
    let { resources } = await readApis(api);
    for (const stage of inStages(objects)) {
        const listed = await surveyObjects(api, resources, stage);
        const done = await readEach(stage, (object) => {
            watch.begin(objectLabel(object));
            return importObject(api, object, { resources, coming, options, listed });
        });
        imported.push(...done);
        const taken = stage.filter((_, index) => ["created", "changed"].includes(done[index]?.result ?? ""));
        const kinds = definedBy(taken);
        if (kinds.length > 0 && !options.dryRun) resources = await servedWith(api, kinds, watch.clock);
    }
    return imported;
}

interface Target {
    readonly resources: readonly ApiResource[];
    /** What a dry run would have created, for the later objects that depend on it. */
    readonly coming: { readonly namespaces: ReadonlySet<string>; readonly kinds: ReadonlySet<string> };
    readonly options: ApplyOptions;
    readonly listed: ReadonlyMap<ApiObject, Listed>;
}

async function importObject(
    api: ApiCaller,
    object: ApiObject,
    { resources, coming, options, listed }: Target,
): Promise<Imported> {
    const named = { object: objectLabel(object) };
    const { apiVersion, kind, metadata } = object;
    const resource = resources.find((served) => served.apiVersion === apiVersion && served.kind === kind);
    if (resource === undefined) {
        if (coming.kinds.has(versionedKind(object))) return { ...named, result: "created" };
        return { ...named, result: "failed", why: `the cluster does not serve ${kind} in ${apiVersion}` };
    }
    try {
        return { ...named, ...(await applyObject(api, resource, object, options, listed.get(object))) };
    } catch (error) {
        if (error instanceof ApiError && error.code === NOT_FOUND && coming.namespaces.has(metadata.namespace ?? ""))
            return { ...named, result: "created" };
        if (!(error instanceof ApiError || (error instanceof NoAnswerError && error.refusals.length > 0))) throw error;
        return { ...named, result: "failed", why: kind === "Secret" ? withoutValues(error.message) : error.message };
    }
}

/**
 * Removes values from an error message: the API server quotes a value that has the wrong type, and it may be secret.
 */
function withoutValues(message: string): string {
    return message.replace(/, got [^]*/, "; quote the value");
}

/** The kinds that these objects' CRDs define, such as `example.org/v1 Widget`. */
function definedBy(objects: readonly ApiObject[]): string[] {
    return definitionsIn(objects).flatMap(({ group, names, versions }) =>
        (Array.isArray(versions) ? versions : [])
            .filter((version) => version?.served)
            .map(({ name }) => `${group}/${name} ${names?.kind}`),
    );
}

function creationsOf(objects: readonly ApiObject[]): Target["coming"] {
    const namespaces = objects.filter((object) => groupKind(object) === "Namespace");
    return { namespaces: new Set(namespaces.map(({ metadata }) => metadata.name)), kinds: new Set(definedBy(objects)) };
}

/**
 * Waits until the API serves the newly defined kinds, and returns all kinds. A missing kind fails later, at its
 * objects.
 */
function servedWith(api: ApiCaller, kinds: readonly string[], clock: Clock): Promise<readonly ApiResource[]> {
    return untilOrLast({
        deadline: SERVED_DEADLINE,
        clock,
        observe: async () => (await readApis(api)).resources,
        satisfied: (resources) => new Set(resources.map(versionedKind)).isSupersetOf(new Set(kinds)),
    });
}

/** Those of the objects that are absent or unchanged at present. Nothing is known of a kind that is rare, or cannot be listed. */
async function surveyObjects(
    api: ApiCaller,
    resources: readonly ApiResource[],
    objects: readonly ApiObject[],
): Promise<ReadonlyMap<ApiObject, Listed>> {
    const known = new Map<ApiObject, Listed>();
    const kinds = Map.groupBy(objects, versionedKind);
    for (const resource of resources) {
        const wanted = kinds.get(versionedKind(resource)) ?? [];
        if (wanted.length < MANY) continue;
        try {
            const listed = await listPages<MetadataOnly>(api, {
                path: collectionPath(resource),
                accept: METADATA_ONLY,
            });
            const present = new Set(listed.map(nameOf));
            const absent = wanted.filter((object) => !present.has(nameOf(object)));
            for (const object of absent) known.set(object, "absent");
            // Whole objects are listed only if most of them are needed.
            if (wanted.length - absent.length < Math.max(MANY, present.size / 2)) continue;
            const stored = new Map((await listObjects(api, resource, {})).map((object) => [nameOf(object), object]));
            for (const object of wanted) {
                const found = stored.get(nameOf(object));
                if (found !== undefined && isUnchanged(found, object)) known.set(object, "unchanged");
            }
        } catch (error) {
            if (!(error instanceof ApiError || error instanceof NoAnswerError)) throw error;
        }
    }
    return known;
}

function versionedKind({ apiVersion, kind }: ApiResource | ApiObject): string {
    return `${apiVersion} ${kind}`;
}

function nameOf({ metadata }: MetadataOnly | ApiObject): string {
    return `${metadata?.namespace ?? ""}/${metadata?.name}`;
}

/** Kinds that are not listed, custom resources among them. */
const ALL_OTHERS = "*";

/** Kinds in dependency order. Within a stage the order does not matter. */
const STAGES: readonly (readonly string[])[] = [
    ["CustomResourceDefinition.apiextensions.k8s.io"],
    ["Namespace"],
    [
        "StorageClass.storage.k8s.io",
        "VolumeAttributesClass.storage.k8s.io",
        "PriorityClass.scheduling.k8s.io",
        "RuntimeClass.node.k8s.io",
        "IngressClass.networking.k8s.io",
        "PersistentVolume",
        "ClusterRole.rbac.authorization.k8s.io",
        "Role.rbac.authorization.k8s.io",
        "ServiceAccount",
    ],
    [
        "ClusterRoleBinding.rbac.authorization.k8s.io",
        "RoleBinding.rbac.authorization.k8s.io",
        "ConfigMap",
        "Secret",
        "PersistentVolumeClaim",
        "Service",
    ],
    [ALL_OTHERS],
    [
        "Pod",
        "ReplicationController",
        "ReplicaSet.apps",
        "Deployment.apps",
        "StatefulSet.apps",
        "DaemonSet.apps",
        "Job.batch",
        "CronJob.batch",
    ],
    // These depend on workloads, and would reject every request until those are running.
    [
        "APIService.apiregistration.k8s.io",
        "ValidatingAdmissionPolicy.admissionregistration.k8s.io",
        "ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io",
        "MutatingAdmissionPolicy.admissionregistration.k8s.io",
        "MutatingAdmissionPolicyBinding.admissionregistration.k8s.io",
        "ValidatingWebhookConfiguration.admissionregistration.k8s.io",
        "MutatingWebhookConfiguration.admissionregistration.k8s.io",
    ],
];

/** Groups the objects into stages in dependency order. The objects of a stage can be applied concurrently. Pure. */
export function inStages(objects: readonly ApiObject[]): readonly (readonly ApiObject[])[] {
    const listed = new Set(STAGES.flat());
    const stageOf = (object: ApiObject) => (listed.has(groupKind(object)) ? groupKind(object) : ALL_OTHERS);
    return STAGES.map((kinds) => objects.filter((object) => kinds.includes(stageOf(object)))).filter(
        (stage) => stage.length > 0,
    );
}
