import type { Caller } from "./caller";
import { Http2Connection } from "./http2Connection";
import { type HttpRequest, exchange } from "./httpExchange";
import type { Moment } from "./stallTracker";
import type { Target } from "./target";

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
