import assert from "node:assert/strict";
import { type Change, refusals } from "./refusals";
import { configWith, hostInput, onControlPlanes } from "./sampleConfig";

const ingress =
    (...ports: { port: number; targetPort?: number; checkPath?: string }[]): Change =>
    (input) =>
        (input.endpoint.ingress = ports.map((one, index) => ({ name: `web-${index}`, ...one })));

describe("ports", () => {
    const apiPort =
        (port: number): Change =>
        (input) =>
            (input.endpoint.port = port);
    const target = "endpoint.ingress[0].targetPort";
    refusals([
        ["the API on HAProxy's status port", apiPort(8404), "endpoint.port", /8404 is in use on the load balancers/],
        ["the API on SSH's port", apiPort(22), "endpoint.port", /22 is in use on the load balancers/],
        ["ingress on SSH's port", ingress({ port: 22, targetPort: 80 }), "endpoint.ingress[0].port", /22 is in use/],
        [
            "an ingress controller on the API server's port",
            ingress({ port: 80, targetPort: 6443 }),
            target,
            /6443 is in use/,
        ],
        [
            "an ingress controller on the kubelet's port",
            ingress({ port: 80, targetPort: 10250 }),
            target,
            /10250 is in use/,
        ],
        ["an ingress controller on SSH's port", ingress({ port: 80, targetPort: 22 }), target, /22 is in use on cp1/],
        [
            "an ingress controller on a port of etcd, by its frontend's port",
            ingress({ port: 2379 }),
            "endpoint.ingress[0].port",
            /2379 is in use on cp1.*write targetPort/,
        ],
        [
            "SSH on the kubelet's port",
            (input) => (input.ssh = { port: 10250 }),
            "ssh.port",
            /10250 is in use on cp1, by/,
        ],
        [
            "a node-local load balancer on kubelet's port",
            (input) => Object.assign(input.endpoint, { localBalancer: true, localBalancerPort: 10250 }),
            "endpoint.localBalancerPort",
            /10250 is in use on cp1/,
        ],
        [
            "an ingress controller on the node-local load balancer's port",
            (input) => {
                ingress({ port: 80, targetPort: 7443 })(input);
                input.endpoint.localBalancer = true;
            },
            target,
            /7443 is in use on cp1/,
        ],
    ]);

    const compact =
        (change: Change): Change =>
        (input) => {
            onControlPlanes(input);
            change(input);
        };
    refusals([
        [
            "the API on the API servers' port, if the load balancers run on the control planes",
            compact(apiPort(6443)),
            "endpoint.port",
            /6443 is in use on the load balancers, .*Kubernetes; write another port, for example 8443/,
        ],
        [
            "an ingress controller on the load balancers' port, if they share hosts",
            compact(ingress({ port: 80 })),
            target,
            /80 is a port of the load balancers, which run on the same hosts; write another port/,
        ],
        [
            "an ingress controller on the API's port, if the load balancers run on its hosts",
            compact(ingress({ port: 80, targetPort: 8443 })),
            target,
            /8443 is a port of the load balancers/,
        ],
        [
            "a node-local load balancer on the main load balancers' port, if they run on nodes",
            compact((input) => Object.assign(input.endpoint, { localBalancer: true, localBalancerPort: 8443 })),
            "endpoint.localBalancerPort",
            /8443 is in use on cp1, by .*another load balancer; write another port/,
        ],
    ]);

    it("do not collide on a three-machine cluster", () => {
        configWith(onControlPlanes);
    });

    it("may match those of load balancers on control planes, if the ingress controller runs on workers", () => {
        configWith((input) => {
            onControlPlanes(input);
            ingress({ port: 80 })(input);
            input.hosts.push(hostInput("worker", "w1", 31), hostInput("worker", "w2", 32));
            input.endpoint.ingressHosts = ["w1", "w2"];
        });
    });

    it("may match those of components that the host does not run", () => {
        configWith((input) => {
            ingress({ port: 80, targetPort: 6443 }, { port: 22, targetPort: 2222 })(input);
            input.ssh = { port: 2200 };
            input.endpoint.ingressHosts = ["w1", "w2"];
        });
    });
});

describe("addresses", () => {
    const network = "10.89.0.0/24";
    const host =
        (address: string): Change =>
        (input) =>
            (input.hosts[0]!.address = address);
    const endpoint =
        (address: string): Change =>
        (input) =>
            (input.endpoint.address = address);
    refusals([
        ["a host at the network address", host("10.89.0.0"), "hosts[0].address", /10\.89\.0\.0 is the first .*; use/],
        [
            "a host at the broadcast address",
            host("10.89.0.255"),
            "hosts[0].address",
            /10\.89\.0\.255 is the last .*; use/,
        ],
        ["the endpoint at the network address", endpoint("10.89.0.0"), "endpoint.address", new RegExp(network)],
        ["the endpoint at the broadcast address", endpoint("10.89.0.255"), "endpoint.address", new RegExp(network)],
    ]);

    const ownBalancer =
        (address: string): Change =>
        (input) => {
            input.endpoint = { address, kind: "external" };
            input.hosts = input.hosts.filter(({ role }) => role !== "load-balancer");
        };
    const path = "endpoint.address";
    refusals([
        [
            "an external load balancer on loopback",
            ownBalancer("127.0.0.1"),
            path,
            /127\.0\.0\.1 is a loopback or unspecified address/,
        ],
        [
            "an external load balancer at the wildcard address",
            ownBalancer("0.0.0.0"),
            path,
            /0\.0\.0\.0 is a loopback or unspecified address/,
        ],
        [
            "an external load balancer in the pod network",
            ownBalancer("10.244.0.5"),
            path,
            /inside network\.pods 10\.244\.0\.0\/16/,
        ],
        [
            "an external load balancer in the Service network",
            ownBalancer("10.96.0.1"),
            path,
            /inside network\.services/,
        ],
    ]);

    it("may be in any network with an external load balancer", () => {
        configWith(ownBalancer("192.0.2.10"));
    });
});

describe("the endpoint's name", () => {
    const withName =
        (name: string): Change =>
        (input) =>
            (input.endpoint.name = name);
    const path = "endpoint.name";
    refusals([
        [
            "an IP address as the name",
            withName("10.89.0.10"),
            path,
            /"10\.89\.0\.10" is an IP address; set it as endpoint\.ad/,
        ],
        ["a URL", withName("https://k8s.example.org:6443"), path, /is not a domain; write/],
        ["one with a wildcard", withName("*.example.org"), path, /is not a domain; write/],
        ["a host's name", withName("cp2"), path, /cp2 is also hosts\[3\]; write a name that resolves to the endpoint/],
        [
            "a name in the cluster's DNS domain",
            withName("api.cluster.local"),
            path,
            /api\.cluster\.local is inside network\.domain cluster\.local, .*; use a name outside that domain/,
        ],
    ]);

    it("may be any other name, also with an external load balancer", () => {
        assert.equal(configWith(withName("k8s.example.org")).endpoint.name, "k8s.example.org");
        configWith((input) => {
            withName("k8s")(input);
            input.endpoint.kind = "external";
            input.hosts = input.hosts.filter(({ role }) => role !== "load-balancer");
        });
    });
});

describe("HAProxy's check path", () => {
    const check = (checkPath: string) => ingress({ port: 80, checkPath });
    const path = "endpoint.ingress[0].checkPath";
    refusals([
        [
            "a check path with a newline",
            check("/up\n    server evil 1.2.3.4:80"),
            path,
            /is not a URL path; start it with/,
        ],
        ["a check path with a space", check("/up HTTP/1.1"), path, /is not a URL path; start it with/],
        ["a check path with a comment", check("/up#1"), path, /is not a URL path; start it with/],
        ["a check path with an incomplete escape", check("/up%2"), path, /is not a URL path; start it with/],
        ["a check path without a slash", check("up"), path, /"up" is not a URL path; start it with/],
        [
            "a stream timeout that is shorter than client-go's health check",
            (input) => (input.endpoint.streamTimeout = "44s"),
            "endpoint.streamTimeout",
            /44s is shorter than the 45s .*; write 45s or more/,
        ],
        [
            "times that are too large for HAProxy",
            (input) => (input.endpoint.streamTimeout = "600h"),
            "endpoint.streamTimeout",
            /"600h" is too long; write 576h or less/,
        ],
    ]);

    it("may be a path with a query", () => {
        configWith(check("/up?full=1&x=%20~a,b;c@d:$e!"));
        configWith((input) => (input.endpoint.streamTimeout = "45s"));
    });
});

describe("Pound", () => {
    refusals([
        [
            "on the control planes",
            (input) => Object.assign(input.endpoint, { kind: "pound", placement: "control-planes" }),
            "endpoint.placement",
            /control-planes, but Pound runs on hosts with role load-balancer; write own-hosts/,
        ],
    ]);
});
