import type { Agent } from "node:http";
import { setTimeout } from "node:timers/promises";
import type { ApiConstructor, ApiType, ConfigurationOptions } from "@kubernetes/client-node";
// Not from the client's index, which is slow to load.
import { ApiException } from "@kubernetes/client-node/dist/gen/apis/exception.js";
import { createConfiguration } from "@kubernetes/client-node/dist/gen/configuration.js";
import { Observable } from "@kubernetes/client-node/dist/gen/rxjsStub.js";
import { ServerConfiguration } from "@kubernetes/client-node/dist/gen/servers.js";
import { Duration } from "../../../model/duration";
import { lookFirst } from "../../base/fence";
import { useDial } from "./dial";
import { KeptConnections, type Connection } from "./keptConnections";
import type { ClusterAccess } from "./kubeconfig";
import { endedNote } from "./ownCertificates";

/** One reason of a refusal. */
export interface ApiCause {
    readonly reason: string;
    readonly message: string;
    /** Path of the field that it is about, such as `.spec.replicas`; empty when it is about none. */
    readonly field: string;
}

/** An answer of the API server that is not a success. */
export class ApiError extends Error {
    constructor(
        readonly code: number,
        /** The server's own words. */
        readonly reason: string,
        /** Why exactly, for example the budgets that refuse an eviction. */
        readonly causes: readonly ApiCause[],
    ) {
        super(`the API server returned ${code}: ${reason}`);
        this.name = "ApiError";
    }

    /** Whether admission has refused: webhooks and policies choose the code, whatever it means elsewhere. */
    get isDenial(): boolean {
        return /denied (the )?request/.test(this.reason);
    }

    /** Whether the server has too much to do, or has just come up. Budgets, which give causes, refuse with the same code. */
    get isBusy(): boolean {
        return this.code === TOO_MANY_REQUESTS && this.causes.length === 0 && !this.isDenial;
    }

    /** Whether etcd is about to have a leader again. What was asked for may be done all the same. */
    get isOfElection(): boolean {
        return /^etcdserver: (leader changed|no leader|request timed out)/.test(this.reason);
    }
}

/** No server gave an answer to go by. */
export class NoAnswerError extends Error {
    constructor(
        failures: readonly string[],
        /** Of servers on their way down or up, or of what they have asked themselves, such as an admission webhook. */
        readonly refusals: readonly ApiError[],
        /** The last failure. */
        cause?: Error,
    ) {
        super(`no API server is available: ${failures.join("; ")}`, { cause });
        this.name = "NoAnswerError";
    }
}

const TOO_MANY_REQUESTS = 429;
/** The object was changed, or is there already. */
export const CONFLICT = 409;
/** Nobody that the cluster knows. */
const UNAUTHORIZED = 401;
/** There is no such object. */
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

/** How a request is made. */
export interface CallOptions {
    /** Whether another API server is asked when one does not answer; false for what must not be done twice. */
    readonly failOver?: boolean;
    readonly contentType?: string;
    /** Whether webhooks may be asked first, which takes its time where they do not answer, even those that may fail. */
    readonly isAdmitted?: boolean;
}

/** Requests to whichever API server answers, each bounded in time. Those of a fenced change look at the lock first. */
export interface ApiCaller {
    /** @throws ApiError for a refusal; NoAnswerError when no server answers */
    call<A extends ApiType, T>(
        api: ApiConstructor<A>,
        request: (client: A, options: ConfigurationOptions) => Promise<T>,
        options?: CallOptions,
    ): Promise<T>;
}

/** Answers of servers on their way down or up, which another server would not give. */
const UNAVAILABLE = [502, 503, 504];

/** What busy servers ask for in `Retry-After`, and how often they get it; client-go does as they say, too. An election takes no longer. */
const BUSY = { pauseMilliseconds: 1000, pauses: 4 };

/** The longest that an API server waits for a webhook (admissionregistration/v1, `timeoutSeconds`). */
const WEBHOOK = Duration.seconds(30);

/**
 * Starts with the first server and stays with the one that answered last. During a rolling reboot every server is away for
 * a while, the endpoint's included.
 * @param servers URLs of the same cluster's API, the endpoint first
 */
export function openApiCaller(access: ClusterAccess, servers: readonly string[], timeout: Duration): ApiCaller {
    const configs = servers.map((server) =>
        createConfiguration({
            baseServer: new ServerConfiguration(server, {}),
            authMethods: { default: access.authenticationFor(server) },
        }),
    );
    const connections = new KeptConnections();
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
                await lookFirst();
                try {
                    const options = requestOptions(limit, contentType, connection, route);
                    const answer = await request(new api(config), options);
                    preferred = index;
                    return answer;
                } catch (error) {
                    if (connection?.wasClosed(error) === true) {
                        // That says nothing about the server: it is asked once more.
                        connection = undefined;
                        attempt--;
                        continue;
                    }
                    const seen = inWords(error, limit);
                    const mayPass = seen instanceof ApiError && (seen.isBusy || (failOver && seen.isOfElection));
                    if (mayPass && pauses-- > 0) {
                        await setTimeout(BUSY.pauseMilliseconds);
                        attempt--;
                        continue;
                    }
                    const isRejected = seen instanceof ApiError && seen.code === UNAUTHORIZED && !seen.isDenial;
                    if (isRejected && dropCredential !== undefined) {
                        dropCredential();
                        dropCredential = undefined;
                        attempt--;
                        continue;
                    }
                    // The client keeps nothing of this answer but its code.
                    if (isRejected) throw new ApiError(seen.code, `Unauthorized${endedNote(access, new Date())}`, []);
                    if (seen instanceof ApiError && !UNAVAILABLE.includes(seen.code)) throw seen;
                    if (seen instanceof ApiError) refusals.push(seen);
                    last = seen;
                    failures.push(`${servers[index]}: ${seen.message}`);
                    // Calls run side by side: only the first to fail here moves the others on.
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

/** Gives up on a request after `timeout`: the client itself waits for ever. */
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

function inWords(error: unknown, timeout: Duration): Error {
    if (error instanceof ApiException) return apiError(error.code, error.body);
    if ((error as Error).name === "AbortError") return new Error(`no response within ${timeout}`);
    return error instanceof Error ? error : new Error(String(error));
}

interface StatusBody {
    readonly message?: string;
    readonly details?: { readonly causes?: readonly Partial<ApiCause>[] };
}

/** Bodies come parsed, as text, or not at all. */
function apiError(code: number, body: unknown): ApiError {
    const text = typeof body === "string" ? body : JSON.stringify(body ?? "");
    let status: StatusBody | null = null;
    try {
        status = JSON.parse(text) as StatusBody | null;
    } catch {
        // Proxies and servers on their way up answer with plain text.
    }
    const causes = status?.details?.causes ?? [];
    return new ApiError(
        code,
        status?.message ?? text.trim().slice(0, 200),
        causes.map(({ reason = "", message = "", field = "" }) => ({ reason, message, field })),
    );
}
