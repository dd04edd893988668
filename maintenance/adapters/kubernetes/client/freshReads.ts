import { selectorText } from "../../../drain/objects/labelSelector";
import { ApiError, orUndefined } from "../../../ports/apiErrors";
import type { ClusterReads, Resources, ListFilter, MetadataOnly } from "../../../ports/clusterReads";
import type { ApiCaller } from "./apiCaller";
import { type GetRequest, listedIn, objectIn, readBody } from "./apiRequests";
import { parseLean } from "./leanJson";

/** As in https://kubernetes.io/docs/reference/using-api/api-concepts/ ("Metadata-only fetches"). */
export const METADATA_ONLY = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

/** Reads without a cache: every call sends a request. */
export function freshReads(api: ApiCaller): ClusterReads {
    const items = <T>(resource: keyof Resources, where: ListFilter, accept = "application/json") => {
        const fieldSelector = Object.entries({
            "metadata.name": where.name,
            "spec.nodeName": where.node,
            ...where.fields,
        })
            .flatMap(([field, value]) => (value === undefined ? [] : `${field}=${value}`))
            .join();
        const query = {
            ...(fieldSelector !== "" && { fieldSelector }),
            ...(where.labels && { labelSelector: selectorText(where.labels) }),
        };
        return listPages<T>(api, { path: pathOf(resource, where.namespace), accept, query });
    };
    return {
        list: <R extends keyof Resources>(resource: R, where = {}) => items<Resources[R]>(resource, where),
        listMetadata: (resource, where = {}) => items<MetadataOnly>(resource, where, METADATA_ONLY),
        async read<R extends keyof Resources>(resource: R, name: string, namespace?: string) {
            const path = `${pathOf(resource, namespace)}/${encodeURIComponent(name)}`;
            const body = await orUndefined(readBody(api, { path }));
            return body === undefined ? undefined : objectIn<Resources[R]>(body, path, parseLean);
        },
    };
}

function pathOf(resource: keyof Resources, namespace: string | undefined): string {
    const [name = "", ...version] = resource.split("/").reverse();
    const root = version.length === 1 ? "api" : "apis";
    const within = namespace === undefined ? [] : ["namespaces", encodeURIComponent(namespace)];
    return ["", root, ...version.reverse(), ...within, name].join("/");
}

/** Objects per page, as in client-go (tools/pager). */
const PAGE = 500;
/** 410 Gone: a continue token or a resource version has expired. */
export const EXPIRED = 410;

/** One response to a list request. */
interface Page<T> {
    readonly metadata?: { readonly continue?: string };
    readonly items: readonly T[];
}

/**
 * Lists all objects as a consistent snapshot, in pages
 * (https://kubernetes.io/docs/reference/using-api/api-concepts/#retrieving-large-results-sets-in-chunks). Pages reuse
 * memory, whereas a single response of 100 MB costs twice as much to read. If the continue token expires, the list is
 * read again in one request.
 * @param parse parses one page; by default it drops `managedFields`
 * @throws Error if a response is not a list
 */
export async function listPages<T>(
    api: ApiCaller,
    request: GetRequest,
    parse: (body: Buffer) => unknown = parseLean,
): Promise<readonly T[]> {
    const read = (query: GetRequest["query"]) =>
        readPage<T>(api, { ...request, query: { ...request.query, ...query } }, parse);
    const pages: (readonly T[])[] = [];
    let next = "";
    do {
        try {
            const page = await read({ limit: `${PAGE}`, ...(next !== "" && { continue: next }) });
            pages.push(page.items);
            next = page.metadata?.continue ?? "";
        } catch (error) {
            if (next === "" || !(error instanceof ApiError && error.code === EXPIRED)) throw error;
            return (await read({})).items;
        }
    } while (next !== "");
    return pages.flat();
}

/** One page of a list, for a caller that may not need the rest. @throws Error if the response is not a list */
export async function readPage<T>(
    api: ApiCaller,
    request: GetRequest,
    parse: (body: Buffer) => unknown = parseLean,
): Promise<Page<T>> {
    const page = parse(await readBody(api, request));
    return { ...(page as object), items: listedIn<T>(page, request.path) };
}
