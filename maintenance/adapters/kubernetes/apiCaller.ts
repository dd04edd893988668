import type { Agent } from "node:http";
import { setTimeout } from "node:timers/promises";
import type { ApiConstructor, ApiType, ConfigurationOptions } from "@kubernetes/client-node";
// Not from the client's index, which is slow to load.
import { ApiException } from "@kubernetes/client-node/dist/gen/apis/exception.js";
import { createConfiguration } from "@kubernetes/client-node/dist/gen/configuration.js";
import { Observable } from "@kubernetes/client-node/dist/gen/rxjsStub.js";
import { ServerConfiguration } from "@kubernetes/client-node/dist/gen/servers.js";
import { Duration } from "../../../model/duration";
import { verifyLock } from "../../base/fence";
import { verbatim } from "../../base/verbatim";
import { useDial } from "./dial";
import { KeepAlivePool, type Connection } from "./keepAlivePool";
import type { ClusterAccess } from "./kubeconfig";
import { expiredCertificateHint } from "./ownCertificates";
import { checkListModel } from "./listResponse";

/** One entry of an error's `details.causes`. */
export interface ApiCause {
    readonly reason: string;
    readonly message: string;
    /** The path of the field that it refers to, such as `.spec.replicas`; empty if there is none. */
    readonly field: string;
}

/** An error response of the API server. */
export class ApiError extends Error {
    constructor(
        readonly code: number,
        /** The server's message. */
        readonly reason: string,
        /** The details, for example the PDBs that block an eviction. */
        readonly causes: readonly ApiCause[],
    ) {
        super(`the API server returned ${code}: ${reason}`);
        this.name = "ApiError";
    }

    /**
     * Whether admission has denied the request. Webhooks and policies can choose any status code, so the code means
     * nothing then.
     */
    get isDenial(): boolean {
        return /denied (the )?request/.test(this.reason);
    }

    /** Whether the server is overloaded or has just started. A PDB also causes 429, but with `causes`. */
    get isBusy(): boolean {
        return this.code === TOO_MANY_REQUESTS && this.causes.length === 0 && !this.isDenial;
    }

    /** Whether the error is due to an etcd leader election. The request may have been applied anyway. */
    get isOfElection(): boolean {
        return /^etcdserver: (leader changed|no leader|request timed out)/.test(this.reason);
    }
}

/** No API server gave a usable response. */
export class NoAnswerError extends Error {
    constructor(
        failures: readonly string[],
        /**
         * The 502, 503 and 504 responses, from servers that are stopping or starting, or whose backend, such as a
         * webhook, is down.
         */
        readonly refusals: readonly ApiError[],
        /** The last failure. */
        cause?: Error,
    ) {
        super(`no API server is available: ${failures.join("; ")}`, { cause });
        this.name = "NoAnswerError";
    }
}

const TOO_MANY_REQUESTS = 429;
/** The object was modified concurrently, or already exists. */
export const CONFLICT = 409;
const UNAUTHORIZED = 401;
/** The object does not exist. */
export const NOT_FOUND = 404;

/** Turns "not found" into undefined. */
export async function orUndefined<T>(request: Promise<T>): Promise<T | undefined> {
    try {
        return await request;
    } catch (error) {
        if (error instanceof ApiError && error.code === NOT_FOUND && !error.isDenial) return undefined;
        throw error;
    }
}

/** Options for one request. */
export interface CallOptions {
    /**
     * Whether to try another API server if one does not respond. Set it to false for a request that must not be applied
     * twice.
     */
    readonly failOver?: boolean;
    readonly contentType?: string;
    /**
     * Whether the request passes through admission, and so needs a longer timeout: an unresponsive webhook delays it,
     * even with `failurePolicy: Ignore`.
     */
    readonly isAdmitted?: boolean;
}

/**
 * Sends requests to any reachable API server, each with a timeout. Within a fenced change, it verifies the cluster lock
 * first.
 */
export interface ApiCaller {
    /** @throws ApiError for an error response; NoAnswerError if no server responds */
    call<A extends ApiType, T>(
        api: ApiConstructor<A>,
        request: (client: A, options: ConfigurationOptions) => Promise<T>,
        options?: CallOptions,
    ): Promise<T>;
}

/** Statuses of a server that is stopping or starting, so that another server may succeed. */
const UNAVAILABLE = [502, 503, 504];

/**
 * The `Retry-After` of a busy server, and how often it is honoured, as client-go does. This also outlasts an etcd
 * election.
 */
const BUSY = { pauseMilliseconds: 1000, pauses: 4 };

/** The longest that an API server waits for a webhook (admissionregistration/v1, `timeoutSeconds`). */
const WEBHOOK = Duration.seconds(30);

/**
 * Starts with the first server, and then prefers the one that responded last. During a rolling reboot, every server is
 * down for a while, including the one behind the endpoint.
 * @param servers URLs of the same cluster's API, the endpoint first
 */
export function openApiCaller(access: ClusterAccess, servers: readonly string[], timeout: Duration): ApiCaller {
    const configs = servers.map((server) =>
        createConfiguration({
            baseServer: new ServerConfiguration(server, {}),
            authMethods: { default: access.authenticationFor(server) },
        }),
    );
    const connections = new KeepAlivePool();
    const route = (agent: Agent | undefined) => useDial(agent, access.dial, timeout);
    let preferred = 0;
    return {
        async call(api, request, { failOver = true, contentType, isAdmitted = false } = {}) {
            const limit = isAdmitted ? timeout.plus(WEBHOOK) : timeout;
            const failures: string[] = [];
            const refusals: ApiError[] = [];
            let last: Error | undefined;
            const first = preferred;
            let { dropCredential } = access;
            let pauses = BUSY.pauses;
            let connection: Connection | undefined = connections.forRequest();
            for (let attempt = 0; attempt < (failOver ? configs.length : 1); attempt++) {
                const index = (first + attempt) % configs.length;
                const config = configs[index];
                if (config === undefined) break;
                await verifyLock();
                try {
                    const options = requestOptions(limit, contentType, connection, route);
                    const result = await request(new api(config), options);
                    checkListModel(result);
                    preferred = index;
                    return result;
                } catch (error) {
                    if (connection?.wasClosed(error) === true) {
                        // A closed keep-alive connection says nothing about the server, so retry it on a new
                        // connection.
                        connection = undefined;
                        attempt--;
                        continue;
                    }
                    const failure = toError(error, limit);
                    const isTransient =
                        failure instanceof ApiError && (failure.isBusy || (failOver && failure.isOfElection));
                    if (isTransient && pauses-- > 0) {
                        await setTimeout(BUSY.pauseMilliseconds);
                        attempt--;
                        continue;
                    }
                    const isRejected =
                        failure instanceof ApiError && failure.code === UNAUTHORIZED && !failure.isDenial;
                    if (isRejected && dropCredential !== undefined) {
                        dropCredential();
                        dropCredential = undefined;
                        attempt--;
                        continue;
                    }
                    // The Kubernetes client keeps only the status code of this response.
                    if (isRejected)
                        throw new ApiError(
                            failure.code,
                            `Unauthorized${expiredCertificateHint(access, new Date())}`,
                            [],
                        );
                    if (failure instanceof ApiError && !UNAVAILABLE.includes(failure.code)) throw failure;
                    if (failure instanceof ApiError) refusals.push(failure);
                    last = failure;
                    failures.push(`${servers[index]}: ${failure.message}`);
                    // Calls run concurrently. Only the first one that fails on this server changes the preferred
                    // server.
                    if (preferred === index) preferred = (index + 1) % configs.length;
                }
            }
            throw new NoAnswerError(failures, refusals, last);
        },
    };
}

/** Requests to one server. Throws that server's own error, without waiting for an etcd election. */
export function openServerCaller(access: ClusterAccess, server: string, timeout: Duration): ApiCaller {
    const api = openApiCaller(access, [server], timeout);
    const unwrap = (error: unknown) => Promise.reject(error instanceof NoAnswerError ? error.cause : error);
    return { call: (type, request, options) => api.call(type, request, { ...options, failOver: false }).catch(unwrap) };
}

/** Aborts a request after `timeout`. The Kubernetes client has no timeout of its own. */
function requestOptions(
    timeout: Duration,
    contentType: string | undefined,
    connection: Connection | undefined,
    route: (agent: Agent | undefined) => void,
): ConfigurationOptions {
    return {
        middlewareMergeStrategy: "append",
        middleware: [
            {
                pre(context) {
                    context.setSignal(AbortSignal.timeout(timeout.milliseconds));
                    connection?.take(context);
                    route(context.getAgent());
                    if (contentType !== undefined) context.setHeaderParam("Content-Type", contentType);
                    return new Observable(Promise.resolve(context));
                },
                post: (context) => new Observable(Promise.resolve(context)),
            },
        ],
    };
}

function toError(error: unknown, timeout: Duration): Error {
    if (error instanceof ApiException) return apiError(error.code, error.body);
    if ((error as Error).name === "AbortError") return new Error(`no response within ${timeout}`);
    return error instanceof Error ? error : new Error(String(error));
}

interface StatusBody {
    readonly message?: string;
    readonly details?: { readonly causes?: readonly Partial<ApiCause>[] };
}

/** The body may be parsed JSON, text, or missing. */
function apiError(code: number, body: unknown): ApiError {
    const text = typeof body === "string" ? body : JSON.stringify(body ?? "");
    let status: StatusBody | null = null;
    try {
        status = JSON.parse(text) as StatusBody | null;
    } catch {
        // Proxies, and servers that are starting, respond with plain text.
    }
    const causes = status?.details?.causes ?? [];
    return new ApiError(
        code,
        verbatim(String(status?.message ?? text.trim().slice(0, 200))),
        causes.map(({ reason = "", message = "", field = "" }) => ({ reason, message, field })),
    );
}
