import assert from "node:assert/strict";
import { networksFor } from "../../../../../maintenance/setup/init/answers";
import { problemsOf } from "../../../../../maintenance/setup/init/problems";

describe("the default pod and Service networks of a new cluster", () => {
    for (const [hosts, beside] of [
        ["10.0.0.0/24", {}],
        ["192.168.0.0/16", {}],
        ["10.100.0.0/24", { services: "10.112.0.0/12" }],
        ["10.244.1.0/24", { pods: "10.245.0.0/16" }],
        ["10.0.0.0/9", { services: "10.128.0.0/12" }],
        ["10.128.0.0/9", { pods: "172.16.0.0/16" }],
        ["10.0.0.0/8", { services: "172.16.0.0/12", pods: "192.168.0.0/16" }],
    ] as const) {
        const descriptions = Object.entries(beside).map(([name, network]) => `${network} for ${name}`);
        it(`with hosts in ${hosts} are ${descriptions.join(" and ") || "the default ones"}`, () => {
            assert.deepEqual(networksFor(hosts, 6), { hosts, ...beside });
        });
    }

    it("have a pod network with a /24 for each node", () => {
        assert.equal(networksFor("10.0.0.0/22", 256).pods, undefined);
        assert.equal(networksFor("10.0.0.0/22", 257).pods, "10.244.0.0/15");
        assert.equal(networksFor("10.245.0.0/22", 300).pods, "10.246.0.0/15");
    });

    it("are left to validation if the hosts' network is invalid or leaves no free range", () => {
        for (const hosts of ["", "10.0.0.1/24", "0.0.0.0/0"]) assert.deepEqual(networksFor(hosts, 6), { hosts });
    });

    for (const [place, network, [first, second, third, endpoint]] of [
        [
            "in the default Service network",
            "10.100.0.0/24",
            ["10.100.0.21", "10.100.0.22", "10.100.0.23", "10.100.0.10"],
        ],
        ["in the default pod network", "10.244.1.0/24", ["10.244.1.21", "10.244.1.22", "10.244.1.23", "10.244.1.10"]],
        ["far apart", "10.0.0.0/9", ["10.1.0.21", "10.99.0.22", "10.99.0.23", "10.1.0.10"]],
    ] as const) {
        it(`pass a preview with hosts ${place}`, () => {
            const hosts = {
                loadBalancers: "control-planes",
                controlPlanes: `${first} ${second} ${third}`,
                workers: "",
            };
            const others = { stack: "prod", name: "prod", sshUser: "root", sshPort: "22" };
            assert.deepEqual(
                problemsOf({ ...hosts, ...others, endpoint, network, snapshotStore: "" }, () => true),
                [],
            );
        });
    }
});
