import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { testCa } from "./testCertificates";

interface Lease {
    readonly metadata: object;
    readonly spec: { readonly holderIdentity: string; readonly leaseDurationSeconds?: number };
}

/** An API server that stores only the cluster lock's Lease. */
export interface LeaseServer {
    readonly port: number;
    /** An admin kubeconfig for the server. */
    readonly kubeconfig: string;
    /** Every holder of the lock so far, the current one last. */
    readonly holders: readonly string[];
    /** Simulates a live holder: the Lease is renewed between any two requests. */
    keepRenewing(): void;
    close(): Promise<unknown>;
}

/** Returns the failure to inject for a request, or undefined to serve it normally. */
export type Fault = (method: string) => { readonly code: number; readonly message: string } | "hang" | undefined;

/**
 * Starts the server on loopback.
 * @param holder the initial holder of the lock
 */
export async function leaseServer(holder: string, fault: Fault = () => undefined): Promise<LeaseServer> {
    const ca = testCa();
    const holders = [holder];
    let lease: Lease = { metadata: {}, spec: { holderIdentity: holder } };
    let renewals = 0;
    let isRenewed = false;
    const names = "127.0.0.1,DNS:kubernetes";
    const server = createServer(ca.issue(names, new Date(Date.now() + 3600_000)), (request, response) => {
        void text(request).then((body) => {
            const failure = fault(request.method ?? "");
            if (failure === "hang") return;
            if (failure !== undefined) {
                response.writeHead(failure.code, { "content-type": "application/json" });
                response.end(JSON.stringify({ kind: "Status", ...failure }));
                return;
            }
            if (isRenewed) renewals++;
            if (request.method === "PUT") {
                lease = JSON.parse(body) as Lease;
                holders.push(lease.spec.holderIdentity);
            }
            response.writeHead(200, { "content-type": "application/json" });
            const metadata = { ...lease.metadata, resourceVersion: String(holders.length + renewals) };
            response.end(JSON.stringify({ ...lease, metadata }));
        });
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    const cluster = {
        server: `https://127.0.0.1:${port}`,
        "certificate-authority-data": Buffer.from(ca.pem).toString("base64"),
    };
    const kubeconfig = JSON.stringify({
        apiVersion: "v1",
        kind: "Config",
        clusters: [{ name: "test", cluster }],
        users: [{ name: "admin", user: { token: "secret" } }],
        contexts: [{ name: "admin", context: { cluster: "test", user: "admin" } }],
        "current-context": "admin",
    });
    return {
        port,
        kubeconfig,
        holders,
        keepRenewing: () => {
            isRenewed = true;
            lease = { ...lease, spec: { ...lease.spec, leaseDurationSeconds: 60 } };
        },
        close: () => {
            server.closeAllConnections();
            return new Promise((resolve) => server.close(resolve));
        },
    };
}
