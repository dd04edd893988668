import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { parseInventory } from "../../../model/inventory";
import { identityHolder, joiningHosts, refuseUnsafeChanges } from "../../../components/cluster/settings/recorded";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { renderNodes } from "../../../steps/cluster/nodesScript";
import { renderVerify, verifiedConfig } from "../../../steps/cluster/verifyScript";
import { OTHER_HOST_KEY, configWith, hostInput, withExternalEtcd } from "../model/sampleConfig";

type Change = (input: ClusterConfigInput) => unknown;
type HostChange = (host: ClusterConfigInput["hosts"][number]) => unknown;

const changeHosts =
    (names: string, change: HostChange): Change =>
    (input) =>
        input.hosts.filter(({ name }) => names.split(" ").includes(name)).forEach(change);
const newKey: HostChange = (host) => (host.hostKey = OTHER_HOST_KEY);
const newAddress: HostChange = (host) => (host.address = host.address.replace(/\d+$/, "1$&"));
const newInstance: HostChange = (host) => (host.instanceId = "second");
const newName: HostChange = (host) => (host.name += "b");

/** The sample with an instance ID for each host, after the changes. */
const cluster = (...changes: readonly Change[]) =>
    configWith((input) => {
        for (const change of changes) change(input);
        for (const host of input.hosts) host.instanceId ??= "first";
    });
const recorded = (...changes: readonly Change[]) => parseInventory(clusterInventory(cluster(...changes), "sha256:00"));
const preview = (change: Change, base: Change = () => undefined) =>
    refuseUnsafeChanges(cluster(base, change), recorded(base));

const LOST = /--target.*quorate recover.*quorate restore/;

describe("new machines for several hosts", () => {
    afterEach(() => delete process.env["QUORATE_ALLOW_REPLACE"]);

    for (const [what, change] of Object.entries({ newKey, newAddress, newInstance, newName })) {
        it(`are refused if etcd would lose quorum, or no control plane would stay: ${what}`, () => {
            assert.throws(() => preview(changeHosts("cp1 cp2", change)), LOST);
            assert.throws(() => preview(changeHosts("e1 e3", change), withExternalEtcd), LOST);
            assert.throws(() => preview(changeHosts("cp1 cp2 cp3", change), withExternalEtcd), LOST);
        });

        it(`are accepted for one host of each role: ${what}`, () => {
            preview(changeHosts("cp1 w1 lb1", change));
            preview(changeHosts("e1 cp1", change), withExternalEtcd);
        });
    }

    it("are refused without their new addresses and keys, which may be placeholders", () => {
        assert.throws(
            () => preview(changeHosts("cp1 cp2 cp3 w1 w2 w3 lb1 lb2", (host) => [newKey(host), newAddress(host)])),
            ({ message }: Error) => LOST.test(message) && !/10\.89\.|ssh-ed25519/.test(message),
        );
    });

    it("are accepted for a minority of five members", () => {
        const five: Change = (input) =>
            input.hosts.push(hostInput("control-plane", "cp4", 24), hostInput("control-plane", "cp5", 25));
        preview(changeHosts("cp1 cp2", newKey), five);
        assert.throws(() => preview(changeHosts("cp1 cp2 cp3", newKey), five), LOST);
    });

    it("are accepted with new names and addresses, because the previous machines stay until the update finishes", () => {
        preview(changeHosts("cp2 cp3", (host) => [newName(host), newAddress(host)]));
    });

    it("are accepted for the hosts that the operator names after a recovery, and for no others", () => {
        assert.throws(() => preview(changeHosts("cp2 cp3", newKey)), /QUORATE_ALLOW_REPLACE=cp2,cp3/);
        process.env["QUORATE_ALLOW_REPLACE"] = "cp2,cp3";
        preview(changeHosts("cp2 cp3", newKey));
        process.env["QUORATE_ALLOW_REPLACE"] = "w1";
        assert.throws(() => preview(changeHosts("cp2 cp3", newKey)), LOST);
    });

    it("are refused if all load balancers or all workers would be removed before their successors serve", () => {
        assert.throws(() => preview(changeHosts("lb1 lb2", newAddress)), /no load balancer would/);
        assert.throws(() => preview(changeHosts("w1 w2 w3", newAddress)), /no worker would/);
        preview(changeHosts("lb1 lb2 w1 w2 w3", newKey));
    });
});

describe("a machine that is replaced under its name", () => {
    for (const [what, change] of Object.entries({ newAddress, newInstance })) {
        const config = cluster(changeHosts("cp1 w1", change));

        it(`joins, and does not hold the cluster's identity: ${what}`, () => {
            assert.deepEqual([...joiningHosts(config, recorded())], ["cp1", "w1"]);
            assert.equal(identityHolder(config, recorded()).name, "cp2");
        });

        it(`gets its labels and is verified: ${what}`, () => {
            const worker = cluster(changeHosts("w1", change));
            for (const render of [renderNodes, renderVerify]) assert.notDeepEqual(render(worker), render(cluster()));
        });

        it(`stays recorded as the previous machine after an up --target without its steps: ${what}`, () => {
            const seen = renderVerify(cluster()).settings?.["machines"] as string[];
            const output = seen.map((line) => `verified ${line}`).join("\n");
            assert.deepEqual(clusterInventory(verifiedConfig(config, output, recorded()), "sha256:00"), recorded());
        });
    }

    it("is not assumed from an instance ID that is set for the first time, or dropped", () => {
        assert.deepEqual([...joiningHosts(cluster(), clusterInventory(configWith(), "sha256:00"))], []);
        assert.deepEqual([...joiningHosts(configWith(), recorded())], []);
    });

    it("is not assumed from the verification of an earlier version, which has only names and keys", () => {
        const { hosts } = cluster();
        const output = hosts.map(({ name, hostKey }) => `verified ${name} ${hostKey}`).join("\n");
        assert.deepEqual(verifiedConfig(cluster(), output).hosts, hosts);
    });
});
