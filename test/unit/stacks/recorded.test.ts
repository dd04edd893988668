import assert from "node:assert/strict";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { ConfigError, type ConfigProblem } from "../../../model/configError";
import { type ClusterConfigInput, parseClusterConfig } from "../../../model/clusterConfig";
import { withRecordedVersions } from "../../../components/cluster/settings/config";
import {
    identityHolder,
    joiningHosts,
    refuseUnsafeChanges,
    stagingNotice,
} from "../../../components/cluster/settings/recorded";
import {
    OTHER_HOST_KEY,
    configWith,
    hostInput,
    inputWith,
    onControlPlanes,
    withExternalEtcd,
} from "../model/sampleConfig";

const recorded = () => clusterInventory(configWith(), "sha256:00");
const withoutHosts =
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

/** As quorate 0.1.0 has recorded it. */
const withoutRelease = () => ({ ...recorded(), release: undefined });
const refusedBeforeAdoption = (change: (input: ClusterConfigInput) => void) =>
    problems(() => refuseUnsafeChanges(configWith(change), withoutRelease()));

describe("a changed version", () => {
    const addWorker = (input: ClusterConfigInput) => input.hosts.push(hostInput("worker", "w4", 34));
    const notice = (change: (input: ClusterConfigInput) => void) => stagingNotice(configWith(change), recorded());

    for (const [name, version] of [
        ["kubernetes", "v1.36.4"],
        ["kubernetes", "v1.35.8"],
        ["etcd", "3.6.9"],
        ["containerd", "2.3.3"],
    ] as const) {
        const change = (input: ClusterConfigInput) => (input.versions[name] = version);

        it(`${name} ${version} is staged, with a notice that names quorate upgrade`, () => {
            assert.deepEqual(refused(change), []);
            assert.match(notice(change) ?? "", new RegExp(`only stages .*\\(${name}\\); run \`quorate upgrade\``));
        });

        it(`${name} ${version} is refused until the hosts have recorded what they run`, () => {
            const [problem, ...others] = refusedBeforeAdoption(change);
            assert.deepEqual([problem?.path, others], [`versions.${name}`, []]);
            assert.match(problem?.message ?? "", /First run `pulumi up` with \S+, so that the hosts record what they/);
        });
    }

    it("is refused together with a new host if Kubernetes or etcd is higher", () => {
        const found = refused((input) => {
            addWorker(input);
            input.versions = { kubernetes: "v1.36.4", etcd: "3.6.14", containerd: "2.3.5" };
        });
        assert.deepEqual(
            found.map(({ path }) => path),
            ["versions.kubernetes", "versions.etcd"],
        );
        assert.equal(
            found[0]?.message,
            "the cluster runs v1.36.3, but v1.36.4 is configured. First run `pulumi up` with v1.36.3, so that w4 can " +
                "join; then change the version, and run `pulumi up` and `quorate upgrade`",
        );
    });

    it("may be reverted together with a new host", () => {
        const revert = (input: ClusterConfigInput) => {
            addWorker(input);
            input.versions.kubernetes = "v1.35.8";
        };
        assert.deepEqual(refused(revert), []);
    });

    it("has a notice for the kubelet's settings, and none where nothing is staged", () => {
        assert.match(notice((input) => (input.kubelet = { shutdownGracePeriod: "3m" })) ?? "", /\(kubeletSettings\)/);
        const images = { pause: "3.10", coredns: "1.13.1", flannel: "0.27.4" };
        assert.equal(
            notice((input) => Object.assign(input.versions, images)),
            undefined,
        );
        for (const before of [recorded(), withoutRelease(), undefined])
            assert.equal(stagingNotice(configWith(), before), undefined);
    });

    it("is remembered for every component once the configuration no longer names it", () => {
        const versions = {
            kubernetes: "v1.35.8",
            etcd: "3.6.9",
            containerd: "2.3.3",
            runc: "1.3.0",
            cniPlugins: "1.8.0",
            pause: "3.10",
            coredns: "1.13.1",
            flannel: "0.27.4",
            metricsServer: "0.7.2",
            kubeNetworkPolicies: "1.0.0",
        };
        const before = configWith((input) => (input.versions = versions));
        const next = (named: object) => {
            const input = inputWith((input) => (input.versions = { kubernetes: "v1.35.8", ...named }));
            return parseClusterConfig(withRecordedVersions(input, clusterInventory(before, "sha256:00"))).versions;
        };
        assert.deepEqual(Object.keys(before.versions).sort(), Object.keys(versions).sort());
        assert.deepEqual(next({}), before.versions);
        assert.equal(next({ runc: "1.4.3" }).runc.bare, "1.4.3");
    });
});

describe("a changed configuration", () => {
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

    it("is refused if etcd or load balancers move to another kind of host, and names an alternative", () => {
        const [external, ...others] = refused(withExternalEtcd);
        assert.deepEqual([external?.path, others], ["etcd.topology", []]);
        assert.match(external?.message ?? "", /revert to stacked\. .*`quorate import` there$/);
        const compact = refused(onControlPlanes).find(({ path }) => path === "endpoint.placement");
        // A restore needs the old cluster's address, which is still in use.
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

    it("may speed up failure detection, and revert that by omitting the keys", () => {
        const fast = (input: ClusterConfigInput) => (input.failureDetection = { preset: "fast" });
        assert.deepEqual(refused(fast), []);
        const before = clusterInventory(configWith(fast), "sha256:00");
        assert.deepEqual(
            problems(() => refuseUnsafeChanges(configWith(), before)),
            [],
        );
    });

    it("is refused when it gives a known host another role", () => {
        const found = refused((input) => {
            input.hosts[6] = hostInput("load-balancer", "w2", 32);
        });
        assert.deepEqual(
            found.map(({ path }) => path),
            ["hosts[6].role"],
        );
        assert.match(found[0]?.message ?? "", /w2 is in the cluster with worker; give the host a new name/);
    });

    it("is refused if it removes the ingress controller from all its current hosts", () => {
        const refusalForIngressOn = (...names: readonly string[]) =>
            refused((input) => Object.assign(input.endpoint, { ingressHosts: names }));
        const [problem, ...others] = refusalForIngressOn("w1", "w2");
        assert.deepEqual([problem?.path, others], ["endpoint.ingressHosts", []]);
        assert.match(problem?.message ?? "", /Set cp1, cp2, cp3, w1, w2, run `pulumi up`, then remove cp1, cp2, cp3$/);
        assert.deepEqual(refusalForIngressOn("cp1", "w1"), []);
    });

    it("is refused with all reasons together", () => {
        const paths = refusedBeforeAdoption((input) => {
            input.name = "other";
            input.versions.kubernetes = "v1.36.4";
            input.versions.etcd = "3.6.9";
        }).map(({ path }) => path);
        assert.deepEqual(paths, ["versions.kubernetes", "versions.etcd", "name"]);
    });

    it("may add hosts, remove hosts and write the same version in another way", () => {
        assert.deepEqual(
            refused((input) => {
                withoutHosts("w3")(input);
                input.hosts.push(hostInput("worker", "w4", 34));
                input.versions.kubernetes = "1.36.3";
            }),
            [],
        );
    });

    it("is unrestricted for a cluster that does not exist yet", () => {
        assert.deepEqual(
            problems(() => refuseUnsafeChanges(configWith(), undefined)),
            [],
        );
    });
});

describe("the control plane that holds the cluster's CA and keys", () => {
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
            withoutHosts("cp1")(input);
            input.hosts.push(hostInput("control-plane", "cp4", 24));
        });
        assert.equal(identityHolder(config, recorded()).name, "cp2");
    });

    it("is never a host that was no member, which would create a new identity", () => {
        const config = configWith((input) => {
            withoutHosts("cp1", "cp2", "cp3")(input);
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

/** The sample configuration with these hosts reinstalled. */
const withReinstalled =
    (...names: readonly string[]) =>
    (input: ClusterConfigInput) => {
        for (const host of input.hosts) if (names.includes(host.name)) host.hostKey = OTHER_HOST_KEY;
    };

describe("a reinstalled control plane", () => {
    it("does not hold the identity, another member does", () => {
        assert.equal(identityHolder(configWith(withReinstalled("cp1")), recorded()).name, "cp2");
        assert.equal(identityHolder(configWith(withReinstalled("cp1", "cp2")), recorded()).name, "cp3");
    });

    it("holds it if all have new keys, which means that the keys were rotated", () => {
        assert.equal(identityHolder(configWith(withReinstalled("cp1", "cp2", "cp3")), recorded()).name, "cp1");
    });
});

describe("the hosts that have not joined yet", () => {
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

    it("are the new ones, and those with another key, ignoring its comment", () => {
        const config = configWith((input) => {
            withReinstalled("w1", "cp2")(input);
            input.hosts.push(hostInput("worker", "w4", 34));
            for (const host of input.hosts) host.hostKey += " root@somewhere";
        });
        assert.deepEqual([...joiningHosts(config, recorded())], ["cp2", "w1", "w4"]);
    });
});

describe("the holder of the identity of a cluster that does not exist yet", () => {
    it("is any control plane, though an up --target has recorded others", () => {
        const none = clusterInventory(configWith(withoutHosts("cp1", "cp3")), "");
        const config = configWith(withoutHosts("cp2", "cp3"));
        assert.equal(identityHolder(config, none).name, "cp1");
    });
});
