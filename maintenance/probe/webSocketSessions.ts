import { setMaxListeners } from "node:events";
import type { Dispatch } from "./measurement";
import { wait } from "./openLoop";
import { preciseNow } from "./preciseClock";
import type { SessionCounts } from "./reportShape";
import type { Recorder } from "./runLanes";
import type { HttpTarget } from "./target";
import { toSample } from "./toSample";
import { openWebSocket } from "./webSocketClient";

/** The WebSocket sessions of one target. */
export interface HeldSessions {
    readonly name: string;
    /** Waits for the handshakes in flight, and closes all sessions. May be called again. */
    finish(): Promise<Dispatch>;
}

/** Between two attempts of one session, so that a server that closes at once is not flooded. */
const MIN_INTERVAL_MS = 1000;

/**
 * Holds a session on each of the target's channels, and reconnects when it ends. An end is only counted, because no session
 * outlives its pod. The first attempt of each reconnect is a sample, and so is the attempt that ends an outage.
 * @param timeout milliseconds
 */
export function holdSessions(target: HttpTarget, timeout: number, { add, moment }: Recorder): HeldSessions {
    const stop = new AbortController();
    const { signal } = stop;
    setMaxListeners(2 * target.channels, signal);
    const sessions: SessionCounts = { held: target.channels, closed: 0, reset: 0, silent: 0 };
    let planned = 0;
    const hold = async (channel: number): Promise<void> => {
        let closeSession: (() => void) | undefined;
        signal.addEventListener("abort", () => closeSession?.());
        for (let isDown = false; !signal.aborted;) {
            const request = { channel, planned: preciseNow(), timeoutMs: timeout };
            const { call, session } = await openWebSocket(target.endpoint, timeout, moment);
            const sample = toSample(target, request, call);
            if (sample.ok || !isDown) {
                planned += 1;
                add(sample);
            }
            isDown = !sample.ok && (isDown || sample.judged);
            closeSession = session?.close;
            if (signal.aborted) closeSession?.();
            const end = await session?.ended;
            if (end !== undefined && !signal.aborted) sessions[end] += 1;
            await wait(request.planned + MIN_INTERVAL_MS - preciseNow(), signal);
        }
    };
    const held = Array.from({ length: target.channels }, (_, channel) => hold(channel));
    return {
        name: target.name,
        async finish() {
            stop.abort();
            await Promise.all(held);
            return { planned, crowded: 0, missed: 0, sessions };
        },
    };
}
