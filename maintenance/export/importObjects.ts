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
import { inStages } from "./importOrder";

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
