import { setTimeout } from "node:timers/promises";
import { Duration } from "../../../../model/duration";
import { attempt } from "../../../../model/attempt";
import { InterruptedError } from "../../../base/errors";
import { verifyLock } from "../../../base/lockGuard";
import { oneLine } from "../../../base/printable";
import { verbatim } from "../../../base/verbatim";
import { type ApiCause, ApiError, NoAnswerError, SERVER_ERROR, UNAUTHORIZED } from "../../../ports/apiErrors";
import { ApiConnections, type ApiRequest, type ApiResponse } from "./apiConnections";
import type { ClusterAccess } from "./kubeconfig";
import type { Credentials } from "./kubeconfigUser";
import { expiredCertificateHint } from "./ownCertificates";
import { rejectedTokenHint } from "./serviceAccountToken";

/** Whether a caller waits as long as a server's `Retry-After` asks, or only briefly, to observe that server. */
type Patience = "as asked" | "brief";

/** How often `Retry-After` is honoured, as in client-go, and the longest that API Priority and Fairness asks for. */
const ASKED = { retries: 10, longestSeconds: 32 };
/** Without `Retry-After`. This outlasts an etcd election. */
const BRIEF = { retries: 4, pause: Duration.seconds(1) };

/**
 * Decides whether, and after how long, one request is sent again to a server that has responded with an error. The
 * function returns undefined if it is not.
 * @param isRepeatable whether the request may be applied twice, which a server error does not rule out
 */
function retryPauses(patience: Patience, isRepeatable: boolean) {
    const retries = { asked: 0, brief: 0 };
    /** @param canFailOver whether another server is tried otherwise, which is faster than any `Retry-After` */
    return (error: ApiError, retryAfter: string | undefined, canFailOver: boolean): Duration | undefined => {
        const isElection = isRepeatable && error.isOfElection;
        if (canFailOver && !isElection) return undefined;
        const isFailure = isRepeatable && error.code >= SERVER_ERROR && !error.isDenial;
        if (patience === "as asked" && /^\d+$/.test(retryAfter ?? "") && (error.isBusy || isFailure)) {
            const seconds = Math.min(Number(retryAfter), ASKED.longestSeconds);
            return retries.asked++ < ASKED.retries ? Duration.seconds(seconds) : undefined;
        }
        return (error.isBusy || isElection) && retries.brief++ < BRIEF.retries ? BRIEF.pause : undefined;
    };
}

/** Options for one request. */
export interface CallOptions {
    /**
     * Whether the request may be sent again, also to another API server, if it gets no response. Set it to false for a
     * request that must not be applied twice.
     */
    readonly failOver?: boolean;
    /**
     * Whether the request passes through admission, and so needs a longer timeout: an unresponsive webhook delays it,
     * even with `failurePolicy: Ignore`.
     */
    readonly isAdmitted?: boolean;
}

/**
 * Sends requests to any reachable API server, each with a timeout. Within a guarded change, it verifies the cluster lock
 * first.
 */
export interface ApiCaller {
    /**
     * Returns the response's body. apiRequests.ts builds the requests.
     * @throws ApiError for an error response; NoAnswerError if no server responds
     */
    call(request: ApiRequest, options?: CallOptions): Promise<Buffer>;
}

/** Statuses of a server that is stopping or starting, so that another server may succeed. */
const UNAVAILABLE = [502, 503, 504];

/** OK, Created and Accepted. */
const SUCCESS = [200, 201, 202];

/** The errors of a request on a connection that the server has closed. */
const CLOSED: readonly unknown[] = ["ECONNRESET", "EPIPE"];

/** The longest that an API server waits for a webhook (admissionregistration/v1, `timeoutSeconds`). */
const WEBHOOK = Duration.seconds(30);

/**
 * Starts with the first server, and then prefers the one that responded last. During a rolling reboot, every server is
 * down for a while, including the one behind the endpoint.
 * @param servers URLs of the same cluster's API, the endpoint first
 */
export function openApiCaller(
    access: ClusterAccess,
    servers: readonly string[],
    timeout: Duration,
    patience: Patience = "as asked",
): ApiCaller {
    const connections = new ApiConnections(access, timeout);
    let preferred = 0;
    return {
        async call(request, { failOver = true, isAdmitted = false } = {}) {
            const limit = isAdmitted ? timeout.plus(WEBHOOK) : timeout;
            const failures: string[] = [];
            const refusals: ApiError[] = [];
            let last: Error | undefined;
            let { dropCredential } = access;
            const nextPause = retryPauses(patience, failOver);
            let isShared = failOver || request.method === "GET" || request.query?.["dryRun"] === "All";
            const order = servers
                .map((_, offset) => (preferred + offset) % servers.length)
                .slice(0, failOver ? undefined : 1);
            for (let index = order[0]; index !== undefined; index = order[failures.length]) {
                const server = servers[index] ?? "";
                const response = await send(access, (credentials) =>
                    connections.send(request, { server, credentials, isShared, limit }),
                );
                if (response instanceof Error) {
                    if (isShared && CLOSED.includes((response as NodeJS.ErrnoException).code)) {
                        // A closed keep-alive connection says nothing about the server, so retry on a new connection.
                        isShared = false;
                        continue;
                    }
                    last = response;
                } else if (SUCCESS.includes(response.status)) {
                    preferred = index;
                    return response.body;
                } else {
                    const error = apiError(response);
                    const hasAlternative = failures.length + 1 < order.length;
                    // An API server that is shutting down responds with 429, and closes the connection.
                    const isStopping = error.isBusy && isShared && response.headers.connection === "close";
                    const isUnavailable = UNAVAILABLE.includes(error.code) || (isStopping && hasAlternative);
                    const pause = nextPause(error, response.headers["retry-after"], isUnavailable && hasAlternative);
                    if (pause !== undefined) {
                        await setTimeout(pause.milliseconds);
                        continue;
                    }
                    if (error.code === UNAUTHORIZED && !error.isDenial) {
                        if (dropCredential === undefined) throw unauthorized(access);
                        dropCredential();
                        dropCredential = undefined;
                        continue;
                    }
                    if (!isUnavailable) throw error;
                    if (!error.isBusy) refusals.push(error);
                    last = error;
                }
                failures.push(`${server}: ${last.message}`);
                // Calls run concurrently. Only the first one that fails on this server changes the preferred server.
                if (preferred === index) preferred = (index + 1) % servers.length;
            }
            throw new NoAnswerError(failures, refusals, last);
        },
    };
}

/** Requests to one server. Throws that server's own error, without waiting for an etcd election or a long `Retry-After`. */
export function openServerCaller(access: ClusterAccess, server: string, timeout: Duration): ApiCaller {
    const api = openApiCaller(access, [server], timeout, "brief");
    const unwrap = (error: unknown) => Promise.reject(error instanceof NoAnswerError ? error.cause : error);
    return { call: (request, options) => api.call(request, { ...options, failOver: false }).catch(unwrap) };
}

/** Returns the failure of a request. The lock is verified after a credential plugin, which can take minutes. */
async function send(
    access: ClusterAccess,
    sendWith: (credentials: Credentials) => Promise<ApiResponse>,
): Promise<ApiResponse | Error> {
    const credentials = await access.credentials().catch((error: Error) => error);
    if (credentials instanceof InterruptedError) throw credentials;
    await verifyLock();
    return credentials instanceof Error ? credentials : sendWith(credentials).catch((error: Error) => error);
}

function unauthorized(access: ClusterAccess): ApiError {
    const now = new Date();
    const hint = expiredCertificateHint(access, now) || rejectedTokenHint(access.tokenExpiry, now);
    return new ApiError(UNAUTHORIZED, `Unauthorized${hint}`, []);
}

interface StatusBody {
    readonly message?: string;
    readonly details?: { readonly causes?: readonly Partial<ApiCause>[] };
}

/** The body may be JSON, text, or missing. */
function apiError({ status: code, body }: ApiResponse): ApiError {
    const text = body.toString();
    // Proxies, and servers that are starting, respond with plain text.
    const status = attempt(() => JSON.parse(text) as StatusBody | null);
    const causes = status?.details?.causes ?? [];
    return new ApiError(
        code,
        verbatim(oneLine(String(status?.message ?? text.slice(0, 200))).trim()),
        causes.map(({ reason = "", message = "", field = "" }) => ({ reason, message: oneLine(message), field })),
    );
}
