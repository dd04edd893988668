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
    const kept = new Map<number, Http2Connection>();
    const sendOnNew = (ask: HttpRequest, timeout: number) => {
        const own = new Http2Connection(ask, moment);
        const result = own.send(ask, timeout);
        own.retire();
        return result;
    };
    const keptFor = (ask: HttpRequest, channel: number): Http2Connection => {
        const known = kept.get(channel);
        if (known?.isUsable) return known;
        known?.retire();
        const opened = new Http2Connection(ask, moment);
        kept.set(channel, opened);
        return opened;
    };
    return {
        async call(ask, channel, timeout) {
            const first = await (connection === "new"
                ? sendOnNew(ask, timeout)
                : keptFor(ask, channel).send(ask, timeout));
            const left = () => timeout - (moment().awake - first.start.awake);
            const retriedOnFreshConnection = first.unprocessed === "refused";
            // Other requests could use up a shared connection, and there is only one more attempt.
            const second = retriedOnFreshConnection ? await sendOnNew(ask, left()) : first;
            const fellBack = second.unprocessed === "no HTTP/2";
            const last = fellBack ? await exchange(ask, false, left(), moment) : second;
            return { ...last, start: first.start, retriedOnFreshConnection, fellBack };
        },
        close: () => kept.forEach((each) => each.retire()),
    };
}
