import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from "node:http2";
import type { TLSSocket } from "node:tls";
import { errorLine } from "../base/errors";
import { awakeTimeout, type Moment } from "./stallWatch";
import { failureClass, type FailureClass } from "./failureClass";
import { type HttpRequest, type Exchange, withChunk } from "./httpExchange";
import { hostHeader, type HttpEndpoint } from "./target";
import { connectTls } from "./tlsConnection";

/** An exchange on one stream. */
export interface StreamExchange extends Exchange {
    /** Why the server has certainly not processed the request (RFC 9113, 8.7); undefined if it may have. */
    readonly unprocessed: "refused" | "no HTTP/2" | undefined;
}

type Outcome = Pick<StreamExchange, "error" | "detail"> & Partial<Pick<StreamExchange, "unprocessed">>;
type Response = { -readonly [Key in "status" | "headers" | "body"]: Exchange[Key] };

/** One HTTP/2 connection, which carries concurrent requests. It retries nothing. */
export class Http2Connection {
    private readonly socket: TLSSocket;
    /** The session, or why there is none. */
    private readonly opened: Promise<ClientHttp2Session | Outcome>;
    private session: ClientHttp2Session | undefined;
    /** From the server's latest GOAWAY. */
    private lastStreamId = Infinity;
    private error: Error | undefined;
    private isRetired = false;
    private requests = 0;
    private inFlight = 0;

    constructor(
        endpoint: HttpEndpoint,
        private readonly moment: () => Moment,
    ) {
        this.socket = connectTls(endpoint);
        this.opened = new Promise((resolve) => {
            this.socket.on("error", (error: Error) => (this.error ??= error));
            this.socket.once("close", () => resolve(this.broken()));
            this.socket.once("secureConnect", () => resolve(this.openSession(endpoint)));
        });
    }

    /** False after GOAWAY, a close, or a request that was refused or timed out. */
    get isUsable(): boolean {
        return !this.isRetired && !this.socket.destroyed && !this.session?.closed && !this.session?.destroyed;
    }

    /** Sends one request and waits for the whole response. Never throws. @param timeout milliseconds, as for `exchange` */
    send(outgoing: HttpRequest, timeout: number): Promise<StreamExchange> {
        const [start, reused] = [this.moment(), this.requests++ > 0];
        const response: Response = { status: null, headers: {}, body: "" };
        let stream: ClientHttp2Stream | undefined;
        let isSettled = false;
        this.inFlight += 1;
        return new Promise((resolve) => {
            const settle = ({ error, detail, unprocessed }: Outcome): void => {
                if (isSettled) return;
                isSettled = true;
                cancelTimeout();
                const answered = response.status !== null;
                resolve({ ...response, start, end: this.moment(), error, detail, reused, answered, unprocessed });
                // The server may have responded before it has read the whole request.
                if (error !== null || !stream?.writableFinished) stream?.close(constants.NGHTTP2_CANCEL);
                this.inFlight -= 1;
                if (this.isRetired || error === "timeout" || unprocessed !== undefined) this.retire();
            };
            const cancelTimeout = awakeTimeout(start, timeout, this.moment, (elapsed) =>
                settle({ error: "timeout", detail: `no complete response within ${elapsed} ms` }),
            );
            void this.opened
                .then((opened) => {
                    if ("detail" in opened) settle(opened);
                    else if (!isSettled) stream = this.request(opened, outgoing, response, settle);
                })
                .catch((error: unknown) => settle({ error: failureClass(error), detail: errorLine(error) }));
        });
    }

    /** Takes no more requests, and closes when those in flight have ended. */
    retire(): void {
        this.isRetired = true;
        if (this.inFlight > 0) return;
        this.session?.destroy();
        // The session only half-closes its socket, and a server that is gone never closes the other half.
        setImmediate(() => this.socket.destroy());
    }

    private openSession(endpoint: HttpEndpoint): ClientHttp2Session | Outcome {
        if (this.socket.alpnProtocol !== "h2")
            return { error: "protocol", detail: "the server does not offer HTTP/2", unprocessed: "no HTTP/2" };
        const options = { createConnection: () => this.socket, settings: { enablePush: false } };
        this.session = connect(`https://${hostHeader(endpoint)}`, options)
            .on("error", (error: Error) => (this.error ??= error))
            .on("goaway", (_code: number, lastStreamId: number) => {
                this.lastStreamId = lastStreamId;
                this.retire();
            });
        return this.session;
    }

    private request(
        session: ClientHttp2Session,
        outgoing: HttpRequest,
        response: Response,
        settle: (outcome: Outcome) => void,
    ) {
        const stream = session.request(requestHeaders(outgoing), { endStream: outgoing.body === undefined });
        let received = 0;
        stream.on("response", (headers) => Object.assign(response, { status: headers[":status"], headers }));
        stream.on("data", (chunk: Buffer) => {
            received += chunk.length;
            response.body = withChunk(response.body, chunk);
        });
        // Node.js also ends a stream that was reset, or whose connection was cut.
        stream.on("end", () => {
            const isComplete = response.status !== null && received >= expectedLength(response);
            if (isComplete && !stream.destroyed && !stream.rstCode) settle({ error: null, detail: "" });
            else settle(this.failure(stream, response));
        });
        stream.on("error", () => undefined);
        stream.on("close", () => settle(this.failure(stream, response)));
        if (outgoing.body !== undefined) stream.end(outgoing.body);
        return stream;
    }

    private failure({ id = 0, rstCode }: ClientHttp2Stream, { status }: Response): Outcome {
        if (status !== null) return { error: "cut", detail: "the response was truncated" };
        if (id > this.lastStreamId || (rstCode === constants.NGHTTP2_REFUSED_STREAM && this.error === undefined))
            return { error: "reset", detail: "the server refused the stream", unprocessed: "refused" };
        if (this.error !== undefined || this.socket.destroyed || this.session?.destroyed) return this.broken();
        return { error: "reset", detail: `the server reset the stream with error code ${rstCode}` };
    }

    private broken(): Outcome {
        const error: FailureClass = this.error === undefined ? "reset" : failureClass(this.error);
        return { error, detail: errorLine(this.error ?? "the connection closed before the response") };
    }
}

function requestHeaders(outgoing: HttpRequest): Record<string, string> {
    const { host = hostHeader(outgoing), ...headers } = outgoing.headers;
    const length =
        outgoing.method === "GET" ? {} : { "content-length": String(Buffer.byteLength(outgoing.body ?? "")) };
    return { ":method": outgoing.method, ":authority": host, ":path": outgoing.path, ...headers, ...length };
}

function expectedLength({ status, headers }: Response): number {
    return status === 204 || status === 304 ? 0 : Number(headers["content-length"] ?? 0);
}
