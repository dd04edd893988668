import { groupBy } from "../../model/groupBy";
import { ApiError, type ApiCaller, NoAnswerError } from "../adapters/kubernetes/apiCaller";
import { type ApiResource, collectionPath } from "../adapters/kubernetes/apiResources";
import { METADATA_ONLY, type MetadataOnly } from "../adapters/kubernetes/clusterReads";
import { listPages } from "../adapters/kubernetes/listPages";
import type { ApiObject } from "./apiObject";

/** From this many objects of a kind, one list of all their names costs less than a request for each. */
const MANY = 100;

/** Those of the objects that are known not to exist at present. Nothing is known of a kind that is rare, or cannot be listed. */
export async function absentObjects(
    api: ApiCaller,
    resources: readonly ApiResource[],
    objects: readonly ApiObject[],
): Promise<ReadonlySet<ApiObject>> {
    const absent = new Set<ApiObject>();
    const kinds = groupBy(objects, ({ apiVersion, kind }) => `${apiVersion} ${kind}`);
    for (const resource of resources) {
        const wanted = kinds.get(`${resource.apiVersion} ${resource.kind}`) ?? [];
        if (wanted.length < MANY) continue;
        try {
            const listed = await listPages<MetadataOnly>(api, {
                path: collectionPath(resource),
                accept: METADATA_ONLY,
            });
            const present = new Set(listed.map(nameOf));
            for (const object of wanted) if (!present.has(nameOf(object))) absent.add(object);
        } catch (error) {
            if (!(error instanceof ApiError || error instanceof NoAnswerError)) throw error;
        }
    }
    return absent;
}

function nameOf({ metadata }: MetadataOnly | ApiObject): string {
    return `${metadata?.namespace ?? ""}/${metadata?.name}`;
}
