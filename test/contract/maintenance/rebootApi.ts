import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { setTimeout } from "node:timers/promises";
import { Duration } from "../../../model/duration";
import { openApiCaller, type ApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readKubeconfig } from "../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { testCa } from "../../fakes/testCertificates";
import type { ClusterReads } from "../../../maintenance/ports/clusterReads";
import { freshReads } from "../../../maintenance/adapters/kubernetes/client/freshReads";

/** A request that the fake API server has received. */
export interface ReceivedRequest {
    readonly method: string;
    /** The URL path, without the query string. */
    readonly path: string;
    readonly query: URLSearchParams;
    readonly accept: string | undefined;
    readonly contentType: string | undefined;
    readonly body: Record<string, unknown>;
    /** The raw request body. */
    readonly text: string;
}

export interface FakeResponse {
    readonly status?: number;
    /** The response body. A Buffer is sent unchanged. */
    readonly body: object | Buffer;
    /** The delay of the response; none by default. */
    readonly milliseconds?: number;
}

/** An API server that computes each response with a function, and records its requests. */
export interface RebootApi {
    readonly api: ApiCaller;
    readonly reads: ClusterReads;
    readonly requests: readonly ReceivedRequest[];
    close(): Promise<void>;
}

/** A Kubernetes error response. */
export function refusal(code: number, message: string, causes: readonly object[] = []): FakeResponse {
    return { status: code, body: { kind: "Status", status: "Failure", code, message, details: { causes } } };
}

/** A list of objects. */
export function list(...items: readonly object[]): FakeResponse {
    return { body: { kind: "List", apiVersion: "v1", metadata: {}, items } };
}

const ca = testCa();

/**
 * @param deadServersFirst servers that refuse connections, listed before the working one
 * @param timeout the timeout of each request
 */
export async function startRebootApi(
    respond: (request: ReceivedRequest) => FakeResponse,
    deadServersFirst = 0,
    timeout = Duration.seconds(10),
): Promise<RebootApi> {
    const requests: ReceivedRequest[] = [];
    const server = createServer(ca.issue("127.0.0.1", new Date(Date.now() + 3_600_000)), (request, response) => {
        void readRequest(request).then(async (read) => {
            requests.push(read);
            const { status = 200, body, milliseconds } = respond(read);
            if (milliseconds !== undefined) await setTimeout(milliseconds);
            response.writeHead(status, { "content-type": "application/json" });
            response.end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
        });
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const dead = Array.from({ length: deadServersFirst }, () => "https://127.0.0.1:1");
    const access = readKubeconfig({ subject: "test", text: kubeconfigFor(url, ca.pem) });
    const api = openApiCaller(access, [...dead, url], timeout);
    return {
        api,
        reads: freshReads(api),
        requests,
        close: () =>
            new Promise((resolve) => {
                server.close(() => resolve());
                server.closeAllConnections();
            }),
    };
}

async function readRequest(request: IncomingMessage): Promise<ReceivedRequest> {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const { pathname, searchParams } = new URL(request.url ?? "", "https://localhost");
    const text = Buffer.concat(chunks).toString("utf8");
    return {
        method: request.method ?? "",
        path: pathname,
        query: searchParams,
        accept: request.headers.accept,
        contentType: request.headers["content-type"],
        text,
        body: text === "" ? {} : (JSON.parse(text) as Record<string, unknown>),
    };
}

/** A kubeconfig for a test server whose certificate this CA has signed. */
export function kubeconfigFor(server: string, authorityPem: string): string {
    return JSON.stringify({
        apiVersion: "v1",
        kind: "Config",
        "current-context": "test",
        clusters: [
            {
                name: "test",
                cluster: {
                    server,
                    "certificate-authority-data": Buffer.from(authorityPem).toString("base64"),
                },
            },
        ],
        contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
        users: [{ name: "test", user: { token: "t" } }],
    });
}
