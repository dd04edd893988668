import * as http from "node:http";
import * as https from "node:https";
import { failoverCaller } from "./failoverCaller";
import { http2Caller } from "./http2Caller";
import { exchange, type HttpRequest, type Exchange } from "./httpExchange";
import { NaiveClient } from "./naiveClient";
import type { Moment } from "./stallTracker";
import type { Target } from "./target";
import { webSocketCaller } from "./webSocketClient";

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
 * Opens the client for a target's protocol. With HTTP/1.1, each keep-alive connection has its own agent. A request
 * whose connection is busy opens another, as in any client's pool, so no request waits for the previous one.
 */
export function openCaller(target: Target, secure: boolean, moment: () => Moment): Caller {
    const { protocol, connection, channels, naive, alternatives } = target;
    if (alternatives !== undefined) return failoverCaller(alternatives, moment);
    if (protocol === "HTTP/2") return http2Caller(connection, moment);
    if (protocol === "WebSocket") return webSocketCaller(moment);
    const Agent = secure ? https.Agent : http.Agent;
    if (naive) return naiveCaller(() => new NaiveClient(() => keepAliveAgent(Agent), moment));
    const agents = connection === "new" ? [] : Array.from({ length: channels }, () => keepAliveAgent(Agent));
    return {
        async call(request, channel, timeoutMs) {
            const first = await exchange(request, agents[channel] ?? false, timeoutMs, moment);
            if (!isRetryable(request, first)) return { ...first, retriedOnFreshConnection: false };
            const left = timeoutMs - (first.end.awake - first.start.awake);
            const second = await exchange(request, false, left, moment);
            return { ...second, start: first.start, retriedOnFreshConnection: true };
        },
        close: () => agents.forEach((agent) => agent.destroy()),
    };
}

function naiveCaller(newClient: () => NaiveClient): Caller {
    const clients: NaiveClient[] = [];
    return {
        async call(request, channel, timeout) {
            const client = (clients[channel] ??= newClient());
            return { ...(await client.send(request, timeout)), retriedOnFreshConnection: false };
        },
        close: () => clients.forEach((client) => client.close()),
    };
}

function keepAliveAgent(Agent: typeof http.Agent): http.Agent {
    return new Agent({ keepAlive: true, maxFreeSockets: 1 });
}

/**
 * A server may close an idle connection while a request is in flight. Clients retry an idempotent request if a
 * keep-alive connection breaks before the first byte of the response (RFC 9110, 9.2.2; Go's http.Transport does this),
 * so users see no failure.
 */
function isRetryable({ method }: HttpRequest, { reused, answered, error }: Exchange): boolean {
    return method === "GET" && reused && !answered && error === "reset";
}
