import type { Caller } from "./caller";
import { exchange } from "./httpExchange";
import type { Moment } from "./stallTracker";

/**
 * A client for a port that several nodes serve, any of which may be down for maintenance. Like a load balancer, it
 * stays with a node while that responds, and otherwise repeats the request at the other nodes. Only for GETs.
 */
export function failoverCaller(addresses: readonly string[], moment: () => Moment): Caller {
    let current: string | undefined;
    return {
        async call(request, _channel, timeoutMs) {
            const host = current ?? request.host;
            const first = await exchange({ ...request, host }, false, timeoutMs, moment);
            if (first.error === null) return { ...first, retriedOnFreshConnection: false };
            const retry = async (other: string) => {
                const result = await exchange({ ...request, host: other }, false, timeoutMs, moment);
                if (result.error !== null) throw new Error(result.detail);
                return { other, result };
            };
            const others = addresses.filter((address) => address !== host);
            const found = await Promise.any(others.map(retry)).catch(() => undefined);
            current = found?.other ?? current;
            return { ...(found?.result ?? first), retriedOnFreshConnection: others.length > 0 };
        },
        close: () => undefined,
    };
}
