import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { readClusterSettings } from "../../../components/cluster/settings/config";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { configWith, inputWith } from "../model/sampleConfig";

const KEY = "-----BEGIN PRIVATE KEY-----\nhunter2";

function read(secretFiles: unknown, settings = {}) {
    const text = typeof secretFiles === "string" ? secretFiles : JSON.stringify(secretFiles);
    pulumi.runtime.setAllConfig({ "quorate:secretFiles": text });
    const input = inputWith((cluster) => Object.assign(cluster, settings));
    return readClusterSettings(clusterInventory(configWith(), "sha256:0a"), { cluster: input }).config;
}

describe("quorate:secretFiles", () => {
    after(() => pulumi.runtime.setAllConfig({}));

    it("adds to a component's files, for its flags to name, and may hold a private key", () => {
        const apiServer = { extraArgs: { a: "/etc/kubernetes/extra/a.key" }, files: { b: "text" } };
        const config = read({ apiServer: { "a.key": KEY }, scheduler: { c: "token" } }, { apiServer });
        assert.deepEqual(config.apiServer.files, { "a.key": KEY, b: "text" });
        assert.deepEqual(config.scheduler, { files: { c: "token" } });
        assert.equal(config.controllerManager, undefined);
    });

    it("is refused without its content being shown", () => {
        for (const wrong of [KEY, { kubelet: { a: KEY } }, { etcd: { "../a": KEY } }, { etcd: { a: { key: KEY } } }])
            assert.throws(() => read(wrong), /^(?![^]*hunter2)ConfigError: quorate:secretFiles: 1 problem/);
    });
});
