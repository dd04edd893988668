import { once } from "node:events";
import { createServer } from "node:https";
import { openApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readKubeconfig } from "../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { Duration } from "../../../model/duration";
import { kubeconfigOf } from "../../fakes/apiServer";
import { testCa } from "../../fakes/testCertificates";

const PORTS = [
    { name: "reloader", port: 8080 },
    { name: "web", port: 80 },
];

/**
 * An API server with the dual-stack Service monitoring/main, whose pods main-0, main-1... are these servers.
 * A real API server refuses to proxy to loopback addresses, and chooses a random endpoint instead of the first.
 */
export async function serviceProxy(replicas: readonly { url: string; conditions?: object }[]) {
    const endpoints = replicas.map(({ conditions }, index) => ({
        conditions,
        targetRef: { kind: "Pod", name: `main-${index}` },
    }));
    const slice = { endpoints, ports: [PORTS[0], { name: "web", port: 9090 }] };
    const proxied: string[] = [];

    async function respond(url: string): Promise<[number, string]> {
        if (url.endsWith("/services/main")) return [200, JSON.stringify({ spec: { ports: PORTS } })];
        if (url.includes("/endpointslices?")) return [200, JSON.stringify({ items: [slice, slice] })];
        const [target, index, path] = /(?:services\/[^/]*|pods\/(?:https:)?main-(\d):9090)\/proxy(.*)/.exec(url);
        proxied.push(target);
        const replica = replicas[index] ?? replicas.find(({ conditions }) => conditions?.ready !== false);
        if (replica === undefined) return [503, "no endpoints available"];
        const response = await fetch(replica.url + path);
        return [response.status, await response.text()];
    }

    const ca = testCa();
    const server = createServer(ca.issue("127.0.0.1", new Date(Date.now() + 3600_000)), (from, to) => {
        void respond(from.url)
            .catch(() => [503, "error trying to reach service"])
            .then(([status, body]) => to.writeHead(status).end(body));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `https://127.0.0.1:${server.address().port}`;
    const access = readKubeconfig({ subject: "test", text: kubeconfigOf(url, ca.pem) });
    const close = () => server.close().closeAllConnections();
    return { api: openApiCaller(access, [url], Duration.seconds(20)), proxied, close };
}
