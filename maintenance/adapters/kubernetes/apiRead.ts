import { request as requestPlainly } from "node:http";
import { request as requestSafely } from "node:https";
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import type { Configuration, ConfigurationOptions, RequestContext } from "@kubernetes/client-node";
// Not from the client's index, which is slow to load.
import { ApiException } from "@kubernetes/client-node/dist/gen/apis/exception.js";
import { HttpMethod } from "@kubernetes/client-node/dist/gen/http/http.js";
import type { ApiCaller, CallOptions } from "./apiCaller";
import { stringifyExact } from "./exactJson";
import { objectIn } from "./listResponse";

/** A GET request. */
export interface GetRequest {
    /** The absolute path, for example `/api/v1/nodes`. */
    readonly path: string;
    readonly query?: Readonly<Record<string, string>>;
    /**
     * The Accept header, to request a table or only metadata
     * (https://kubernetes.io/docs/reference/using-api/api-concepts/).
     */
    readonly accept?: string;
}

/** A request that creates or changes an object. */
export interface WriteRequest {
    /** The path of the object, or of the collection that it is created in. */
    readonly path: string;
    readonly query: Readonly<Record<string, string>>;
    readonly object: object;
}

/**
 * The raw response body. The generated client decompresses in small chunks and converts to its model classes, which
 * costs several times as much as parsing the JSON.
 * @throws ApiError for an error response; Error if no server responds
 */
export function readBody(api: ApiCaller, read: GetRequest): Promise<Buffer> {
    return api.call(BodyApi, (bodies, options) => bodies.read(read, options));
}

/** The parsed response body. Timestamps stay strings. @throws Error if it is not an object of the API */
export async function readJson<T>(api: ApiCaller, path: string): Promise<T> {
    return objectIn<T>(await readBody(api, { path }), path);
}

/**
 * Server-side applies an object (https://kubernetes.io/docs/reference/using-api/server-side-apply/), and returns the
 * result. The generated client would drop fields that are newer than it is.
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
    const contentType = PATCH_TYPES[type];
    return api.call(BodyApi, (bodies, options) => bodies.send(HttpMethod.PATCH, change, options), {
        contentType,
        isAdmitted: true,
    });
}

/**
 * Creates an object. The generated client costs several times as much, which matters for hundreds of objects.
 * @throws ApiError for an error response; Error if no server responds
 */
export function createBody(api: ApiCaller, change: WriteRequest): Promise<Buffer> {
    const contentType = "application/json";
    return api.call(BodyApi, (bodies, options) => bodies.send(HttpMethod.POST, change, options), {
        contentType,
        isAdmitted: true,
    });
}

/** Creates, replaces or deletes an object, and returns the parsed response. @throws ApiError, NoAnswerError */
export async function writeJson<T>(
    api: ApiCaller,
    method: "POST" | "PUT" | "DELETE",
    write: Write,
    call: CallOptions = {},
): Promise<T> {
    const send = (bodies: BodyApi, options: ConfigurationOptions) => bodies.send(HttpMethod[method], write, options);
    return JSON.parse((await api.call(BodyApi, send, { ...call, contentType: "application/json" })).toString()) as T;
}

type Write = Pick<WriteRequest, "path"> & Partial<WriteRequest>;

class BodyApi {
    constructor(private readonly configuration: Configuration) {}

    read(
        { path, query = {}, accept = "application/json" }: GetRequest,
        options: ConfigurationOptions,
    ): Promise<Buffer> {
        return this.sendRequest(
            this.configuration.baseServer.makeRequestContext(path, HttpMethod.GET),
            accept,
            query,
            options,
        );
    }

    send(method: HttpMethod, { path, query = {}, object }: Write, options: ConfigurationOptions): Promise<Buffer> {
        const request = this.configuration.baseServer.makeRequestContext(path, method);
        if (object !== undefined) request.setBody(stringifyExact(object));
        return this.sendRequest(request, "application/json", query, options);
    }

    private async sendRequest(
        initial: RequestContext,
        accept: string,
        query: Readonly<Record<string, string>>,
        { middleware = [] }: ConfigurationOptions,
    ): Promise<Buffer> {
        let request = initial;
        request.setHeaderParam("Accept", accept);
        request.setHeaderParam("Accept-Encoding", "gzip");
        for (const [name, value] of Object.entries(query)) request.setQueryParam(name, value);
        await this.configuration.authMethods.default?.applySecurityAuthentication(request);
        for (const { pre } of middleware) request = await pre(request).toPromise();
        const { status, packed, bytes } = await exchange(request);
        const body = packed ? await decompress(bytes, { chunkSize: decompressedSize(bytes) + 1 }) : bytes;
        if (SUCCESS.includes(status)) return body;
        throw new ApiException(status, `no ${request.getUrl()}`, body.toString(), {});
    }
}

/** OK, Created and Accepted. */
const SUCCESS = [200, 201, 202];
const decompress = promisify(gunzip);
/** The buffer size for a response whose gzip trailer is implausible. */
const DEFAULT_SIZE = 1024 * 1024;
const MAX_SIZE = 64 * DEFAULT_SIZE;

/** The decompressed size from gzip's trailer (RFC 1952, ISIZE), so that a whole list fits into one buffer. */
function decompressedSize(bytes: Buffer): number {
    const size = bytes.length < 4 ? 0 : bytes.readUInt32LE(bytes.length - 4);
    return size > 0 && size <= MAX_SIZE ? size : DEFAULT_SIZE;
}

interface RawResponse {
    readonly status: number;
    readonly packed: boolean;
    readonly bytes: Buffer;
}

function exchange(request: RequestContext): Promise<RawResponse> {
    const url = request.getUrl();
    const sendRequest: typeof requestPlainly = url.startsWith("https:") ? requestSafely : requestPlainly;
    const options = {
        method: request.getHttpMethod(),
        headers: request.getHeaders(),
        agent: request.getAgent(),
        signal: request.getSignal(),
    };
    return new Promise((resolve, reject) => {
        const sent = sendRequest(url, options, (response) => {
            const chunks: Buffer[] = [];
            response.on("data", (chunk: Buffer) => chunks.push(chunk));
            response.on("error", reject);
            response.on("end", () => {
                const { statusCode: status = 0, headers } = response;
                const packed = headers["content-encoding"] === "gzip";
                resolve({ status, packed, bytes: Buffer.concat(chunks) });
            });
        });
        sent.on("error", reject);
        sent.end(request.getBody() as string | undefined);
    });
}
