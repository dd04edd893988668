import assert from "node:assert/strict";
import { parseProtobuf } from "../../../../../../maintenance/adapters/kubernetes/protobuf/envelope";
import { NODE } from "../../../../../../maintenance/adapters/kubernetes/protobuf/nodeMessage";
import { protobufAnswer, protobufOf } from "../../../../../fakes/kubernetesProtobuf";

const read = (object: object) =>
    parseProtobuf(protobufAnswer({ apiVersion: "v1", kind: "Node" }, protobufOf("Node", object)), NODE);

/** Everything that is read of a node. */
const node = {
    metadata: {
        name: "w1",
        labels: { "kubernetes.io/hostname": "w1", "node-role.kubernetes.io/worker": "" },
        annotations: { "quorate.dev/cordoned-by-run": "r-1" },
    },
    spec: {
        unschedulable: true,
        taints: [
            { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" },
            { key: "pool", value: "fast", effect: "NoExecute" },
        ],
    },
    status: {
        allocatable: { cpu: "32", memory: "131072000Ki" },
        conditions: [{ type: "Ready", status: "False", message: "container runtime is down" }],
        nodeInfo: { bootID: "b-1", kubeletVersion: "v1.36.3", containerRuntimeVersion: "containerd://2.4.2" },
    },
};

describe("a node in protobuf", () => {
    it("reads as it does in JSON", () => assert.deepEqual(read(node), node));

    it("is read without its images and the conditions that nobody judges", () => {
        const { status } = node;
        const images = [{ names: ["registry.example.com/web:1"], sizeBytes: 84_120_331 }];
        const conditions = [{ type: "DiskPressure", status: "False" }, ...status.conditions];
        assert.deepEqual(read({ ...node, status: { ...status, images, conditions } }), node);
    });

    it("is schedulable and has no taints where the API server writes none", () => {
        assert.deepEqual(read({ metadata: { name: "w1" } }), {
            metadata: { name: "w1" },
            spec: {},
            status: { nodeInfo: {} },
        });
    });
});
