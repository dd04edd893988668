import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";

/** A request handler. `count` is the request's number on its connection, starting at 1. */
export type RequestHandler = (exchange: {
    readonly request: IncomingMessage;
    readonly response: ServerResponse;
    readonly socket: Socket;
    readonly count: number;
}) => void;

/** A web server on loopback whose behaviour can be changed while it runs. */
export interface ProbeServer {
    readonly port: number;
    readonly url: string;
    /** The requests received so far. */
    readonly requests: number;
    /** The connections accepted so far. */
    readonly connections: number;
    handler: RequestHandler;
    close(): Promise<void>;
}

export const respondOk: RequestHandler = ({ response }) => void response.end("Hostname: web-1\n");
/** Accepts the request and never responds. */
export const hang: RequestHandler = () => undefined;
/** Closes with RST before any byte of a response. */
export const reset: RequestHandler = ({ socket }) => void socket.resetAndDestroy();
export const badGateway: RequestHandler = ({ response }) => void response.writeHead(502).end("no server\nsecond line");
/** Responds with a redirect. */
export const redirect: RequestHandler = ({ response }) =>
    void response.writeHead(308, { location: "https://shop.test/" }).end("Permanent Redirect\n");
/** Responds after this many milliseconds. */
export const late =
    (milliseconds: number): RequestHandler =>
    (exchange) =>
        void setTimeout(() => respondOk(exchange), milliseconds);
/** Sends a shorter body than its Content-Length. */
export const cut: RequestHandler = ({ response, socket }) => {
    response.writeHead(200, { "content-length": "100" });
    response.write("part", () => socket.destroy());
};
/** Serves the first request of a connection and resets at the second, as when idle connections are closed too early. */
export const resetReusedConnection: RequestHandler = (exchange) =>
    exchange.count === 1 ? respondOk(exchange) : reset(exchange);

/** Starts the server, which responds normally until a test changes that. */
export async function startProbeServer(): Promise<ProbeServer> {
    const counts = new WeakMap<Socket, number>();
    const seen = { requests: 0, connections: 0 };
    const server = createServer((request, response) => {
        const { socket } = request;
        const count = (counts.get(socket) ?? 0) + 1;
        counts.set(socket, count);
        seen.requests += 1;
        started.handler({ request, response, socket, count });
    });
    server.on("connection", () => (seen.connections += 1));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    const started: ProbeServer = {
        port,
        url: `http://127.0.0.1:${port}/`,
        get requests() {
            return seen.requests;
        },
        get connections() {
            return seen.connections;
        },
        handler: respondOk,
        close: () =>
            new Promise((resolve) => {
                server.close(() => resolve());
                server.closeAllConnections();
            }),
    };
    return started;
}
