import type { IncomingMessage } from "node:http";
import { errorLine } from "../base/errors";
import { awakeTimeout, type Moment } from "./stallWatch";
import type { Call, Caller } from "./httpExchange";
import { failureClass } from "./failureClass";
import { hostHeader, type HttpEndpoint } from "./target";
import { tlsOptions } from "./tlsConnection";

/** What is used of the package `ws`, which has no types. */
interface WebSocket {
    on(event: "open" | "pong" | "message", listener: () => void): this;
    on(event: "close", listener: (code: number) => void): this;
    on(event: "error", listener: (error: Error) => void): this;
    on(event: "unexpected-response", listener: (request: unknown, response: IncomingMessage) => void): this;
    ping(): void;
    close(code: number): void;
    terminate(): void;
}

/** How a session ended: with a close frame, without one, or by not answering a ping. */
export type SessionEnd = "closed" | "reset" | "silent";

/** An opening handshake, and its session if it succeeded. */
export interface Opening {
    readonly call: Call;
    readonly session?: { readonly ended: Promise<SessionEnd>; readonly close: () => void };
}

const PING_EVERY_MS = 2000;
/** The status of a connection that ended without a close frame (RFC 6455, 7.1.5). */
const ABNORMAL_CLOSURE = 1006;

/** Makes one attempt. Never throws. @param timeout milliseconds, as for `exchange`, for the handshake and for each ping */
export function openWebSocket(endpoint: HttpEndpoint, timeout: number, moment: () => Moment): Promise<Opening> {
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- only a ws or wss URL needs it
    const { WebSocket } = require("ws") as { WebSocket: new (url: string, options: object) => WebSocket };
    const { secure, path, headers, lookup } = endpoint;
    const options = { headers, lookup, perMessageDeflate: false, ...(secure && tlsOptions(endpoint)) };
    return new Promise((resolve) => {
        const start = moment();
        const url = `${secure ? "wss" : "ws"}://${hostHeader(endpoint)}${path}`;
        const socket = new WebSocket(url, options);
        const callOf = (outcome: Partial<Call>): Call => {
            cancelTimeout();
            const nothing = { status: null, error: null, detail: "", headers: {}, body: "", reused: false };
            const answered = outcome.status !== undefined;
            return { ...nothing, start, end: moment(), answered, retriedOnFreshConnection: false, ...outcome };
        };
        const fail = (outcome: Partial<Call>): void => {
            resolve({ call: callOf(outcome) });
            socket.terminate();
        };
        const cancelTimeout = awakeTimeout(start, timeout, moment, (elapsed) =>
            fail({ error: "timeout", detail: `no handshake within ${elapsed} ms` }),
        );
        socket.on("error", (error) => fail({ error: failureClass(error), detail: errorLine(error) }));
        socket.on("unexpected-response", (_, { statusCode = null, headers }) => fail({ status: statusCode, headers }));
        socket.on("open", () => {
            const session = { ended: watchSession(socket, timeout, moment), close: () => closeNow(socket) };
            resolve({ call: callOf({ status: 101 }), session });
        });
    });
}

/** Opens a session for each call, and closes it at once. */
export function webSocketCaller(moment: () => Moment): Caller {
    return {
        async call(request, _channel, timeout) {
            const { call, session } = await openWebSocket(request, timeout, moment);
            session?.close();
            return call;
        },
        close: () => undefined,
    };
}

/** Sends a close frame, but does not wait for a server that may be gone. */
function closeNow(socket: WebSocket): void {
    socket.close(1000);
    setImmediate(() => socket.terminate());
}

function watchSession(socket: WebSocket, timeout: number, moment: () => Moment): Promise<SessionEnd> {
    let isSilent = false;
    let cancelTimeout: (() => void) | undefined;
    const pings = setInterval(() => {
        socket.ping();
        cancelTimeout ??= awakeTimeout(moment(), timeout, moment, () => {
            isSilent = true;
            socket.terminate();
        });
    }, PING_EVERY_MS);
    const onActivity = (): void => {
        cancelTimeout?.();
        cancelTimeout = undefined;
    };
    socket.on("pong", onActivity).on("message", onActivity);
    return new Promise((resolve) =>
        socket.on("close", (code) => {
            clearInterval(pings);
            cancelTimeout?.();
            resolve(code !== ABNORMAL_CLOSURE ? "closed" : isSilent ? "silent" : "reset");
        }),
    );
}
