const NEXT = "check that the kubeconfig's server is the Kubernetes API, and log in to any proxy before it";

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
    throw new Error(`the response for ${what} is not a Kubernetes object; ${NEXT}`);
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
