import { ApiError, NoAnswerError } from "../ports/apiErrors";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { type ApiResource, collectionPath } from "../adapters/kubernetes/client/apiResources";
import type { MetadataOnly } from "../ports/clusterReads";
import { METADATA_ONLY } from "../adapters/kubernetes/client/freshReads";
import { listPages } from "../adapters/kubernetes/client/listPages";
import type { ApiObject } from "./apiObject";
import { isUnchanged, type Listed } from "./applyObject";
import { listObjects } from "./exportObjects";

/** From this many objects of a kind, one list costs less than a request for each. */
const MANY = 100;

/** Those of the objects that are absent or unchanged at present. Nothing is known of a kind that is rare, or cannot be listed. */
export async function surveyObjects(
    api: ApiCaller,
    resources: readonly ApiResource[],
    objects: readonly ApiObject[],
): Promise<ReadonlyMap<ApiObject, Listed>> {
    const known = new Map<ApiObject, Listed>();
    const kinds = Map.groupBy(objects, ({ apiVersion, kind }) => `${apiVersion} ${kind}`);
    for (const resource of resources) {
        const wanted = kinds.get(`${resource.apiVersion} ${resource.kind}`) ?? [];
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

function nameOf({ metadata }: MetadataOnly | ApiObject): string {
    return `${metadata?.namespace ?? ""}/${metadata?.name}`;
}
