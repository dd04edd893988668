import assert from "node:assert/strict";
import { parseInventory } from "../../../model/inventory";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { verifiedConfig } from "../../../steps/cluster/verifyScript";
import { proxyEnvironment } from "../../../steps/proxy";
import { configWith } from "./sampleConfig";

const RACK = "192.168.7.0/24";
const hostNamed = (input, name) => input.hosts.find((host) => host.name === name);
const withRack = (name, change = (_input) => {}) =>
    configWith((input) => {
        Object.assign(input.network, { additionalHosts: [RACK], mode: "vxlan" });
        hostNamed(input, name).address = "192.168.7.5";
        change(input);
    });

describe("hosts in several networks", () => {
    it("are accepted with vxlan, and bypass the proxy", () => {
        const config = withRack("w1", (input) => (input.proxy = { https: "http://proxy.example:3128" }));
        assert.match(proxyEnvironment(config).join(), /no_proxy=.*192\.168\.7\.0\/24/);
    });

    it("are refused with host-gw", () =>
        assert.throws(
            () => withRack("w1", (input) => (input.network.mode = "host-gw")),
            /network\.mode: .*write vxlan/,
        ));

    it("exclude the load balancers, which share the VIP", () =>
        assert.throws(() => withRack("lb1"), /hosts\[0]\.address: .*must be in the network of the VIP/));

    it("must not overlap the pod network", () =>
        assert.throws(
            () => withRack("w1", (input) => (input.network.pods = "192.168.0.0/16")),
            /network\.pods: .* overlaps network\.additionalHosts\[0]/,
        ));
});

describe("a host with its own SSH address", () => {
    const withHosts = (hosts: Record<string, object>) =>
        configWith((input) =>
            Object.entries(hosts).forEach(([name, keys]) => Object.assign(hostNamed(input, name), keys)),
        );
    const recorded = (config) => parseInventory(clusterInventory(config, "sha256:0a"));

    it("has it in the inventory, next to the node's address", () => {
        const inventory = recorded(withHosts({ w1: { sshAddress: "w1.mgmt.example" } }));
        const { address, ssh } = hostNamed(inventory, "w1");
        assert.deepEqual([address, ssh.address], ["10.89.0.31", "w1.mgmt.example"]);
        assert.equal("address" in hostNamed(inventory, "w2").ssh, false);
    });

    it("keeps the recorded one while its new machine is not verified", () => {
        const before = recorded(withHosts({ w1: { sshAddress: "192.0.2.1" } }));
        const config = withHosts({ w1: { address: "10.89.0.99", sshAddress: "192.0.2.2" } });
        assert.equal(hostNamed(verifiedConfig(config, "verified other", before), "w1").sshAddress, "192.0.2.1");
    });

    it("may share it only with another port", () => {
        const sshAddress = "192.0.2.1";
        withHosts({ w1: { sshAddress }, w2: { sshAddress, sshPort: 2222 } });
        assert.throws(() => withHosts({ w1: { sshAddress }, w2: { sshAddress } }), /\[6]\.sshAddress: .* server of w1/);
    });

    for (const sshAddress of ["192.0.2.256", "root@w1", "w1:22", "", "10.89.0.10", "10.89.0.32"])
        it(`is refused with "${sshAddress}"`, () =>
            assert.throws(() => withHosts({ w1: { sshAddress } }), /hosts\[5]\.sshAddress: /));
});

describe("a host with its own SSH user and port", () => {
    it("has them in the inventory", () => {
        const config = configWith((input) =>
            Object.assign(hostNamed(input, "w1"), { sshUser: "ubuntu", sshPort: 2222 }),
        );
        const login = (name) => hostNamed(clusterInventory(config, "sha256:0a"), name).ssh;
        assert.deepEqual([login("w1").user, login("w1").port, login("w2").port], ["ubuntu", 2222, 22]);
    });

    it("cannot use a port of Kubernetes", () =>
        assert.throws(
            () => configWith((input) => (hostNamed(input, "w1").sshPort = 10250)),
            /sshPort: 10250 is in use on w1/,
        ));
});
