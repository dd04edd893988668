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

/** What is read of the API. */
export interface Question {
    /** From the root on, for example `/api/v1/nodes`. */
    readonly path: string;
    readonly query?: Readonly<Record<string, string>>;
    /** Another form than the plain object's, as in https://kubernetes.io/docs/reference/using-api/api-concepts/. */
    readonly accept?: string;
}

/** What is sent to be made, or changed. */
export interface Application {
    /** Of the object itself, or of what it is made in. */
    readonly path: string;
    readonly query: Readonly<Record<string, string>>;
    readonly object: object;
}

/**
 * The answer as the server has written it. The client's own calls unpack it in small pieces and turn it into objects of their classes,
 * which costs several times what reading the JSON does.
 * @throws ApiError for a refusal; Error when no server answers
 */
export function readBody(api: ApiCaller, question: Question): Promise<Buffer> {
    return api.call(BodyApi, (bodies, options) => bodies.read(question, options));
}

/** The same, parsed. Timestamps stay strings. */
export async function readJson<T>(api: ApiCaller, path: string): Promise<T> {
    return JSON.parse((await readBody(api, { path })).toString()) as T;
}

/**
 * Applies an object (https://kubernetes.io/docs/reference/using-api/server-side-apply/) and returns it as it is then. The client's own
 * calls would leave out fields that are newer than the client.
 * @throws ApiError for a refusal; Error when no server answers
 */
export function applyBody(api: ApiCaller, application: Application): Promise<Buffer> {
    return patchBody(api, "apply", application);
}

const PATCH_TYPES = {
    apply: "application/apply-patch+yaml",
    merge: "application/merge-patch+json",
    strategic: "application/strategic-merge-patch+json",
    json: "application/json-patch+json",
} as const;

/** Patches an object and returns the result. @throws ApiError for a refusal; Error when no server responds */
export function patchBody(api: ApiCaller, type: keyof typeof PATCH_TYPES, application: Application): Promise<Buffer> {
    const contentType = PATCH_TYPES[type];
    return api.call(BodyApi, (bodies, options) => bodies.send(HttpMethod.PATCH, application, options), {
        contentType,
        isAdmitted: true,
    });
}

/**
 * Makes an object. The client's own calls cost several times as much, which counts where there are hundreds.
 * @throws ApiError for a refusal; Error when no server answers
 */
export function createBody(api: ApiCaller, application: Application): Promise<Buffer> {
    const contentType = "application/json";
    return api.call(BodyApi, (bodies, options) => bodies.send(HttpMethod.POST, application, options), {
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

type Write = Pick<Application, "path"> & Partial<Application>;

class BodyApi {
    constructor(private readonly configuration: Configuration) {}

    read({ path, query = {}, accept = "application/json" }: Question, options: ConfigurationOptions): Promise<Buffer> {
        return this.ask(this.configuration.baseServer.makeRequestContext(path, HttpMethod.GET), accept, query, options);
    }

    send(method: HttpMethod, { path, query = {}, object }: Write, options: ConfigurationOptions): Promise<Buffer> {
        const request = this.configuration.baseServer.makeRequestContext(path, method);
        if (object !== undefined) request.setBody(stringifyExact(object));
        return this.ask(request, "application/json", query, options);
    }

    private async ask(
        begun: RequestContext,
        accept: string,
        query: Readonly<Record<string, string>>,
        { middleware = [] }: ConfigurationOptions,
    ): Promise<Buffer> {
        let request = begun;
        request.setHeaderParam("Accept", accept);
        request.setHeaderParam("Accept-Encoding", "gzip");
        for (const [name, value] of Object.entries(query)) request.setQueryParam(name, value);
        await this.configuration.authMethods.default?.applySecurityAuthentication(request);
        for (const { pre } of middleware) request = await pre(request).toPromise();
        const { status, packed, bytes } = await exchange(request);
        const body = packed ? await unpack(bytes, { chunkSize: unpackedSize(bytes) + 1 }) : bytes;
        if (SUCCESS.includes(status)) return body;
        throw new ApiException(status, `no ${request.getUrl()}`, body.toString(), {});
    }
}

/** Done, made, or begun. */
const SUCCESS = [200, 201, 202];
const unpack = promisify(gunzip);
/** For an answer that says nothing sensible of its size. */
const USUAL_SIZE = 1024 * 1024;
const LARGEST_SIZE = 64 * USUAL_SIZE;

/** So that all of a list goes into one piece of memory: gzip ends with the size of what it holds (RFC 1952, ISIZE). */
function unpackedSize(bytes: Buffer): number {
    const size = bytes.length < 4 ? 0 : bytes.readUInt32LE(bytes.length - 4);
    return size > 0 && size <= LARGEST_SIZE ? size : USUAL_SIZE;
}

interface Exchanged {
    readonly status: number;
    readonly packed: boolean;
    readonly bytes: Buffer;
}

function exchange(request: RequestContext): Promise<Exchanged> {
    const url = request.getUrl();
    const ask: typeof requestPlainly = url.startsWith("https:") ? requestSafely : requestPlainly;
    const options = {
        method: request.getHttpMethod(),
        headers: request.getHeaders(),
        agent: request.getAgent(),
        signal: request.getSignal(),
    };
    return new Promise((resolve, reject) => {
        const sent = ask(url, options, (response) => {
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
