import assert from "node:assert/strict";
import { UNINITIALIZED_TAINT } from "../../../model/cluster/nodeSettings";
import { clusterWarnings } from "../../../model/clusterWarnings";
import { servingSteps } from "../../../steps/cluster/servingSteps";
import { renderPrepare, SYSCTL_FILE } from "../../../steps/host/prepareScript";
import { renderAddons } from "../../../steps/network/addonsScript";
import { configWith } from "./sampleConfig";

const withKeys = (keys) => configWith((input) => Object.assign(input, keys));
const withPool = (keys) => withKeys({ pools: [{ name: "default", ...keys }] });
const prepare = (config, name) =>
    renderPrepare(
        config.hosts.find((host) => host.name === name),
        config,
    );
const warnings = (config) => clusterWarnings(config).map(({ path }) => path);
const EXTERNAL = { kubeletExtraArgs: { "cloud-provider": "external" } };

describe("the settings of a pool and of control planes", () => {
    for (const [keys, expected] of [
        [{ packages: ["curl-"] }, /packages\[0]: is not a package name/],
        [{ packages: ["containerd.io"] }, /packages\[0]: conflicts/],
        [{ kernelModules: ["rbd single_major=Y"] }, /kernelModules\[0]: is not the name of a kernel module/],
        [{ sysctls: { swappiness: 1 } }, /sysctls.*swappiness.*: is not the name of a sysctl/],
        [{ sysctls: { "vm.swappiness": true } }, /sysctls.*vm.swappiness.*: write a whole number/],
        [{ sysctls: { "vm.swappiness": "1\nvm.b = 2" } }, /sysctls.*vm.swappiness.*: write a whole number/],
        [{ sysctls: { "net.ipv4.ip_forward": 0 } }, /sysctls.*ip_forward.*: is managed by quorate/],
        [{ kubeletExtraArgs: { "--v": 2 } }, /kubeletExtraArgs.*: is not a flag name/],
        [{ kubeletExtraArgs: { v: "$HOME" } }, /kubeletExtraArgs.v: write a number/],
        [{ kubeletExtraArgs: { "node-ip": "10.0.0.1" } }, /node-ip.*: is managed by quorate; use hosts\[]\.address/],
        [{ kubeletExtraArgs: { "node-labels": "a=b" } }, /node-labels.*: .*use pools\[]\.labels/],
        [{ kubeletExtraArgs: { "provider-id": "a://1" } }, /provider-id.*: differs for each node/],
        [{ kubeletExtraArgs: { "max-pods": 5 } }, /max-pods.*: is a field .* set maxPods/],
        [{ kubeletExtraArgs: { "reserved-cpus": "0-1" } }, /set reservedSystemCPUs/],
        [{ kubeletExtraArgs: { "cloud-provider": "aws" } }, /cloud-provider.*: .*write external/],
    ] as const) {
        it(`are refused with ${JSON.stringify(keys)}`, () => {
            assert.throws(() => withPool(keys), expected);
            assert.throws(() => withKeys({ controlPlanes: keys }), expected);
        });
    }

    it("reach only their own hosts", () => {
        const config = configWith((input) => {
            input.pools = ["default", "gpu"].map((name) => ({ name, packages: [`of-${name}`] }));
            input.controlPlanes = { packages: ["of-control-planes"] };
            input.hosts.at(-1)!.pool = "gpu";
        });
        const poolPackages = (name) =>
            (prepare(config, name).settings!["packages"] as string[]).filter((one) => /^of-/.test(one));
        assert.deepEqual(["lb1", "cp1", "w1", "w3"].map(poolPackages), [
            [],
            ["of-control-planes"],
            ["of-default"],
            ["of-gpu"],
        ]);
    });

    it("replace quorate's limits, and may repeat its fixed values", () => {
        const config = withPool({ sysctls: { "fs.inotify.max_user_watches": 2e6, "net.ipv4.ip_forward": "1" } });
        const { content } = prepare(config, "w1").files!.find(({ path }) => path === SYSCTL_FILE)!;
        assert.doesNotMatch(content, /max_user_watches/);
        assert.match(content, /ip_forward = 1/);
    });

    it("make pulumi up wait for a run", () => {
        const [before, after] = [{}, EXTERNAL].map(withPool).map((config) => servingSteps(config, config.hosts[2]!, 0));
        assert.notEqual(after, before);
    });

    it("let CoreDNS start before a cloud controller manager", () => {
        const tolerates = (keys) => JSON.stringify(renderAddons(withPool(keys))).includes(UNINITIALIZED_TAINT);
        assert.deepEqual([{}, EXTERNAL].map(tolerates), [false, true]);
    });

    it("warn that a cloud's addresses need another approver", () => {
        const withPreset = (preset) => warnings(withKeys({ controlPlanes: EXTERNAL, security: { preset } }));
        assert.deepEqual(["hardened", "none"].map(withPreset), [["controlPlanes.kubeletExtraArgs.cloud-provider"], []]);
    });

    it("warn about a reservation that is not a quantity", () => {
        const config = withPool({ kubelet: { systemReserved: { cpu: 1, memory: "1GB" } } });
        assert.deepEqual(warnings(config), ["pools[0].kubelet.systemReserved.memory"]);
    });
});
