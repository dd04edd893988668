import assert from "node:assert/strict";
import { parseClusterConfig } from "../../../model/clusterConfig";
import { clusterWarnings } from "../../../model/clusterWarnings";
import { configWith, inputWith } from "./sampleConfig";

const top = (keys) => (input) => Object.assign(input, keys);
const network = (keys) => (input) => Object.assign(input.network, keys);
const host = (keys) => (input) => Object.assign(input.hosts[5], keys);

describe("advice for keys and values from other installers", () => {
    for (const [what, change, expected] of [
        ["kubeProxy.mode", top({ kubeProxy: { mode: "ipvs" } }), /always runs in nftables mode/],
        ["kubeProxy.extraArgs", top({ kubeProxy: { extraArgs: {} } }), /kubeProxy\.extraConfig/],
        ["a field of kube-proxy", top({ kubeProxy: { metricsBindAddress: "" } }), /extraConfig\.metricsBindAddress/],
        ["network.mode: cilium", network({ mode: "cilium" }), /network\.mode: .*none to install your own/],
        ["network.plugin", network({ plugin: "cilium" }), /set network\.mode: none/],
        ["sshHost", host({ sshHost: "172.16.0.5" }), /did you mean sshAddress/],
        ["ansible_host", host({ ansible_host: "172.16.0.5" }), /did you mean sshAddress/],
        ["cloudProvider", top({ cloudProvider: "external" }), /pools\[]\.kubeletExtraArgs/],
        ["two audiences in one", top({ apiServer: { apiAudiences: ["a,b"] } }), /example https:\/\/api\.example\.org/],
    ] as const) {
        it(`comes with the refusal of ${what}`, () =>
            assert.throws(() => parseClusterConfig(inputWith(change)), expected));
    }

    const warnings = (keys) => clusterWarnings(configWith(top(keys))).map(({ path, message }) => `${path}: ${message}`);

    it("warns about the audience of AWS", () => {
        const apiAudiences = ["https://api.example.org", "sts.amazonaws.com"];
        assert.match(warnings({ apiServer: { apiAudiences } }).join(), /^apiServer\.apiAudiences\[1]: .*remove it/);
    });

    it("names controlPlanes for a pool without hosts", () => {
        assert.match(warnings({ pools: [{ name: "storage" }] }).join(), /has no host.*controlPlanes/);
    });
});
