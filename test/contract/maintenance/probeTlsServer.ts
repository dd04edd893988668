import { once } from "node:events";
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from "node:http2";
import { createServer } from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { WebSocketServer } from "ws";

export const TOMORROW = new Date(Date.now() + 86_400_000);

/** An HTTPS and WebSocket server on loopback. Tests replace `handle` and `accepts` while it runs. */
export async function startTlsServer(certificate: { cert: string; key: string }, { http2 = true } = {}) {
    const server = http2 ? createSecureServer({ ...certificate, allowHTTP1: true }) : createServer(certificate);
    const webSockets = new WebSocketServer({ server, verifyClient: (_, done) => done(started.accepts(), 503) });
    const sockets = new Set<Socket>();
    server.on("connection", (socket: Socket) => sockets.add(socket.on("close", () => sockets.delete(socket))));
    server.on("request", (request, response) => started.handle(request, response));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    const started = {
        server,
        webSockets,
        /** The open TCP connections. */
        sockets,
        port,
        url: `https://127.0.0.1:${port}/`,
        handle: (request: Http2ServerRequest, response: Http2ServerResponse): unknown =>
            request.resume().on("end", () => response.end("ok")),
        accepts: () => true,
        async close() {
            sockets.forEach((socket) => socket.destroy());
            await new Promise((resolve) => server.close(resolve));
        },
    };
    return started;
}

export type TlsServer = Awaited<ReturnType<typeof startTlsServer>>;
