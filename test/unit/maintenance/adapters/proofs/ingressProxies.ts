import { execFile } from "node:child_process";
import { createServer as createHttpServer, type RequestListener, type Server } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { TLSSocket } from "node:tls";
import type { V1Ingress } from "@kubernetes/client-node";
import type { IngressRoute } from "../../../../../maintenance/ports/hosts";
import { ApiError } from "../../../../../maintenance/ports/apiErrors";
import type { ApiCaller } from "../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { whyIngressInconclusive, ingressCheck } from "../../../../../maintenance/adapters/proofs/ingressCheck";
import type { Remote } from "../../../../../maintenance/adapters/ssh/remote";
import type { ClusterInventory } from "../../../../../model/inventory";
import { sampleInventory } from "../../../../fakes/sampleCluster";

/** In place of a status: the connection is closed without a response. */
export const NO_RESPONSE = 0;

/** An ingress controller's status code for a host and path. */
export type Routes = (host: string, path: string) => number;

/** Two ingress hosts and a load balancer that probes them. cp1 has been up for a long time, and cp2 has just booted. */
export class Proxies {
    readonly requests: string[] = [];
    private readonly servers: Server[] = [];

    /** @param tls whether they terminate TLS, and route by SNI */
    constructor(
        private readonly routes: { cp1: Routes; cp2: Routes },
        private readonly tls?: { readonly cert: string; readonly key: string },
    ) {}

    async verify(ingresses: readonly V1Ingress[], route?: IngressRoute) {
        const options = { inventory: await this.inventory(), route, api: apiWith(ingresses) };
        return ingressCheck(LOCAL_SHELL, options, "cp2");
    }

    async whyInconclusive(
        ingresses: readonly V1Ingress[],
        route?: IngressRoute,
        hosts: readonly ("cp1" | "cp2")[] = BOTH,
    ) {
        const options = { inventory: await this.inventory(hosts), route, api: apiWith(ingresses) };
        return whyIngressInconclusive(LOCAL_SHELL, options);
    }

    async inventory(hosts: readonly ("cp1" | "cp2")[] = BOTH): Promise<ClusterInventory> {
        const servers = await Promise.all(
            hosts.map(async (name) => ({ name, address: "127.0.0.1", port: await this.start(name) })),
        );
        const ingress = { name: "ingress", purpose: "ingress", noticesWithinMs: 4000, servers } as const;
        const backends = [{ ...ingress, protocol: this.tls === undefined ? ("http" as const) : ("tcp" as const) }];
        const inventory = sampleInventory();
        return { ...inventory, loadBalancers: inventory.loadBalancers.map((balancer) => ({ ...balancer, backends })) };
    }

    stop(): void {
        for (const server of this.servers) {
            server.close();
            server.closeAllConnections();
        }
    }

    private async start(name: "cp1" | "cp2"): Promise<number> {
        const listener: RequestListener = ({ headers, url = "", socket }, response) => {
            const host = this.tls === undefined ? headers.host : (socket as TLSSocket).servername;
            this.requests.push(`${name} ${url}`);
            const status = this.routes[name](String(host), url);
            if (status === NO_RESPONSE) return void socket.destroy();
            response.statusCode = status;
            response.end();
        };
        const server = this.tls === undefined ? createHttpServer(listener) : createHttpsServer(this.tls, listener);
        this.servers.push(server);
        await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
        return (server.address() as AddressInfo).port;
    }
}

const BOTH = ["cp1", "cp2"] as const;

/** A load balancer host that runs its commands on this machine. */
export const LOCAL_SHELL: Remote = {
    exec: (_, command) =>
        new Promise((resolve) => {
            execFile("bash", ["--norc", "-c", command], (error, stdout, stderr) =>
                resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr }),
            );
        }),
    close: () => undefined,
};

/** The name of a Service of {@link apiWith} whose pod has a readiness probe with this path. */
export const probedAt = (path: string) => Buffer.from(path).toString("hex");

/** An API with these Ingresses. @param gatewayApi the Gateway API's objects by resource, or the status that lists of them get */
export function apiWith(items: readonly V1Ingress[], gatewayApi: Record<string, object[]> | number = 404) {
    const call: ApiCaller["call"] = async ({ path, query }) => {
        const [, service] = /\/services\/(.+)/.exec(path) ?? [];
        if (service)
            return Buffer.from(JSON.stringify({ metadata: { name: service }, spec: { selector: { app: service } } }));
        if (path.endsWith("/pods")) {
            const httpGet = { path: Buffer.from(query.labelSelector.split("=")[1], "hex").toString() };
            return Buffer.from(
                JSON.stringify({ items: [{ spec: { containers: [{ readinessProbe: { httpGet } }] } }] }),
            );
        }
        if (path === "/apis/networking.k8s.io/v1/ingresses") return Buffer.from(JSON.stringify({ items }));
        if (typeof gatewayApi === "number") throw new ApiError(gatewayApi, "refused", []);
        const resource = path.replace("/apis/gateway.networking.k8s.io/v1/", "");
        return Buffer.from(JSON.stringify({ items: gatewayApi[resource] ?? [] }));
    };
    return { call };
}
