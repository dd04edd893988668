import { once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import { connect, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { urlToHttpOptions } from "node:url";
import type { Duration } from "../../../../model/duration";
import { errorLine } from "../../../base/errors";

/** Opens a TCP connection, or a stream that stands for one. The signal cancels only the attempt, which then rejects at once. */
export type Dial = (host: string, port: number, signal: AbortSignal) => Promise<Duplex>;

/** Connects from this machine. */
export async function dialDirectly(host: string, port: number, signal: AbortSignal): Promise<Socket> {
    const socket = connect({ host, port, noDelay: true });
    await once(socket, "connect", { signal }).catch(destroying(socket));
    return socket;
}

/** Connects through a kubeconfig's `proxy-url`. Errors leave out its password. */
export function proxyDial(proxy: URL): Dial {
    const through = proxy.protocol.startsWith("socks") ? throughSocks : throughConnect;
    return (...target) =>
        through(proxy, ...target).catch((error: unknown) => {
            throw new Error(`proxy ${proxy.host}: ${errorLine(error)}`);
        });
}

async function throughConnect(proxy: URL, ...[host, port, signal]: Parameters<Dial>): Promise<Duplex> {
    const { auth, ...server } = urlToHttpOptions(proxy);
    const path = `${host.includes(":") ? `[${host}]` : host}:${port}`;
    const headers = auth ? { "proxy-authorization": `Basic ${Buffer.from(auth).toString("base64")}` } : {};
    const client = proxy.protocol === "https:" ? https : http;
    const request = client.request({ ...server, method: "CONNECT", path, headers, agent: false });
    // Set afterwards, or it would be the name that the proxy's certificate must have.
    request
        .setHeader("host", path)
        .on("error", () => undefined)
        .end();
    const connected = await once(request, "connect", { signal }).catch(destroying(request));
    const [{ statusCode }, socket] = connected as [http.IncomingMessage, Socket];
    return statusCode === 200 ? socket : destroying(socket)(new Error(`CONNECT ${path} returned ${statusCode}`));
}

async function throughSocks(url: URL, ...[host, port, signal]: Parameters<Dial>): Promise<Duplex> {
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- few kubeconfigs need it
    const { SocksClient } = require("socks") as typeof import("socks");
    const proxy = {
        type: url.protocol.startsWith("socks4") ? 4 : 5,
        host: urlToHttpOptions(url).hostname ?? "",
        port: Number(url.port || 1080),
        userId: decodeURIComponent(url.username),
        password: decodeURIComponent(url.password),
    } as const;
    const socket = await dialDirectly(proxy.host, proxy.port, signal);
    const client = new SocksClient({ proxy, command: "connect", destination: { host, port } });
    client.on("error", () => undefined).connect(socket);
    await once(client, "established", { signal }).catch(destroying(socket));
    return socket;
}

function destroying(attempt: { destroy(): void }): (error: unknown) => never {
    return (error) => {
        attempt.destroy();
        throw error;
    };
}

/**
 * Makes TLS delay its handshake until the request has the socket, as it does for a socket of its own. Node.js fails a
 * request with "socket hang up" if its socket already has unread data, such as a fast server's handshake.
 */
function asConnecting(socket: Duplex): Duplex {
    setImmediate(() => {
        if (!socket.destroyed) Object.assign(socket, { connecting: false }).emit("connect");
    });
    return Object.assign(socket, { connecting: true });
}

/** Makes an HTTPS agent open its connections with `dial`. TLS still ends at the server, and verifies the address in the URL. */
export function useDial(agent: https.Agent, dial: Dial, timeout: Duration): void {
    const { createConnection: startTls } = https.Agent.prototype as unknown as {
        createConnection(options: object): Duplex;
    };
    const createConnection = (options: https.RequestOptions, done: (error: unknown, socket?: Duplex) => void): void => {
        const signal = AbortSignal.timeout(timeout.milliseconds);
        dial(options.host ?? "", Number(options.port), signal)
            .then(asConnecting)
            .then((socket) => startTls.call(agent, { ...options, socket }).once("close", () => socket.destroy()))
            .then(
                (socket) => done(null, socket),
                (error: unknown) => done(signal.aborted ? new Error(`no response within ${timeout}`) : error),
            );
    };
    Object.assign(agent, { createConnection });
}
