import { attempt } from "../../../../model/attempt";
import { ApiError, CONFLICT } from "../../../ports/apiErrors";
import type { ApiCaller, CallOptions } from "./apiCaller";
import type { ApiRequest } from "./apiConnections";
import { stringifyExact } from "./exactJson";

/** A GET request. */
export type GetRequest = Pick<ApiRequest, "path" | "query" | "accept" | "signal">;

/** A request that creates, changes or deletes an object. */
interface WriteRequest {
    /** The path of the object, or of the collection that it is created in. */
    readonly path: string;
    readonly query?: Readonly<Record<string, string>>;
    readonly object?: object;
}

/** The raw response body. @throws ApiError for an error response; Error if no server responds */
export function readBody(api: ApiCaller, read: GetRequest): Promise<Buffer> {
    return api.call({ ...read, method: "GET" });
}

/** The parsed response body. Timestamps stay strings. @throws Error if it is not an object of the API */
export async function readJson<T>(api: ApiCaller, path: string): Promise<T> {
    return objectIn<T>(await readBody(api, { path }), path);
}

/** Patches and creations pass through admission, where a slow webhook must not look like a server that is down. */
const AWAIT_WEBHOOKS: CallOptions = { isAdmitted: true };

const PATCH_TYPES = {
    // https://kubernetes.io/docs/reference/using-api/server-side-apply/
    apply: "application/apply-patch+yaml",
    merge: "application/merge-patch+json",
    strategic: "application/strategic-merge-patch+json",
    json: "application/json-patch+json",
} as const;

/** Patches an object and returns the result. @throws ApiError for a refusal; Error when no server responds */
export function patchBody(api: ApiCaller, type: keyof typeof PATCH_TYPES, change: WriteRequest): Promise<Buffer> {
    return api.call({ ...requestOf("PATCH", change), contentType: PATCH_TYPES[type] }, AWAIT_WEBHOOKS);
}

/** Creates an object and returns the result. @throws ApiError for an error response; Error if no server responds */
export function createBody(api: ApiCaller, change: WriteRequest): Promise<Buffer> {
    return api.call(requestOf("POST", change), AWAIT_WEBHOOKS);
}

/** Creates, replaces or deletes an object, and returns the parsed response. @throws ApiError, NoAnswerError; Error if it is not JSON */
export async function writeJson<T>(
    api: ApiCaller,
    method: "POST" | "PUT" | "DELETE",
    write: WriteRequest,
    options: CallOptions = {},
): Promise<T> {
    const body = await api.call(requestOf(method, write), options);
    const response = attempt(() => JSON.parse(body.toString()) as T);
    if (response === undefined) throw notAnObject(write.path);
    return response;
}

function requestOf(method: ApiRequest["method"], { path, query, object }: WriteRequest): ApiRequest {
    return { method, path, query, body: object && stringifyExact(object) };
}

const NEXT = "check that the kubeconfig's server is the Kubernetes API, and log in to any proxy before it";
const notAnObject = (what: string) => new Error(`the response for ${what} is not a Kubernetes object; ${NEXT}`);

/** The structured fields of objects, lists and discovery documents. An error page may have a plain `status` or `data`. */
const STRUCTURED = ["metadata", "spec", "status", "data", "items", "groups", "versions", "resources"];

/**
 * Parses the response to a GET. A proxy or a login page can respond with 200 and anything, which must not count as an
 * object without fields.
 * @param what the request's path, for the message
 * @throws Error if the response is not an object of the API
 */
export function objectIn<T>(
    body: Buffer,
    what: string,
    parse = (bytes: Buffer): unknown => JSON.parse(bytes.toString()),
): T {
    const object = (/^\s*\{/.test(body.toString("utf8", 0, 100)) ? parse(body) : {}) as Record<string, unknown>;
    const isOfApi =
        "kind" in object || "gitVersion" in object || STRUCTURED.some((key) => object[key] instanceof Object);
    if (isOfApi && object["kind"] !== "Status") return object as T;
    throw notAnObject(what);
}

/**
 * The entries of a list response. A proxy or a login page can respond with 200 and anything, which must not count as empty.
 * @param what the request's path, for the message
 * @param key the field with the entries; an empty list may have null there, or only its kind
 * @throws Error if the response is not a list
 */
export function listedIn<T>(response: unknown, what: string, key = "items"): readonly T[] {
    const { [key]: entries, kind } = (response ?? {}) as Record<string, unknown>;
    if (Array.isArray(entries)) return entries as T[];
    if (entries === null || (entries === undefined && typeof kind === "string" && kind.endsWith("List"))) return [];
    throw new Error(`the response for ${what} is not a list; ${NEXT}`);
}

/** kubelet and controllers write the same objects, so conflicts are normal. */
const ATTEMPTS = 10;

/**
 * Retries a read-modify-write on 409 Conflict, like client-go's `RetryOnConflict`.
 * @param change one attempt, which must send the `resourceVersion` that it has read
 * @throws ApiError, also for a conflict in the last attempt
 */
export async function retryOnConflict<T>(change: () => Promise<T>, attempts = ATTEMPTS): Promise<T> {
    try {
        return await change();
    } catch (error) {
        if (!(error instanceof ApiError && error.code === CONFLICT) || attempts === 1) throw error;
        return retryOnConflict(change, attempts - 1);
    }
}
