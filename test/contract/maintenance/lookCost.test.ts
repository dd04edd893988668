import assert from "node:assert/strict";
import { openNodeControl } from "../../../maintenance/adapters/kubernetes/nodeControl";
import { list, startRebootApi, type ReceivedRequest, type RebootApi } from "./rebootApi";
import { evictable } from "../../../maintenance/drain/evictablePods";

const controlledBy = (kind: string, name: string) => ({
    ownerReferences: [{ kind, name, uid: `uid-${name}`, controller: true, apiVersion: "apps/v1" }],
});
const pod = (name: string, set: string) => ({
    metadata: { name, namespace: "shop", uid: `uid-${name}`, ...controlledBy("ReplicaSet", set) },
    spec: { nodeName: "w1", containers: [{ name: "c", resources: { requests: { cpu: "1" } } }] },
    status: { phase: "Running" },
});
const replicaSet = (name: string, parent: object = {}) => ({ metadata: { name, uid: `uid-${name}`, ...parent } });
const node = { metadata: { name: "w1" }, spec: {}, status: { allocatable: { cpu: "4", memory: "1Gi", pods: "8" } } };

describe("querying a large cluster over the Kubernetes API", () => {
    let pods: object[];
    let sets: object[];
    let server: RebootApi;

    beforeEach(async () => {
        pods = [pod("web-1", "web-a"), pod("web-2", "web-a"), pod("api-1", "api-a")];
        sets = [replicaSet("web-a", controlledBy("Deployment", "web")), replicaSet("api-a")];
        server = await startRebootApi(({ path, query }) => {
            if (path.endsWith("/nodes")) return list(node);
            if (path.endsWith("/pods")) return list(...pods);
            const name = query.get("fieldSelector")?.replace("metadata.name=", "");
            return list(...sets.filter((set) => (set as typeof node).metadata.name === name));
        });
    });
    afterEach(() => server.close());

    const requests = () =>
        server.requests.map(
            ({ path, query }: ReceivedRequest) => `${path.split("/").at(-1)} ${query.get("fieldSelector") ?? "all"}`,
        );
    const owners = async () => (await evictable(server.reads, ["w1"])).map(({ owner }) => owner);

    it("reads the pods of one node and their own ReplicaSets, each once and without its template", async () => {
        assert.deepEqual(await owners(), ["Deployment/web", "Deployment/web", "ReplicaSet/api-a"]);
        assert.deepEqual(requests().sort(), [
            "pods spec.nodeName=w1",
            "replicasets metadata.name=api-a",
            "replicasets metadata.name=web-a",
        ]);
        const forms = server.requests.filter(({ path }) => path.endsWith("/replicasets")).map(({ accept }) => accept);
        assert.ok(forms.every((form) => form?.includes("as=PartialObjectMetadataList")));
    });

    it("sees a ReplicaSet that was adopted, and a pod that appeared, since the previous query", async () => {
        await evictable(server.reads, ["w1"]);
        sets = [replicaSet("web-a", controlledBy("Deployment", "shop")), replicaSet("api-a")];
        pods.push(pod("api-2", "api-a"));
        const found = await evictable(server.reads, ["w1"]);
        assert.deepEqual(
            found.map(({ name, owner }) => `${name} ${owner}`),
            ["web-1 Deployment/shop", "web-2 Deployment/shop", "api-1 ReplicaSet/api-a", "api-2 ReplicaSet/api-a"],
        );
    });

    it("reads no pods for the state of nodes, and then assumes no free capacity", async () => {
        const nodes = openNodeControl(server.api);
        const [found] = await nodes.list({ withRequests: false });
        assert.deepEqual([found?.requested, found?.freePodSlots], [{ cpu: Infinity, memory: Infinity }, 0]);
        assert.deepEqual(requests(), ["nodes all"]);
        const [node1] = await nodes.list();
        assert.deepEqual([node1?.requested, node1?.freePodSlots], [{ cpu: 3000, memory: 0 }, 5]);
    });
});
