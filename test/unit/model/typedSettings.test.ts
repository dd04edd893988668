import assert from "node:assert/strict";
import { clusterWarnings } from "../../../model/clusterWarnings";
import { refuses } from "./refusals";
import { configWith } from "./sampleConfig";

const set = (settings) => (input) => void Object.assign(input, settings);
const configOf = (settings) => configWith(set(settings));
const kubelet = (extraConfig) => ({ kubelet: { extraConfig } });
const warningsOf = (settings) => clusterWarnings(configOf(settings)).map(({ path, message }) => `${path}: ${message}`);

describe("kubelet fields", () => {
    for (const [written, meant] of [
        [{ maxPods: "200" }, { maxPods: 200 }],
        [{ serializeImagePulls: "false" }, { serializeImagePulls: false }],
        [{ imageMaximumGCAge: "7d" }, { imageMaximumGCAge: "604800s" }],
        [{ imageMaximumGCAge: "30d" }, { imageMaximumGCAge: "2592000s" }],
        [{ streamingConnectionIdleTimeout: 0 }, { streamingConnectionIdleTimeout: "0s" }],
        [{ systemReserved: { cpu: 1 } }, { systemReserved: { cpu: "1" } }],
        [{ featureGates: { A: "true" } }, { featureGates: { A: true } }],
        [{ allowedUnsafeSysctls: "a, b" }, { allowedUnsafeSysctls: ["a", "b"] }],
        [{ userNamespaces: { idsPerPod: "65536" } }, { userNamespaces: { idsPerPod: 65536 } }],
    ]) {
        it(`are converted to their type: ${JSON.stringify(written)}`, () => {
            const settings = { ...kubelet(written), pools: [{ name: "default", kubelet: written }] };
            const config = configOf(settings);
            assert.deepEqual([config.kubelet.extraConfig, config.pools[0]!.kubelet], [meant, meant]);
            assert.deepEqual(warningsOf(settings), []);
        });
    }

    it("that kubelet can read stay as they are written, in their order", () => {
        const fields = {
            syncFrequency: "1m30s",
            cpuCFSQuotaPeriod: "500us",
            reservedSystemCPUs: "0",
            maxPods: 253,
            evictionHard: { "memory.available": "5%" },
            logging: { verbosity: 2 },
            resolvConf: null,
        };
        assert.equal(JSON.stringify(configOf(kubelet(fields)).kubelet.extraConfig), JSON.stringify(fields));
        assert.deepEqual(warningsOf(kubelet(fields)), []);
    });
});

describe("a flag that takes a list", () => {
    it("loses the spaces around its commas, and other flags keep them", () => {
        const extraArgs = { "enable-admission-plugins": "A, B ,C", "runtime-config": "a=true, b=true" };
        assert.deepEqual(configOf({ apiServer: { extraArgs } }).apiServer.extraArgs, {
            ...extraArgs,
            "enable-admission-plugins": "A,B,C",
        });
    });

    it("is validated without them", () => {
        const extraArgs = { "disable-admission-plugins": "A, PodSecurity" };
        refuses(set({ apiServer: { extraArgs } }), ["apiServer.extraArgs.disable-admission-plugins"], /PodSecurity/);
    });
});

describe("the preview warns", () => {
    for (const [settings, expected] of [
        [kubelet({ maxpods: 200 }), /^kubelet\.extraConfig\.maxpods: .*did you mean maxPods\?/],
        [kubelet({ constructor: 1 }), /^kubelet\.extraConfig\.constructor: is not a known field/],
        [kubelet({ memorySwap: { swapbehavior: "a" } }), /memorySwap\.swapbehavior: .*did you mean swapBehavior/],
        [kubelet({ maxPods: "many" }), /^kubelet\.extraConfig\.maxPods: .*write a whole number/],
        [kubelet({ syncFrequency: 60 }), /syncFrequency: .*write a duration/],
        [kubelet({ evictionHard: "memory.available<5%" }), /evictionHard: .*write a map/],
        [{ pools: [{ name: "default", kubelet: { maxPods: "500" } }] }, /^pools\[0]\.kubelet\.maxPods: .*253/],
        [{ pools: [{ name: "gpu" }] }, /^pools\[0]: .*pool: gpu/],
        [{ apiServer: { extraArgs: { "event-ttl": "7d" } } }, /^apiServer\.extraArgs\.event-ttl: .*604800s/],
        [{ etcd: { extraArgs: { "log-outputs": "stderr, a" } } }, /^etcd\.extraArgs\.log-outputs: .*space/],
    ] as const) {
        it(`about ${JSON.stringify(settings)}`, () => {
            const [first = "", ...others] = warningsOf(settings);
            assert.match(first, expected);
            assert.deepEqual(others, []);
        });
    }

    it("not about maxPods if another CNI plugin assigns the addresses", () => {
        const network = { hosts: "10.89.0.0/24", mode: "none" };
        assert.deepEqual(warningsOf({ ...kubelet({ maxPods: 500 }), network }), []);
    });
});
