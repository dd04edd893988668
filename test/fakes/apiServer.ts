import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import type { TestCa } from "./testCertificates";

/** Responses by path. A request for any other path hangs, like a stuck server. */
export type Responses = Readonly<Record<string, { readonly status?: number; readonly body: string | object }>>;

/** A fake Kubernetes API server with TLS, on loopback. */
export interface TestApiServer {
    readonly port: number;
    readonly url: string;
    /** The Authorization headers received, in order. */
    readonly authorizations: readonly (string | undefined)[];
    /** The requested paths, with their query strings, in order. */
    readonly requests: readonly string[];
    close(): Promise<void>;
}

/** A URL's path, without the query string or a trailing slash. */
function pathOf(url: string): string {
    return new URL(url, "https://localhost").pathname.replace(/(.)\/$/, "$1");
}

/** Starts the server with a certificate for 127.0.0.1 from this CA. */
export async function startApiServer(
    ca: TestCa,
    responses: Responses,
    notAfter = new Date(Date.now() + 3600_000),
): Promise<TestApiServer> {
    const authorizations: (string | undefined)[] = [];
    const requests: string[] = [];
    const server: Server = createServer(ca.issue("127.0.0.1", notAfter), (request, response) => {
        authorizations.push(request.headers.authorization);
        requests.push(request.url ?? "");
        const reply = responses[pathOf(request.url ?? "")];
        if (reply === undefined) return;
        const isText = typeof reply.body === "string";
        response.writeHead(reply.status ?? 200, { "content-type": isText ? "text/plain" : "application/json" });
        response.end(isText ? reply.body : JSON.stringify(reply.body));
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    return {
        port,
        url: `https://127.0.0.1:${port}`,
        authorizations,
        requests,
        close: () =>
            new Promise((resolve) => {
                server.close(() => resolve());
                server.closeAllConnections();
            }),
    };
}

/** The text of a kubeconfig. */
export function kubeconfigOf(server: string, ca: string, cluster = {}, user: object = { token: "t" }): string {
    return JSON.stringify({
        clusters: [{ name: "c", cluster: { server, "certificate-authority-data": btoa(ca), ...cluster } }],
        users: [{ name: "u", user }],
        contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
        "current-context": "x",
    });
}
