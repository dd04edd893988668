import { type Change, refusals, refuses } from "./refusals";
import { configWith } from "./sampleConfig";

const KEY = "AAAAC3NzaC1lZDI1NTE5AAAAILhhdQ63to/zjFXoIy3b0YHGurAwnykidjqwO/rwYFDK";

const hostKey =
    (key: string): Change =>
    (input) =>
        (input.hosts[0]!.hostKey = key);
const mirror =
    (change: { url?: string; imageRegistry?: string }): Change =>
    (input) =>
        (input.artifacts = {
            source: "mirror",
            url: "https://mirror.example",
            imageRegistry: "registry.example",
            ...change,
        });
const bundle =
    (change: { directory?: string; images?: { name: string; reference: string }[] }): Change =>
    (input) =>
        (input.artifacts = { source: "bundle", directory: "/opt/bundle", sha256sums: "a".repeat(64), ...change });
const nodes =
    (count: number, pods: string, mode: "host-gw" | "none" = "host-gw"): Change =>
    (input) => {
        const worker = input.hosts.at(-1)!;
        const more = count - 6;
        const workers = Array.from({ length: more }, (_, index) => ({
            ...worker,
            name: `more-${index}`,
            address: `10.89.0.${50 + index}`,
        }));
        input.hosts.push(...workers);
        input.network = { ...input.network, pods, mode };
    };

describe("the cluster domain", () => {
    for (const domain of ["Cluster.local", "cluster_one.local", "cluster.local.", "", `${"a".repeat(64)}.local`]) {
        it(`cannot be ${JSON.stringify(domain)}`, () =>
            refuses((input) => (input.network.domain = domain), ["network.domain"], /is not a domain; write/));
    }
});

describe("images", () => {
    const path = "artifacts.imageRegistry";
    refusals([
        ["a registry with a scheme", mirror({ imageRegistry: "https://r.example" }), path, /omit https:\/\//],
        [
            "a registry with a slash at its end",
            mirror({ imageRegistry: "r.example/" }),
            path,
            /"r.example\/" is not a registry/,
        ],
        ["a registry with a newline", mirror({ imageRegistry: "r.example\n" }), path, /is not a registry; omit/],
        ["a registry with a space", mirror({ imageRegistry: "r .example" }), path, /is not a registry; omit/],
        ["an empty registry", mirror({ imageRegistry: "" }), path, /is not a registry; omit/],
        ["a mirror of another scheme", mirror({ url: "ftp://m.example" }), "artifacts.url", /is not a mirror URL/],
        ["a mirror with a newline", mirror({ url: "https://m.exa\nmple" }), "artifacts.url", /is not a mirror URL/],
        [
            "an image of the bundle with a space",
            bundle({ images: [{ name: "web", reference: "r.example/web :1" }] }),
            "artifacts.images[0].reference",
            /"r.example\/web :1" is not an image reference; write/,
        ],
        [
            "a registry with an out-of-range port",
            mirror({ imageRegistry: "r.example:70000" }),
            path,
            /is not a registry; omit/,
        ],
        [
            "a mirror with an out-of-range port",
            mirror({ url: "https://m.example:70000" }),
            "artifacts.url",
            /is not a mirror URL/,
        ],
        [
            "a proxy with an out-of-range port",
            (input) => (input.proxy = { https: "http://p.example:70000" }),
            "proxy.https",
            /is not a proxy URL/,
        ],
        [
            "a directory with a newline",
            bundle({ directory: "/opt\n/b" }),
            "artifacts.directory",
            /is not the absolute path of a directory; start it/,
        ],
        [
            "a pause version with a quote",
            (input) => (input.versions.pause = "3.10'\n[x]"),
            "versions.pause",
            /is not an image tag; write for example 3\.10\.2/,
        ],
    ]);

    it("may come from a registry with a port and a path", () => {
        configWith(mirror({ imageRegistry: "registry.example:5000/mirror/k8s" }));
        configWith(mirror({ url: "http://10.0.0.1:8080/files/" }));
        configWith(
            bundle({ directory: "/srv/it's here", images: [{ name: "web", reference: "localhost:5000/a/b__c:1" }] }),
        );
    });
});

describe("resource reservations for the system and Kubernetes", () => {
    for (const [amount, reads] of [
        ["100 m", "cpu"],
        ["1GB", "memory"],
        ["", "memory"],
        ["-1", "cpu"],
        ["1e3k", "memory"],
        ["256m", "memory"],
        ["512", "memory"],
        ["100Mi", "cpu"],
        ["0.0001", "cpu"],
    ] as const) {
        it(`cannot be ${JSON.stringify(amount)}`, () => {
            const expected = new RegExp(`is not a quantity of ${reads}; write for example`);
            refuses(
                (input) => (input.kubelet = { systemReserved: { [reads]: amount } }),
                [`kubelet.systemReserved.${reads}`],
                expected,
            );
            refuses(
                (input) => (input.kubelet = { kubeReserved: { [reads]: amount } }),
                [`kubelet.kubeReserved.${reads}`],
                expected,
            );
        });
    }

    it("may be zero", () => {
        configWith((input) => (input.kubelet = { systemReserved: { cpu: "0", memory: "0" } }));
    });
});

describe("the size of networks", () => {
    const services =
        (text: string): Change =>
        (input) =>
            (input.network.services = text);
    refusals([
        [
            "a /24 of pods for six nodes, of which each takes one",
            nodes(6, "10.244.0.0/24"),
            "network.pods",
            /10\.244\.0\.0\/24 has capacity for 1 node, at a \/24 each, but there are 6; write a \/21 or bigger/,
        ],
        ["a /22 of pods for six nodes", nodes(6, "10.244.0.0/22"), "network.pods", /has capacity for 4 nodes/],
        [
            "too few pod subnets, with advice for a cluster whose pod network is fixed",
            nodes(6, "10.244.0.0/22"),
            "network.pods",
            /in an existing cluster, where it cannot change, remove 2 nodes/,
        ],
        [
            "another size of the nodes' subnets, which would change how many fit",
            (input) => (input.controllerManager = { extraArgs: { "node-cidr-mask-size-ipv4": 22 } }),
            "controllerManager.extraArgs.node-cidr-mask-size-ipv4",
            /is managed by quorate/,
        ],
        [
            "a pod network that is smaller than one node's subnet",
            nodes(6, "10.244.0.0/25", "none"),
            "network.pods",
            /25 .* write .* bigger/,
        ],
        [
            "a pod network that is larger than kubeadm allows",
            nodes(6, "32.0.0.0/7"),
            "network.pods",
            /\/7 .*write a \/8 or smaller/,
        ],
        [
            "a Service network without a tenth address",
            services("10.96.0.0/30"),
            "network.services",
            /tenth.*write a \/28 or/,
        ],
        [
            "a Service network that just lacks a tenth address",
            services("10.96.0.0/29"),
            "network.services",
            /tenth.*write a \/28 or/,
        ],
        [
            "a Service network that is larger than kubeadm allows",
            services("172.0.0.0/11"),
            "network.services",
            /write a \/12 or smaller/,
        ],
        [
            "a Service network on loopback",
            services("127.16.0.0/16"),
            "network.services",
            /127\.16\.0\.0\/16 is inside 127\.0\.0\.0\/8, .*; write for example 10\.96\.0\.0\/12/,
        ],
        ["a pod network in the multicast range", nodes(6, "224.0.0.0/16"), "network.pods", /is inside 224\.0\.0\.0\/4/],
        [
            "a pod network that is not routable",
            nodes(6, "169.254.0.0/16"),
            "network.pods",
            /is inside 169\.254\.0\.0\/16/,
        ],
    ]);

    it("may be just enough", () => {
        configWith(nodes(6, "10.244.0.0/21"));
        configWith(nodes(8, "10.244.0.0/21"));
        configWith(services("10.96.0.0/28"));
    });

    it("is not checked against the nodes with an external pod network", () => {
        configWith(nodes(6, "10.244.0.0/24", "none"));
    });
});

describe("a host's key", () => {
    const path = "hosts[0].hostKey";
    const ecdsa = "AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBB";
    refusals([
        ["a truncated key", hostKey(`ssh-ed25519 ${KEY.slice(0, -8)}`), path, /is truncated.*ssh-keyscan/],
        [
            "a key that is truncated anywhere",
            hostKey(`ssh-ed25519 ${KEY.slice(0, -1)}`),
            path,
            /is truncated.*ssh-keyscan/,
        ],
        ["a key with trailing data", hostKey(`ssh-ed25519 ${KEY}AAAA`), path, /is truncated/],
        [
            "a key whose label does not match its type",
            hostKey(`ssh-rsa ${KEY}`),
            path,
            /is labelled ssh-rsa, but is ssh-ed25519/,
        ],
        ["a key that is truncated after its type", hostKey(`ecdsa-sha2-nistp256 ${ecdsa}`), path, /is truncated/],
    ]);

    it("may have a comment", () => {
        configWith(hostKey(`ssh-ed25519 ${KEY} root@lb1 (new)`));
    });
});

describe("names", () => {
    const names =
        (...certificateNames: string[]): Change =>
        (input) =>
            (input.endpoint.certificateNames = certificateNames);
    refusals([
        ["an empty user", (input) => (input.ssh = { user: "" }), "ssh.user", /is not a valid user name/],
        [
            "a certificate for a URL",
            names("api.example", "https://api.example:6443"),
            "endpoint.certificateNames[1]",
            /"https:\/\/api.example:6443" is neither a name nor an address; write for example k8s\.example\.org/,
        ],
        ["a certificate for a name with a port", names("api.example:6443"), "endpoint.certificateNames[0]", /neither/],
        ["a certificate for a name in capitals", names("API.example"), "endpoint.certificateNames[0]", /neither/],
    ]);

    it("of certificates may be wildcards and addresses", () => {
        configWith(names("*.example.org", "localhost", "192.0.2.1", "2001:db8::1"));
    });
});

describe("all of these problems", () => {
    it("are reported together", () => {
        refuses(
            (input) => {
                input.pools = [{ name: "gpu", taints: [{ key: "gpu only", effect: "NoSchedule" }] }];
                input.network.domain = "Cluster.local";
                input.network.services = "10.96.0.0/30";
                input.endpoint.port = 8404;
                input.endpoint.streamTimeout = "5s";
                hostKey(`ssh-rsa ${KEY}`)(input);
            },
            [
                "pools[0].taints[0].key",
                "network.domain",
                "network.services",
                "endpoint.port",
                "endpoint.streamTimeout",
                "hosts[0].hostKey",
            ],
        );
    });
});
