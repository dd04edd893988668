import * as http from "node:http";
import * as https from "node:https";
import { http2Caller } from "./http2Caller";
import { exchange, type HttpRequest, type Exchange } from "./httpExchange";
import { NaiveClient } from "./naiveClient";
import type { Moment } from "./stallTracker";
import type { Target } from "./target";
import { webSocketCaller } from "./webSocketClient";

/** An exchange, and whether it took a second connection. */
export interface Call extends Exchange {
    readonly retriedOnFreshConnection: boolean;
    /** It was meant for HTTP/2, but met a server that offers only HTTP/1.1. */
    readonly fellBack?: boolean;
}

/** Sends the requests of one target over its connections. */
export interface Caller {
    /** @param channel which kept connection @param patience milliseconds, as for `exchange` */
    call(ask: HttpRequest, channel: number, patience: number): Promise<Call>;
    /** Closes kept connections. */
    close(): void;
}

/**
 * New connections are closed after one answer. With HTTP/1.1, kept ones are held by one agent each: a request whose connection is busy
 * gets another, as in any client's pool, so that no request waits for the one before.
 */
export function openCaller(target: Target, secure: boolean, moment: () => Moment): Caller {
    const { protocol, connection, channels, naive } = target;
    if (protocol === "HTTP/2") return http2Caller(connection, moment);
    if (protocol === "WebSocket") return webSocketCaller(moment);
    const Agent = secure ? https.Agent : http.Agent;
    if (naive) return naiveCaller(() => new NaiveClient(() => keepOne(Agent), moment));
    const kept = connection === "new" ? [] : Array.from({ length: channels }, () => keepOne(Agent));
    return {
        async call(ask, channel, patience) {
            const first = await exchange(ask, kept[channel] ?? false, patience, moment);
            if (!worthRetrying(ask, first)) return { ...first, retriedOnFreshConnection: false };
            const left = patience - (first.end.awake - first.start.awake);
            const second = await exchange(ask, false, left, moment);
            return { ...second, start: first.start, retriedOnFreshConnection: true };
        },
        close: () => kept.forEach((agent) => agent.destroy()),
    };
}

function naiveCaller(newClient: () => NaiveClient): Caller {
    const clients: NaiveClient[] = [];
    return {
        async call(ask, channel, timeout) {
            const client = (clients[channel] ??= newClient());
            return { ...(await client.send(ask, timeout)), retriedOnFreshConnection: false };
        },
        close: () => clients.forEach((client) => client.close()),
    };
}

function keepOne(Agent: typeof http.Agent): http.Agent {
    return new Agent({ keepAlive: true, maxFreeSockets: 1 });
}

/**
 * A server may close an idle connection while a request is on its way. Clients send an idempotent request again when a
 * kept connection breaks before any byte of the answer (RFC 9110, 9.2.2; Go's http.Transport does likewise): no user
 * feels it.
 */
function worthRetrying({ method }: HttpRequest, { reused, answered, error }: Exchange): boolean {
    return method === "GET" && reused && !answered && error === "reset";
}
