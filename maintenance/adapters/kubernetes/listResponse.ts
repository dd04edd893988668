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
    throw new Error(
        `the response for ${what} is not a list; check that the kubeconfig's server is the Kubernetes API, and log in to any proxy before it`,
    );
}

/** Checks a result of the generated client, which makes one of its list classes from any JSON. @throws Error */
export function checkListModel(result: unknown): void {
    const model = (result as object | undefined)?.constructor as { attributeTypeMap?: { name: string }[] } | undefined;
    if (model?.attributeTypeMap?.some(({ name }) => name === "items")) listedIn(result, "a list request");
}
