import assert from "node:assert/strict";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { ConfigError, type ConfigProblem } from "../../../model/configError";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { identityHolder, joiningHosts, refuseUnsafeChanges } from "../../../stacks/recorded";
import { OTHER_HOST_KEY, configWith, hostInput, onControlPlanes, withExternalEtcd } from "../model/sampleConfig";

const recorded = () => clusterInventory(configWith(), "sha256:00");
const without =
    (...names: readonly string[]) =>
    (input: ClusterConfigInput) =>
        (input.hosts = input.hosts.filter((host) => !names.includes(host.name)));

function problems(action: () => void): readonly ConfigProblem[] {
    try {
        action();
    } catch (error) {
        assert.ok(error instanceof ConfigError);
        return error.problems;
    }
    return [];
}
const refused = (change: (input: ClusterConfigInput) => void) =>
    problems(() => refuseUnsafeChanges(configWith(change), recorded()));

describe("a changed configuration", () => {
    it("is refused when it exchanges Kubernetes everywhere at once, and names quorate upgrade", () => {
        assert.deepEqual(
            refused((input) => (input.versions.kubernetes = "v1.36.4")),
            [
                {
                    path: "versions.kubernetes",
                    message:
                        "the cluster runs v1.36.3, but v1.36.4 is configured; `pulumi up` would change all nodes at once. " +
                        "Revert to v1.36.3 and run: quorate upgrade --to v1.36.4",
                },
            ],
        );
    });

    it("is refused for a downgrade as well", () => {
        assert.equal(refused((input) => (input.versions.kubernetes = "v1.35.8")).length, 1);
    });

    for (const [name, version] of [
        ["etcd", "3.6.9"],
        ["containerd", "2.3.3"],
    ] as const) {
        it(`is refused when it exchanges ${name}`, () => {
            const [problem, ...others] = refused((input) => (input.versions[name] = version));
            assert.deepEqual(others, []);
            assert.equal(problem?.path, `versions.${name}`);
            assert.match(problem?.message ?? "", new RegExp(`run: quorate upgrade --${name} ${version}$`));
        });
    }

    for (const [path, change, message] of [
        [
            "name",
            (input) => (input.name = "other"),
            /^other, but the cluster was created with sample, .* revert to sample$/,
        ],
        ["endpoint.address", (input) => (input.endpoint.address = "10.89.0.9"), /created with 10\.89\.0\.10/],
        ["endpoint.port", (input) => (input.endpoint.port = 8443), /^8443, .*revert to 6443$/],
        ["network.pods", (input) => (input.network.pods = "10.245.0.0/16"), /revert to 10\.244\.0\.0\/16/],
        ["network.services", (input) => (input.network.services = "172.20.0.0/16"), /revert to 10\.96\.0\.0\/12/],
        ["network.domain", (input) => (input.network.domain = "site.local"), /revert to cluster\.local/],
        ["network.mode", (input) => (input.network.mode = "vxlan"), /revert to host-gw/],
    ] as readonly (readonly [string, (input: ClusterConfigInput) => void, RegExp])[]) {
        it(`is refused when it changes ${path}, which a running cluster cannot follow`, () => {
            const [problem, ...others] = refused(change);
            assert.deepEqual(others, []);
            assert.equal(problem?.path, path);
            assert.match(problem.message, message);
        });
    }

    it("is refused when etcd or load balancers move to hosts of another kind, and names a way that there is", () => {
        const [external, ...others] = refused(withExternalEtcd);
        assert.deepEqual([external?.path, others], ["etcd.topology", []]);
        assert.match(external?.message ?? "", /revert to stacked\. .*`quorate import` there$/);
        const compact = refused(onControlPlanes).find(({ path }) => path === "endpoint.placement");
        // A restore wants the old cluster's address, which that one still has.
        assert.match(compact?.message ?? "", /revert to own-hosts\. .*its own.*`quorate import` there$/);
    });

    it("is refused when nodes join while the others lose their load balancers", () => {
        const before = clusterInventory(
            configWith((input) => (input.endpoint.localBalancer = true)),
            "sha256:00",
        );
        const grown = (input: ClusterConfigInput) => input.hosts.push(hostInput("worker", "w4", 34));
        const [problem, ...others] = problems(() => refuseUnsafeChanges(configWith(grown), before));
        assert.deepEqual(others, []);
        assert.equal(problem?.path, "endpoint.localBalancer");
        assert.match(problem.message, /w4 would join .*Revert to true/);
        assert.deepEqual(
            problems(() => refuseUnsafeChanges(configWith(), before)),
            [],
        );
    });

    it("is refused when kubelets would report too seldom for what controller managers still expect", () => {
        const slow = (grace: string) => (input: ClusterConfigInput) =>
            (input.failureDetection = { nodeGracePeriod: grace, nodeLeaseDuration: "60s" });
        assert.deepEqual(
            refused(slow("70s")).map(({ path }) => path),
            ["failureDetection"],
        );
        const raised = clusterInventory(
            configWith((input) => (input.failureDetection = { nodeGracePeriod: "70s" })),
            "sha256:00",
        );
        assert.deepEqual(
            problems(() => refuseUnsafeChanges(configWith(slow("70s")), raised)),
            [],
        );
    });

    it("may have failures noticed sooner, and as ever again by leaving that out", () => {
        const fast = (input: ClusterConfigInput) => (input.failureDetection = { preset: "fast" });
        assert.deepEqual(refused(fast), []);
        const before = clusterInventory(configWith(fast), "sha256:00");
        assert.deepEqual(
            problems(() => refuseUnsafeChanges(configWith(), before)),
            [],
        );
    });

    it("is refused when it gives a known host another address or role", () => {
        const found = refused((input) => {
            input.hosts[5] = hostInput("worker", "w1", 41);
            input.hosts[6] = hostInput("load-balancer", "w2", 32);
        });
        assert.deepEqual(
            found.map(({ path }) => path),
            ["hosts[5].address", "hosts[6].role"],
        );
        assert.match(found[0]?.message ?? "", /w1 is in the cluster with 10\.89\.0\.31; give the host a new name/);
    });

    it("is refused when it takes the ingress proxy from all hosts that have it", () => {
        const on = (...names: readonly string[]) =>
            refused((input) => Object.assign(input.endpoint, { ingressHosts: names }));
        const [problem, ...others] = on("w1", "w2");
        assert.deepEqual([problem?.path, others], ["endpoint.ingressHosts", []]);
        assert.match(problem?.message ?? "", /Set cp1, cp2, cp3, w1, w2, run `pulumi up`, then remove cp1, cp2, cp3$/);
        assert.deepEqual(on("cp1", "w1"), []);
    });

    it("is refused with everything at once", () => {
        const paths = refused((input) => {
            input.name = "other";
            input.versions.kubernetes = "v1.36.4";
            input.versions.etcd = "3.6.9";
        }).map(({ path }) => path);
        assert.deepEqual(paths, ["versions.kubernetes", "versions.etcd", "name"]);
    });

    it("may add hosts, remove hosts and write the same version in another way", () => {
        assert.deepEqual(
            refused((input) => {
                without("w3")(input);
                input.hosts.push(hostInput("worker", "w4", 34));
                input.versions.kubernetes = "1.36.3";
            }),
            [],
        );
    });

    it("is free for a cluster that is not there yet", () => {
        assert.deepEqual(
            problems(() => refuseUnsafeChanges(configWith(), undefined)),
            [],
        );
    });
});

describe("the holder of the cluster's identity", () => {
    it("is the first control plane of a new cluster", () => {
        assert.equal(identityHolder(configWith(), undefined).name, "cp1");
    });

    it("stays with a member when hosts are put in another order", () => {
        const config = configWith((input) =>
            input.hosts.unshift(hostInput("control-plane", "cp0", 20), hostInput("control-plane", "cp9", 29)),
        );
        assert.equal(identityHolder(config, recorded()).name, "cp1");
    });

    it("passes to another member when the first one leaves", () => {
        const config = configWith((input) => {
            without("cp1")(input);
            input.hosts.push(hostInput("control-plane", "cp4", 24));
        });
        assert.equal(identityHolder(config, recorded()).name, "cp2");
    });

    it("is never a host that was no member: it would make another identity", () => {
        const config = configWith((input) => {
            without("cp1", "cp2", "cp3")(input);
            for (const byte of [24, 25, 26]) input.hosts.push(hostInput("control-plane", `cp${byte}`, byte));
        });
        assert.deepEqual(
            problems(() => identityHolder(config, recorded())),
            [
                {
                    path: "hosts",
                    message:
                        "none of the control planes is a member of the cluster (cp1, cp2, cp3); replace them a few at a time, keeping one",
                },
            ],
        );
    });
});

/** The sample whose hosts with these names were installed anew. */
const anew =
    (...names: readonly string[]) =>
    (input: ClusterConfigInput) => {
        for (const host of input.hosts) if (names.includes(host.name)) host.hostKey = OTHER_HOST_KEY;
    };

describe("a control plane that was installed anew", () => {
    it("does not hold the identity, another member does", () => {
        assert.equal(identityHolder(configWith(anew("cp1")), recorded()).name, "cp2");
        assert.equal(identityHolder(configWith(anew("cp1", "cp2")), recorded()).name, "cp3");
    });

    it("holds it when all have other keys: then the keys were changed, not the hosts", () => {
        assert.equal(identityHolder(configWith(anew("cp1", "cp2", "cp3")), recorded()).name, "cp1");
    });
});

describe("the hosts that have still to join", () => {
    it("are all nodes of a new cluster", () => {
        assert.deepEqual([...joiningHosts(configWith(), undefined)], ["cp1", "cp2", "cp3", "w1", "w2", "w3"]);
    });

    it("are all nodes as long as the record knows no CA, as after an up --target", () => {
        const none = clusterInventory(configWith(), "");
        assert.deepEqual([...joiningHosts(configWith(), none)], ["cp1", "cp2", "cp3", "w1", "w2", "w3"]);
    });

    it("are none once an up has recorded them", () => {
        assert.deepEqual([...joiningHosts(configWith(), recorded())], []);
    });

    it("are those that are new, and those with another key, whatever comment stands behind it", () => {
        const config = configWith((input) => {
            anew("w1", "cp2")(input);
            input.hosts.push(hostInput("worker", "w4", 34));
            for (const host of input.hosts) host.hostKey += " root@somewhere";
        });
        assert.deepEqual([...joiningHosts(config, recorded())], ["cp2", "w1", "w4"]);
    });
});

describe("the holder of the identity of a cluster that is not there yet", () => {
    it("is any control plane, though an up --target has recorded others", () => {
        const none = clusterInventory(configWith(without("cp1", "cp3")), "");
        const config = configWith(without("cp2", "cp3"));
        assert.equal(identityHolder(config, none).name, "cp1");
    });
});
