import { ApiError } from "../../../ports/apiErrors";
import type { ApiCaller } from "./apiCaller";
import { readBody, type GetRequest } from "./apiRead";
import { parseLean } from "./leanJson";
import { listedIn } from "./listResponse";

/** Objects per page, as in client-go (tools/pager). */
const PAGE = 500;
/** 410 Gone: the continue token has expired. */
const EXPIRED = 410;

/** One response to a list request. */
export interface Page<T> {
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
