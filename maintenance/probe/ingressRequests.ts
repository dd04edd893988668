import { readBytes } from "../base/textFile";

/** GET, which clients and proxies retry, and the methods that none of them retries. */
export const METHODS = ["GET", "POST", "PUT", "PATCH", "DELETE"] as const;
export type Method = (typeof METHODS)[number];

/** What the prober sends to the application. Every method but GET carries the body and its content type. */
export interface IngressRequests {
    readonly methods: readonly Method[];
    readonly body?: Buffer | undefined;
    readonly contentType?: string | undefined;
}

/** Parses `POST` or `get,post`, without duplicates. @throws Error saying what is expected */
export function parseMethods(text: string): Method[] {
    const methods = text.split(",").map((name) => {
        const method = METHODS.find((known) => known === name.trim().toUpperCase());
        if (method === undefined) throw new Error(`expected one or more of ${METHODS.join(",")}`);
        return method;
    });
    return [...new Set(methods)];
}

/** @throws Error unless the text is a media type that fits in a header */
export function parseContentType(text: string): string {
    if (!/^[\w.+-]+\/[\w.+-]+( *;[ -~]*)?$/.test(text)) {
        throw new Error("expected a media type, for example application/json");
    }
    return text;
}

/**
 * Reads a request body from a file.
 * @param option the flag that named the file, for errors
 * @throws ConfigError, which never quotes the content
 */
export function readBody(path: string, option: string): Buffer {
    return readBytes(path, { source: option, maxMiB: 1 });
}
