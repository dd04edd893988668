import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { type Case, type Change, refusals } from "./refusals";
import { configWith } from "./sampleConfig";

type Pool = NonNullable<ClusterConfigInput["pools"]>[number];
type Taint = NonNullable<Pool["taints"]>[number];

const pool =
    (...pools: Partial<Pool>[]): Change =>
    (input) =>
        (input.pools = pools.map((one, index) => ({ name: `pool-${index}`, ...one })));
const taint = (...taints: Partial<Taint>[]): Change =>
    pool({ taints: taints.map((one) => ({ key: "gpu", effect: "NoSchedule", ...one })) });
const label = (key: string, value = ""): Change => pool({ labels: { [key]: value } });

describe("a pool's taints", () => {
    refusals([
        [
            "a key with a space",
            taint({ key: "gpu only" }),
            "pools[0].taints[0].key",
            /"gpu only" is not a valid key.*use/,
        ],
        [
            "a key with two prefixes",
            taint({ key: "a/b/c" }),
            "pools[0].taints[0].key",
            /"a\/b\/c" is not a valid key.*use/,
        ],
        ["an empty key", taint({ key: "" }), "pools[0].taints[0].key", /"" is not a valid key/],
        ["a key of 64 characters", taint({ key: "g".repeat(64) }), "pools[0].taints[0].key", /at most 63/],
        ["a prefix in capitals", taint({ key: "Example.org/gpu" }), "pools[0].taints[0].key", /is not a valid key/],
        [
            "a prefix of 254",
            taint({ key: `${"a.".repeat(126)}aa/gpu` }),
            "pools[0].taints[0].key",
            /is not a valid key/,
        ],
        [
            "a value with a space",
            taint({ value: "two words" }),
            "pools[0].taints[0].value",
            /"two words" is not a valid value/,
        ],
        [
            "the cordon taint as a user's taint",
            taint({ key: "node.kubernetes.io/unschedulable" }),
            "pools[0].taints[0].key",
            /node\.kubernetes\.io\/unschedulable is set by the cluster itself; choose another key/,
        ],
        [
            "a taint that the cluster sets on nodes that are not ready",
            taint({ key: "node.kubernetes.io/not-ready" }),
            "pools[0].taints[0].key",
            /is set by the cluster itself/,
        ],
        [
            "a key that is quorate's",
            taint({ key: "quorate.dev/gpu" }),
            "pools[0].taints[0].key",
            /quorate\.dev\/gpu is reserved for quorate/,
        ],
        [
            "the same taint twice, whatever its value",
            taint({ value: "a" }, { key: "other" }, { value: "b" }),
            "pools[0].taints[2]",
            /gpu with NoSchedule duplicates pools\[0\]\.taints\[0\]; Kubernetes keeps one/,
        ],
    ]);

    it("may have one key with two effects, a prefix of 253, a name of 63, and no value", () => {
        const key = `${"a.".repeat(126)}a/${"G".repeat(63)}`;
        configWith(taint({ key }, { key, effect: "NoExecute" }, { key: "example.org/a_B.c-1", value: "v1.2_x" }));
    });
});

describe("a pool's labels", () => {
    refusals([
        ["a key with a space", label("gpu only"), "pools[0].labels.gpu only", /"gpu only" is not a valid key.*use/],
        ["a key that ends in a dot", label("gpu."), "pools[0].labels.gpu.", /is not a valid key/],
        [
            "a value of 64 characters",
            label("gpu", "v".repeat(64)),
            "pools[0].labels.gpu",
            /is not a valid value.*at most 63/,
        ],
        ["a value with a slash", label("gpu", "a/b"), "pools[0].labels.gpu", /"a\/b" is not a valid value/],
        [
            "a key that is quorate's",
            label("quorate.dev/pool", "gpu"),
            "pools[0].labels.quorate.dev/pool",
            /quorate\.dev\/pool is reserved for quorate; choose another key/,
        ],
        ...[
            "kubernetes.io/hostname",
            "kubernetes.io/arch",
            "node-role.kubernetes.io/control-plane",
            "node-role.kubernetes.io/ingress",
        ].map((key): Case => [
            `${key}, which says something else of each node`,
            label(key, "x"),
            `pools[0].labels.${key}`,
            /is set by the cluster itself; choose another key/,
        ]),
    ]);

    it("may be in the user's domains and in Kubernetes' own", () => {
        configWith(label("example.org/purpose", "ingress"));
        configWith(label("topology.kubernetes.io/zone", "rack-a"));
        configWith(label("node-role.kubernetes.io/gpu"));
    });
});
