import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import type { TestAuthority } from "./testCertificates";

/** Responses by path. A request for any other path hangs, like a stuck server. */
export type Answers = Readonly<Record<string, { readonly status?: number; readonly body: string | object }>>;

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
    authority: TestAuthority,
    answers: Answers,
    notAfter = new Date(Date.now() + 3600_000),
): Promise<TestApiServer> {
    const authorizations: (string | undefined)[] = [];
    const requests: string[] = [];
    const server: Server = createServer(authority.issue("127.0.0.1", notAfter), (request, response) => {
        authorizations.push(request.headers.authorization);
        requests.push(request.url ?? "");
        const answer = answers[pathOf(request.url ?? "")];
        if (answer === undefined) return;
        const isText = typeof answer.body === "string";
        response.writeHead(answer.status ?? 200, { "content-type": isText ? "text/plain" : "application/json" });
        response.end(isText ? answer.body : JSON.stringify(answer.body));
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
