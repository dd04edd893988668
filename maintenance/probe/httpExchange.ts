import * as http from "node:http";
import * as https from "node:https";
import type { Socket } from "node:net";
import { errorLine } from "../base/errorLine";
import { awakeTimeout } from "./awakeTimeout";
import { failureClass, type FailureClass } from "./failureClass";
import type { Method } from "./ingressRequests";
import { unwatched } from "./stallWatch";
import type { Moment } from "./stallTracker";
import type { HttpEndpoint } from "./target";
import { tlsOptions } from "./tlsConnection";

/** A request as it goes out. */
export interface HttpRequest extends HttpEndpoint {
    readonly method: Method;
}

/** What came back. */
export interface Exchange {
    readonly start: Moment;
    readonly end: Moment;
    readonly status: number | null;
    /** Null when an answer came completely, whatever its status. */
    readonly error: FailureClass | null;
    readonly detail: string;
    /** Whether it went over a connection that had carried a request before. */
    readonly reused: boolean;
    /** Whether any byte of an answer came. */
    readonly answered: boolean;
    readonly headers: http.IncomingHttpHeaders;
    /** The first 64 KiB: an object of the API is whole in it. */
    readonly body: string;
}

const BODY_LIMIT = 65_536;

/** The start of a body, with its next chunk unless it is long enough. */
export function withChunk(body: string, chunk: Buffer): string {
    return body.length < BODY_LIMIT ? body + chunk.toString("latin1", 0, BODY_LIMIT) : body;
}

/**
 * Sends one request and waits for the whole answer. Never throws: failures are what is measured.
 * @param agent false for a connection of its own
 * @param patience milliseconds in which this process was awake: what it could not read is not the other side's delay
 * @param moment the watch over this process
 */
export function exchange(
    ask: HttpRequest,
    agent: http.Agent | false,
    patience: number,
    moment: () => Moment = unwatched,
): Promise<Exchange> {
    return new Promise((resolve) => {
        const start = moment();
        const seen = { status: null as number | null, headers: {}, body: "", bytesBefore: 0 };
        const request = send(ask, agent);
        let socket: Socket | undefined;
        const settle = (error: FailureClass | null, detail: string) => {
            cancelTimeout();
            const { status, headers, body } = seen;
            const answered = status !== null || (socket?.bytesRead ?? 0) > seen.bytesBefore;
            const reused = request.reusedSocket;
            resolve({ start, end: moment(), status, error, detail, reused, answered, headers, body });
        };
        const cancelTimeout = awakeTimeout(start, patience, moment, (elapsed) => {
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
        request.end(ask.body);
    });
}

function send(ask: HttpRequest, agent: http.Agent | false): http.ClientRequest {
    const { secure, host, port, path, method, headers, lookup } = ask;
    const length = ask.body === undefined ? {} : { "content-length": String(Buffer.byteLength(ask.body)) };
    const found = lookup !== undefined && { lookup };
    const common = { host, port, path, method, headers: { ...headers, ...length }, agent, ...found };
    return secure ? https.request({ ...tlsOptions(ask), ...common }) : http.request(common);
}
