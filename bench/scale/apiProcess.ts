import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { constants, gzipSync } from "node:zlib";
import { testCa } from "../../test/fakes/testCertificates";
import { recordedApi } from "./recordedApi";
import { oneNamespace } from "./recordedCluster";

/**
 * Like an API server, it compresses larger responses at this level (`defaultGzipThresholdBytes`,
 * `defaultGzipContentEncodingLevel`).
 */
const GZIP_FROM_BYTES = 128 * 1024;
const GZIP = { level: constants.Z_BEST_SPEED };

/** The server's traffic since the previous query for it. */
export interface Traffic {
    readonly requests: number;
    /** Before compression. */
    readonly bytes: number;
}

/** The messages from this process to its parent. */
export type ChildMessage = { readonly kubeconfig: string } | Traffic;

/** Serves the recorded cluster on loopback until the parent process exits. */
function serve(): void {
    const authority = testCa();
    const identity = authority.issue("127.0.0.1", new Date(Date.now() + 24 * 3_600_000));
    const [deployments] = process.argv.slice(2);
    const answer = recordedApi(deployments === undefined ? undefined : oneNamespace(Number(deployments)));
    const packed = new Map<string, Buffer>();
    let traffic: Traffic = { requests: 0, bytes: 0 };
    const server = createServer({ ...identity, ca: authority.pem, requestCert: true }, (request, response) => {
        const { method = "", url = "", headers } = request;
        const { status, body } = answer({ method, url, accept: headers.accept ?? "" });
        traffic = { requests: traffic.requests + 1, bytes: traffic.bytes + body.length };
        request.resume();
        const type = "application/json";
        if (body.length < GZIP_FROM_BYTES || !/gzip/.test(String(headers["accept-encoding"]))) {
            response.writeHead(status, { "content-type": type, "content-length": Buffer.byteLength(body) });
            return response.end(body);
        }
        const key = `${headers.accept} ${url}`;
        const bytes = packed.get(key) ?? gzipSync(body, GZIP);
        packed.set(key, bytes);
        response.writeHead(status, { "content-type": type, "content-encoding": "gzip" });
        return response.end(bytes);
    });
    process.on("message", () => {
        process.send?.(traffic satisfies ChildMessage);
        traffic = { requests: 0, bytes: 0 };
    });
    process.on("disconnect", () => process.exit());
    server.listen(0, "127.0.0.1", () => {
        const { port } = server.address() as AddressInfo;
        process.send?.({ kubeconfig: kubeconfig(port, authority.pem, identity) } satisfies ChildMessage);
    });
}

function kubeconfig(
    port: number,
    authority: string,
    identity: { readonly cert: string; readonly key: string },
): string {
    const encode = (text: string) => Buffer.from(text).toString("base64");
    const cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority-data": encode(authority) };
    const user = { "client-certificate-data": encode(identity.cert), "client-key-data": encode(identity.key) };
    return JSON.stringify({
        apiVersion: "v1",
        kind: "Config",
        "current-context": "recorded",
        clusters: [{ name: "recorded", cluster }],
        contexts: [{ name: "recorded", context: { cluster: "recorded", user: "admin" } }],
        users: [{ name: "admin", user }],
    });
}

serve();
