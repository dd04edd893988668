import type { ApiCaller, CallOptions } from "./apiCaller";
import type { ApiRequest } from "./apiConnections";
import { stringifyExact } from "./exactJson";
import { objectIn } from "./listResponse";

/** A GET request. */
export type GetRequest = Pick<ApiRequest, "path" | "query" | "accept">;

/** A request that creates, changes or deletes an object. */
export interface WriteRequest {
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

/**
 * Server-side applies an object (https://kubernetes.io/docs/reference/using-api/server-side-apply/), and returns the
 * result.
 * @throws ApiError for an error response; Error if no server responds
 */
export function applyBody(api: ApiCaller, change: WriteRequest): Promise<Buffer> {
    return patchBody(api, "apply", change);
}

const PATCH_TYPES = {
    apply: "application/apply-patch+yaml",
    merge: "application/merge-patch+json",
    strategic: "application/strategic-merge-patch+json",
    json: "application/json-patch+json",
} as const;

/** Patches an object and returns the result. @throws ApiError for a refusal; Error when no server responds */
export function patchBody(api: ApiCaller, type: keyof typeof PATCH_TYPES, change: WriteRequest): Promise<Buffer> {
    return api.call({ ...requestOf("PATCH", change), contentType: PATCH_TYPES[type] }, { isAdmitted: true });
}

/** Creates an object and returns the result. @throws ApiError for an error response; Error if no server responds */
export function createBody(api: ApiCaller, change: WriteRequest): Promise<Buffer> {
    return api.call(requestOf("POST", change), { isAdmitted: true });
}

/** Creates, replaces or deletes an object, and returns the parsed response. @throws ApiError, NoAnswerError */
export async function writeJson<T>(
    api: ApiCaller,
    method: "POST" | "PUT" | "DELETE",
    write: WriteRequest,
    options: CallOptions = {},
): Promise<T> {
    return JSON.parse((await api.call(requestOf(method, write), options)).toString()) as T;
}

function requestOf(method: ApiRequest["method"], { path, query, object }: WriteRequest): ApiRequest {
    return { method, path, query, body: object && stringifyExact(object) };
}
