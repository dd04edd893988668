import type { Caller } from "./caller";
import { Http2Connection } from "./http2Connection";
import { type Ask, exchange } from "./httpExchange";
import type { Moment } from "./standstill";
import type { Target } from "./target";

/**
 * An HTTP/2 client like a browser's or Go's. It replaces a connection after GOAWAY or a close, resends once what the server has
 * certainly not processed, whatever its method, and falls back to HTTP/1.1 at a server without HTTP/2. It retries nothing else.
 */
export function http2Caller(connection: Target["connection"], moment: () => Moment): Caller {
    const kept = new Map<number, Http2Connection>();
    const send = (ask: Ask, channel: number, timeout: number) => {
        const known = kept.get(channel);
        const used = known?.isUsable ? known : new Http2Connection(ask, moment);
        const result = used.send(ask, timeout);
        if (used !== known) known?.retire();
        if (connection === "new") used.retire();
        else kept.set(channel, used);
        return result;
    };
    return {
        async call(ask, channel, timeout) {
            const first = await send(ask, channel, timeout);
            const left = () => timeout - (moment().awake - first.start.awake);
            const retriedOnFreshConnection = first.unprocessed === "refused";
            const second = retriedOnFreshConnection ? await send(ask, channel, left()) : first;
            const fellBack = second.unprocessed === "no HTTP/2";
            const last = fellBack ? await exchange(ask, false, left(), moment) : second;
            return { ...last, start: first.start, retriedOnFreshConnection, fellBack };
        },
        close: () => kept.forEach((each) => each.retire()),
    };
}
