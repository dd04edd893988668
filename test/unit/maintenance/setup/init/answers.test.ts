import assert from "node:assert/strict";
import { completeVersions, releaseProblems } from "../../../../../steps/artifacts/catalogue";
import { digestProblems } from "../../../../../steps/artifacts/digests";
import { clusterOf, commonNetwork, hostsOf } from "../../../../../maintenance/setup/init/answers";
import { read } from "../../../docs/manualText";
import { configWith } from "../../../model/sampleConfig";

describe("hosts that are given by address", () => {
    it("are named after their roles, unless they have names", () => {
        const hosts = hostsOf({
            loadBalancers: "10.0.0.11,10.0.0.12",
            controlPlanes: " 10.0.0.21,  rack2=10.0.0.22\t10.0.0.23 ",
            workers: "",
        });
        assert.deepEqual(
            hosts.map(({ name, address, role }) => `${role} ${name} ${address}`),
            [
                "load-balancer lb1 10.0.0.11",
                "load-balancer lb2 10.0.0.12",
                "control-plane cp1 10.0.0.21",
                "control-plane rack2 10.0.0.22",
                "control-plane cp3 10.0.0.23",
            ],
        );
    });
});

describe("the network that hosts have in common", () => {
    for (const [addresses, network] of [
        [["192.0.2.200", "192.0.2.3"], "192.0.2.0/24"],
        [["10.0.0.11", "10.0.3.11"], "10.0.0.0/22"],
        [["10.0.0.11", "192.168.0.1"], ""],
        [["10.0.0.11", "shop"], "10.0.0.0/24"],
        [[], ""],
    ] as const) {
        it(`of ${addresses.join(" and ") || "nobody"} is ${network || "none"}`, () => {
            assert.equal(commonNetwork(addresses), network);
        });
    }
});

describe("the versions in a new stack file", () => {
    const answers = { loadBalancers: "", controlPlanes: "192.0.2.21", workers: "", network: "192.0.2.0/24" };
    const { versions, artifacts } = clusterOf(answers, () => "");

    it("are the catalogue's newest patch releases of the tested minor versions", () => {
        for (const name of ["kubernetes", "etcd", "containerd"] as const) {
            const [, tested] = new RegExp(`^\\| ${name} +\\| (\\d+\\.\\d+\\.)`, "mi").exec(read("docs/supported.md"));
            assert.equal(
                versions[name],
                completeVersions(name).find((version) => version.startsWith(`v${tested}`)),
            );
        }
    });

    it("need no checksum in the file", () => {
        const config = configWith((input) => Object.assign(input, { versions, artifacts }));
        assert.deepEqual([...releaseProblems(config), ...digestProblems(config)], []);
    });
});
