import * as http from "node:http";
import * as https from "node:https";
import type { Socket } from "node:net";
import { errorLine } from "../base/errors";
import { failureClass, type FailureClass } from "./failureClass";
import type { Method } from "./ingressRequests";
import { awakeTimeout, type Moment, unwatched } from "./stallWatch";
import type { HttpEndpoint } from "./target";
import { tlsOptions } from "./tlsConnection";

export interface HttpRequest extends HttpEndpoint {
    readonly method: Method;
}

/** The result of one HTTP request. */
export interface Exchange {
    readonly start: Moment;
    readonly end: Moment;
    readonly status: number | null;
    /** Null if the response was complete, whatever its status. */
    readonly error: FailureClass | null;
    readonly detail: string;
    /** Whether the connection had carried an earlier request. */
    readonly reused: boolean;
    /** Whether any byte of a response arrived. */
    readonly answered: boolean;
    readonly headers: http.IncomingHttpHeaders;
    /** The first 64 KiB, which is enough for an API object. */
    readonly body: string;
}

const BODY_LIMIT = 65_536;

/** Appends a chunk to a body, unless the body has reached the limit. */
export function withChunk(body: string, chunk: Buffer): string {
    return body.length < BODY_LIMIT ? body + chunk.toString("latin1", 0, BODY_LIMIT) : body;
}

/**
 * Sends one request and waits for the complete response. Never throws, because failures are what is measured.
 * @param agent false to use a new connection
 * @param timeoutMs not counting stalls of this process, which are not the server's delay
 * @param moment the clock that tracks those stalls
 */
export function exchange(
    outgoing: HttpRequest,
    agent: http.Agent | false,
    timeoutMs: number,
    moment: () => Moment = unwatched,
): Promise<Exchange> {
    return new Promise((resolve) => {
        const start = moment();
        const seen = { status: null as number | null, headers: {}, body: "", bytesBefore: 0 };
        const request = send(outgoing, agent);
        let socket: Socket | undefined;
        const settle = (error: FailureClass | null, detail: string) => {
            cancelTimeout();
            const { status, headers, body } = seen;
            const answered = status !== null || (socket?.bytesRead ?? 0) > seen.bytesBefore;
            const reused = request.reusedSocket;
            resolve({ start, end: moment(), status, error, detail, reused, answered, headers, body });
        };
        const cancelTimeout = awakeTimeout(start, timeoutMs, moment, (elapsed) => {
            settle("timeout", `no complete response within ${elapsed} ms`);
            request.destroy();
        });
        request.on("socket", (given) => {
            socket = given;
            seen.bytesBefore = given.bytesRead;
        });
        request.on("error", (error) => settle(failureClass(error), errorLine(error)));
        request.on("response", (response) => {
            seen.status = response.statusCode ?? null;
            seen.headers = response.headers;
            response.on("data", (chunk: Buffer) => (seen.body = withChunk(seen.body, chunk)));
            response.on("error", () => settle("cut", "the response was truncated"));
            response.on("end", () => settle(null, ""));
        });
        request.end(outgoing.body);
    });
}

function send(outgoing: HttpRequest, agent: http.Agent | false): http.ClientRequest {
    const { secure, host, port, path, method, headers, lookup } = outgoing;
    const length = outgoing.body === undefined ? {} : { "content-length": String(Buffer.byteLength(outgoing.body)) };
    const found = lookup !== undefined && { lookup };
    const common = { host, port, path, method, headers: { ...headers, ...length }, agent, ...found };
    return secure ? https.request({ ...tlsOptions(outgoing), ...common }) : http.request(common);
}

/** An exchange, and whether it was retried on a new connection. */
export interface Call extends Exchange {
    readonly retriedOnFreshConnection: boolean;
    /** HTTP/2 was intended, but the server offers only HTTP/1.1. */
    readonly fellBack?: boolean;
}

/** Sends the requests of one target over its connections. */
export interface Caller {
    /**
     * @param channel the index of the keep-alive connection
     * @param timeoutMs not counting stalls of this process
     */
    call(request: HttpRequest, channel: number, timeoutMs: number): Promise<Call>;
    /** Closes the keep-alive connections. */
    close(): void;
}

/**
 * A client for a port that several nodes serve. It stays with a node while that responds, and otherwise repeats the
 * request at the other nodes. Only for GETs.
 * @param isExcused whether a load balancer would have left this node; if not, its failure is the result
 */
export function failoverCaller(
    addresses: readonly string[],
    moment: () => Moment,
    isExcused: (address: string, failure: Exchange) => boolean = () => true,
): Caller {
    /** Undefined until a node has responded. */
    let current: string | undefined;
    return {
        async call(request, _channel, timeoutMs) {
            const [host, isSearching] = [current ?? request.host, current === undefined];
            const first = await exchange({ ...request, host }, false, timeoutMs, moment);
            if (first.error === null) {
                current ??= host;
                return { ...first, retriedOnFreshConnection: false };
            }
            const retry = async (other: string) => {
                const result = await exchange({ ...request, host: other }, false, timeoutMs, moment);
                if (result.error !== null) throw new Error(result.detail);
                return { other, result };
            };
            const counts = !isSearching && !isExcused(host, first);
            const found = await Promise.any(addresses.filter((each) => each !== host).map(retry)).catch(
                () => undefined,
            );
            current = found?.other ?? current;
            const result = counts ? undefined : found?.result;
            return { ...(result ?? first), retriedOnFreshConnection: result !== undefined };
        },
        close: () => undefined,
    };
}
