import { Duration } from "../../model/duration";
import { ApiError, NOT_FOUND, NoAnswerError, type ApiCaller } from "../adapters/kubernetes/apiCaller";
import { readApis, type ApiResource } from "../adapters/kubernetes/apiResources";
import { readEach } from "../adapters/kubernetes/clusterReads";
import type { Clock } from "../base/clock";
import { untilOrLast } from "../base/until";
import { DEFINITION, groupKind, objectLabel, type ApiObject, type Definition } from "./apiObject";
import { applyObject, type Applied, type ApplyOptions } from "./applyObject";
import { inStages } from "./importOrder";

/** An object, and what became of it. */
export type Imported = { readonly object: string } & (Applied | { readonly result: "failed"; readonly why: string });

/** How an import is watched and ended. */
export interface ImportWatch {
    readonly clock: Clock;
    /** Told before each object; what it throws ends the import. */
    begin(object: string): void;
}

/** An API server serves a new kind about a second after its definition; several servers take 5 s. */
const SERVED_DEADLINE = Duration.seconds(60);

/**
 * Brings objects into a cluster, those first that others need, and goes on after those that fail. Done again, it changes nothing.
 * @throws NoAnswerError when no API server is left
 */
export async function importObjects(
    api: ApiCaller,
    objects: readonly ApiObject[],
    options: ApplyOptions,
    watch: ImportWatch,
): Promise<readonly Imported[]> {
    const imported: Imported[] = [];
    const coming = new Coming(options.dryRun ? objects : []);
    let { resources } = await readApis(api);
    for (const stage of inStages(objects)) {
        const done = await readEach(stage, (object) => {
            watch.begin(objectLabel(object));
            return importObject(api, object, { resources, coming, options });
        });
        imported.push(...done);
        const taken = stage.filter((_, index) => ["created", "changed"].includes(done[index]?.result ?? ""));
        if (definedBy(taken).length > 0 && !options.dryRun) resources = await servedWith(api, taken, watch.clock);
    }
    return imported;
}

interface Target {
    readonly resources: readonly ApiResource[];
    readonly coming: Coming;
    readonly options: ApplyOptions;
}

async function importObject(
    api: ApiCaller,
    object: ApiObject,
    { resources, coming, options }: Target,
): Promise<Imported> {
    const named = { object: objectLabel(object) };
    const { apiVersion, kind, metadata } = object;
    const resource = resources.find((served) => served.apiVersion === apiVersion && served.kind === kind);
    if (resource === undefined) {
        if (coming.brings(object)) return { ...named, result: "created" };
        return { ...named, result: "failed", why: `the cluster does not serve ${kind} in ${apiVersion}` };
    }
    try {
        return { ...named, ...(await applyObject(api, resource, object, options)) };
    } catch (error) {
        if (error instanceof ApiError && error.code === NOT_FOUND && coming.has(metadata.namespace))
            return { ...named, result: "created" };
        if (!(error instanceof ApiError || (error instanceof NoAnswerError && error.refusals.length > 0))) throw error;
        return { ...named, result: "failed", why: kind === "Secret" ? withoutValues(error.message) : error.message };
    }
}

/** The API server quotes a value that has the wrong type. */
function withoutValues(message: string): string {
    return message.replace(/, got [^]*/, "; quote the value");
}

/** For example `example.org/v1 Widget`. */
function definedBy(objects: readonly ApiObject[]): string[] {
    return objects
        .filter((object) => groupKind(object) === DEFINITION)
        .map(({ spec }) => (spec ?? {}) as Partial<Definition>)
        .flatMap(({ group, names, versions }) =>
            (Array.isArray(versions) ? versions : [])
                .filter((version) => version?.served)
                .map(({ name }) => `${group}/${name} ${names?.kind}`),
        );
}

/** What a dry run would have made by the time that others need it. */
class Coming {
    private readonly namespaces: ReadonlySet<string>;
    private readonly kinds: ReadonlySet<string>;

    constructor(objects: readonly ApiObject[]) {
        const namespaces = objects.filter((object) => groupKind(object) === "Namespace");
        this.namespaces = new Set(namespaces.map(({ metadata }) => metadata.name));
        this.kinds = new Set(definedBy(objects));
    }

    has(namespace = ""): boolean {
        return this.namespaces.has(namespace);
    }

    brings({ apiVersion, kind }: ApiObject): boolean {
        return this.kinds.has(`${apiVersion} ${kind}`);
    }
}

/** All kinds, once the defined ones are among them. One that does not come is told by its objects. */
function servedWith(api: ApiCaller, definitions: readonly ApiObject[], clock: Clock): Promise<readonly ApiResource[]> {
    const wanted = definedBy(definitions);
    const missing = (resources: readonly ApiResource[]): string[] => {
        const served = new Set(resources.map(({ apiVersion, kind }) => `${apiVersion} ${kind}`));
        return wanted.filter((kind) => !served.has(kind));
    };
    return untilOrLast({
        deadline: SERVED_DEADLINE,
        clock,
        observe: async () => (await readApis(api)).resources,
        satisfied: (resources) => missing(resources).length === 0,
    });
}
