import assert from "node:assert/strict";
import { Writer } from "protobufjs";
import { parseProtobuf } from "../../../../../../maintenance/adapters/kubernetes/protobuf/envelope";
import { LISTS } from "../../../../../../maintenance/adapters/kubernetes/protobuf/lists";
import { POD } from "../../../../../../maintenance/adapters/kubernetes/protobuf/podMessage";
import { protobufAnswer, protobufOf } from "../../../../../fakes/kubernetesProtobuf";

const TYPE = { apiVersion: "v1", kind: "Pod" };
const read = (object: object, more: Uint8Array = Buffer.of()) =>
    parseProtobuf(protobufAnswer(TYPE, Buffer.concat([protobufOf("Pod", object), more])), POD);
const readList = (list: Writer) =>
    parseProtobuf(protobufAnswer(TYPE, Buffer.from(list.finish())), LISTS["v1/pods"]!).items;

const requirement = { key: "disk", operator: "In", values: ["ssd", "nvme"] };
const terms = [{ matchExpressions: [requirement] }, { matchFields: [{ ...requirement, key: "metadata.name" }] }];
const labelSelector = { matchLabels: { app: "web" }, matchExpressions: [requirement] };
const apart = { labelSelector, namespaces: ["shop"], topologyKey: "zone", namespaceSelector: {} };
const spread = { maxSkew: 2, topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule", labelSelector };
const owner = { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web-5f", uid: "u-2", controller: true };

/** Everything that is read of a pod. */
const pod = {
    metadata: {
        name: "web-1",
        namespace: "shop",
        uid: "u-1",
        deletionTimestamp: "2026-12-01T10:02:11Z",
        labels: { app: "web", "shop.example/städte": "köln", empty: "" },
        annotations: { "kubernetes.io/config.mirror": "für köln ".repeat(1000) },
        ownerReferences: [owner],
        finalizers: ["example.com/hold", "example.com/more"],
    },
    spec: {
        volumes: [
            { name: "data", persistentVolumeClaim: { claimName: "data-web-1" } },
            { name: "scratch", ephemeral: {} },
        ],
        containers: [
            { resources: { requests: { cpu: "100m", memory: "1Gi" } }, ports: [{ hostPort: 80, containerPort: 8080 }] },
        ],
        initContainers: [{ restartPolicy: "Always", resources: { requests: { cpu: "10m" } } }],
        nodeSelector: { pool: "fast" },
        nodeName: "w1",
        terminationGracePeriodSeconds: 3600,
        hostNetwork: true,
        affinity: {
            nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: terms } },
            podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] },
        },
        tolerations: [{ key: "a", operator: "Equal", value: "b", effect: "NoExecute" }, { operator: "Exists" }],
        overhead: { memory: "120Mi" },
        resources: { requests: { cpu: "2" } },
        topologySpreadConstraints: [{ ...spread, nodeTaintsPolicy: "Honor" }, spread],
    },
    status: {
        phase: "Failed",
        reason: "NodeShutdown",
        conditions: [{ type: "Ready", status: "False" }],
        containerStatuses: [{ containerID: "containerd://1" }],
    },
};

describe("a pod in protobuf", () => {
    it("reads as it does in JSON", () => assert.deepEqual(read(pod), pod));

    it("has only what is judged of its annotations, conditions and volumes", () => {
        const { metadata, spec, status } = pod;
        const more = {
            metadata: { ...metadata, annotations: { first: "1", ...metadata.annotations, note: "long ".repeat(1000) } },
            spec: { ...spec, volumes: [{ name: "config", configMap: { name: "web" } }, ...spec.volumes] },
            status: { ...status, conditions: [{ type: "PodScheduled", status: "True" }, ...status.conditions] },
        };
        assert.deepEqual(read(more), pod);
        assert.deepEqual(read({ metadata: { name: "web-1", annotations: { note: "x" } } }).metadata, { name: "web-1" });
    });

    it("has nothing where the API server writes an empty text, a zero or no", () => {
        const ports = [{ containerPort: 80 }];
        const pending = { metadata: { name: "web-1" }, spec: { containers: [{ ports, resources: {} }] }, status: {} };
        assert.deepEqual(read(pending), pending);
    });

    it("may have containers that are equal, and others of the same length", () => {
        const [one, other] = ["100m", "200m"].map((cpu) => ({ resources: { requests: { cpu } } }));
        const spec = { containers: [one, one, other, one] };
        assert.deepEqual(read({ spec }).spec, spec);
    });

    it("is itself in a list, after a replica and after one that differs in a byte", () => {
        const labels = { ...pod.metadata.labels, app: "wex" };
        const tolerations = pod.spec.tolerations.slice(0, 1);
        const other = { ...pod, metadata: { ...pod.metadata, labels }, spec: { ...pod.spec, tolerations } };
        const pods = [pod, pod, other, pod];
        const list = new Writer();
        for (const one of pods) list.uint32(18).bytes(protobufOf("Pod", one));
        assert.deepEqual(readList(list), pods);
    });

    it("may have the values of one field apart from each other, which are not its replica's then", () => {
        const entry = (writer: Writer, key: string) => writer.uint32(90).fork().uint32(10).string(key).ldelim();
        const list = new Writer();
        for (const more of [[], ["b"], []]) {
            entry(list.uint32(18).fork().uint32(10).fork(), "a").uint32(10).string("web");
            for (const key of more) entry(list, key);
            list.ldelim().ldelim();
        }
        const labels = readList(list)?.map(({ metadata }) => metadata?.labels);
        assert.deepEqual(labels, [{ a: "" }, { a: "", b: "" }, { a: "" }]);
    });

    it("has begun when its kubelet has said when", () => {
        const started = read({ status: { startTime: "2026-12-01T10:02:11Z" } });
        assert.notEqual(started.status?.startTime, undefined);
    });

    it("may have fields of any kind that nobody knows yet", () => {
        const news = new Writer()
            .uint32(801)
            .fixed64(1)
            .uint32(805)
            .fixed32(1)
            .uint32(800)
            .uint64(2 ** 40);
        assert.deepEqual(read(pod, news.uint32(802).string("new").finish()), pod);
    });

    it("is refused when it is cut off", () => {
        const answer = protobufAnswer(TYPE, protobufOf("Pod", pod));
        assert.throws(() => parseProtobuf(answer.subarray(0, -100), POD), /^RangeError: protobuf of \d+ bytes ends/);
    });
});
