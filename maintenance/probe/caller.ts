import * as http from "node:http";
import * as https from "node:https";
import { type Caller, exchange, type Exchange, failoverCaller, type HttpRequest } from "./httpExchange";
import { Http2Connection } from "./http2Connection";
import { NaiveClient } from "./naiveClient";
import type { Moment } from "./stallWatch";
import type { Target } from "./target";
import { webSocketCaller } from "./webSocketClient";

/**
 * Opens the client for a target's protocol. With HTTP/1.1, each keep-alive connection has its own agent. A request
 * whose connection is busy opens another, as in any client's pool, so no request waits for the previous one.
 * @param isTaken whether the run is working on the node with this address
 */
export function openCaller(
    target: Target,
    secure: boolean,
    moment: () => Moment,
    isTaken: (address: string) => boolean = () => false,
): Caller {
    const { protocol, connection, channels, naive, alternatives, isLocal } = target;
    if (alternatives !== undefined)
        return failoverCaller(
            alternatives,
            moment,
            (node, { error }) => (isLocal && error === "timeout") || isTaken(node),
        );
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
            clients[channel] ??= newClient();
            return { ...(await clients[channel].send(request, timeout)), retriedOnFreshConnection: false };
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

/**
 * An HTTP/2 client like a browser's or Go's. It replaces a connection after GOAWAY or a close, resends once what the server has
 * certainly not processed, whatever its method, and falls back to HTTP/1.1 at a server without HTTP/2. It retries nothing else.
 */
export function http2Caller(connection: Target["connection"], moment: () => Moment): Caller {
    const connections = new Map<number, Http2Connection>();
    const sendOnNew = (request: HttpRequest, timeout: number) => {
        const own = new Http2Connection(request, moment);
        const result = own.send(request, timeout);
        own.retire();
        return result;
    };
    const connectionFor = (request: HttpRequest, channel: number): Http2Connection => {
        const known = connections.get(channel);
        if (known?.isUsable) return known;
        known?.retire();
        const opened = new Http2Connection(request, moment);
        connections.set(channel, opened);
        return opened;
    };
    return {
        async call(request, channel, timeout) {
            const first = await (connection === "new"
                ? sendOnNew(request, timeout)
                : connectionFor(request, channel).send(request, timeout));
            const left = () => timeout - (moment().awake - first.start.awake);
            const retriedOnFreshConnection = first.unprocessed === "refused";
            // Retry on a new connection: other requests could use up a shared one, and there is only one retry.
            const second = retriedOnFreshConnection ? await sendOnNew(request, left()) : first;
            const fellBack = second.unprocessed === "no HTTP/2";
            const last = fellBack ? await exchange(request, false, left(), moment) : second;
            return { ...last, start: first.start, retriedOnFreshConnection, fellBack };
        },
        close: () => connections.forEach((each) => each.retire()),
    };
}
