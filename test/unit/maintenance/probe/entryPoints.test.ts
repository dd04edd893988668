import assert from "node:assert/strict";
import { EntryPoints } from "../../../../maintenance/probe/routes/entryPoints";
import { sampleInventory } from "../../../fakes/sampleCluster";

describe("the entry points of a cluster", () => {
    const own = sampleInventory();
    const bare = { ...own, loadBalancers: [], endpoint: { ...own.endpoint, kind: "kube-vip" } };
    const nodes = own.hosts
        .filter(({ role }) => ["control-plane", "worker"].includes(role))
        .map(({ address }) => address);
    const service = (name, ip, spec = {}) => ({
        metadata: { namespace: "edge", name },
        spec: {
            type: ip ? "LoadBalancer" : "NodePort",
            ports: [
                { port: 80, nodePort: 30080 },
                { port: 443, nodePort: 30443 },
            ],
            ...spec,
        },
        status: { loadBalancer: { ingress: [{ ip }] } },
    });
    const words = (entries) =>
        entries.map(
            ({ secure, addresses, port }) =>
                `${secure ? "https" : "http"} ${addresses.length > 1 ? "nodes" : addresses}:${port}`,
        );
    const ofRoute = (inventory, services, addresses = [], isSecure = false) =>
        words(new EntryPoints(inventory, services).ofRoute({ addresses, isSecure }));

    it("are the ports of its load balancers", () => {
        assert.equal(ofRoute(own, [])[0], `http ${own.endpoint.address}:80`);
    });

    it("include the address that a route has published, only if a Service has it", () => {
        const found = ofRoute(bare, [service("proxy", "192.0.2.7")], ["198.51.100.1", "192.0.2.7"], true);
        assert.deepEqual(found, ["https 192.0.2.7:443", "http 192.0.2.7:80"]);
    });

    it("never include this machine, its link, or a single node, which goes down in a run", () => {
        for (const ip of ["127.0.0.1", "169.254.169.254", "::1", "fe80::1", "0.0.0.0", "example.org"])
            assert.deepEqual(ofRoute(bare, [service("proxy", ip)], [ip]), []);
        assert.deepEqual(ofRoute(bare, [service("proxy", nodes[0])], [nodes[0]]), ["http nodes:80", "https nodes:443"]);
        assert.deepEqual(ofRoute({ ...bare, endpoint: { kind: "external", address: nodes[0] } }, []), []);
    });

    it("include the NodePorts of an ingress controller", () => {
        assert.deepEqual(ofRoute(bare, [service("ingress-nginx-controller")]), [
            "http nodes:30080",
            "https nodes:30443",
        ]);
    });

    it("of an application that is called a gateway are its own, unlike those of a controller", () => {
        const ofService = (one) => words(new EntryPoints(bare, [one]).ofService(one));
        assert.equal(ofService(service("api-gateway", "192.0.2.7"))[0], "http 192.0.2.7:80");
        assert.deepEqual(ofService(service("istio-ingressgateway", "192.0.2.7")), []);
        const metadata = { name: "gateway-nginx", labels: { "gateway.networking.k8s.io/gateway-name": "gateway" } };
        assert.deepEqual(ofService({ ...service("", "192.0.2.7"), metadata }), []);
    });

    it("of a NodePort Service include a load balancer only if that has no other backend on the port", () => {
        const backend = (name, port) => ({ name, purpose: "ingress", protocol: "http", servers: [{ port }] });
        const web = service("web", undefined, { ports: [{ port: 8000, nodePort: 30080 }] });
        const behind = (...backends) => {
            const frontends = backends.map(({ name }) => ({ port: 80, backend: name }));
            return words(new EntryPoints({ ...own, loadBalancers: [{ frontends, backends }] }, [web]).ofService(web));
        };
        assert.deepEqual(behind(backend("web", 30080)), [`http ${own.endpoint.address}:80`, "http nodes:30080"]);
        assert.deepEqual(behind(backend("web", 30080), backend("other", 30081)), ["http nodes:30080"]);
    });
});
