import assert from "node:assert/strict";
import type { NodeControl, NodeLocalPods } from "../../../maintenance/ports/nodes";
import { openNodeControl } from "../../../maintenance/adapters/kubernetes/nodeControl";
import { list, startRebootApi, type RebootApi } from "./rebootApi";

const MIRROR = { annotations: { "kubernetes.io/config.mirror": "" } };

function pod(container: string, ready: "True" | "False", change: object = {}) {
    return {
        metadata: {
            name: "flannel-1",
            namespace: "kube-system",
            uid: "u-1",
            ownerReferences: [{ kind: "DaemonSet", name: "flannel", controller: true, apiVersion: "v1", uid: "d" }],
            ...change,
        },
        spec: { nodeName: "w1", containers: [] },
        status: {
            phase: "Running",
            conditions: [{ type: "Ready", status: ready }],
            containerStatuses: [{ name: "c", containerID: container }],
        },
    };
}

/** A pod that is not running any more. */
function finished(name: string, status: object, change: object = {}) {
    return { ...pod("c-0", "False", { name, uid: name, ...change }), status: { phase: "Failed", ...status } };
}

const flannel = (generation = 1) => ({ metadata: { name: "flannel", namespace: "kube-system", uid: "d", generation } });

const slice = (ready: boolean) => ({
    metadata: { name: "s", namespace: "kube-system" },
    addressType: "IPv4",
    endpoints: [{ addresses: [], conditions: { ready }, targetRef: { uid: "u-1", name: "flannel-1" } }],
});

describe("a node's DaemonSet and static pods over the Kubernetes API", () => {
    let pods: object[];
    let slices: object[];
    let daemonSets: object[];
    let server: RebootApi;
    let nodes: NodeControl;

    beforeEach(async () => {
        pods = [];
        slices = [];
        daemonSets = [flannel()];
        server = await startRebootApi(({ method, path }) => {
            if (method === "DELETE") return { body: {} };
            if (path === "/api/v1/pods") return list(...pods);
            return path.endsWith("/daemonsets") ? list(...daemonSets) : list(...slices);
        });
        nodes = openNodeControl(server.api);
    });
    afterEach(() => server.close());

    /** Returns what is reported as unready for these pods. */
    const unready = async (seen: object[], before?: NodeLocalPods) => {
        pods = seen;
        return (await nodes.unreadyLocalPods("w1", before)).join("; ");
    };

    const listLocalPods = async (...seen: object[]) => {
        pods = seen;
        return nodes.nodeLocalPods("w1");
    };

    it("are listed with their containers while they run", async () => {
        const work = await listLocalPods(
            pod("c-1", "True"),
            pod("c-2", "True", { name: "etcd-w1", ...MIRROR }),
            pod("c-3", "True", { ownerReferences: [] }),
            finished("flannel-0", {}),
        );
        assert.deepEqual(work, {
            daemonSets: [{ name: "kube-system/flannel", uid: "d", generation: 1 }],
            staticPods: ["kube-system/etcd-w1"],
            containers: ["c-1", "c-2"],
        });
    });

    it("are ready with containers of this boot and ready endpoints, whatever the clocks say", async () => {
        slices = [slice(true)];
        assert.equal(await unready([pod("c-2", "True")], await listLocalPods(pod("c-1", "True"))), "");
    });

    it("are not ready while they show containers from before the boot", async () => {
        const before = await listLocalPods(pod("c-1", "True"));
        assert.equal(
            await unready([pod("c-1", "True")], before),
            "kube-system/flannel-1 still reports its status from before the reboot",
        );
        assert.equal(await unready([pod("c-1", "True")]), "");
    });

    it("are waited for while they or their endpoints are not ready, or while they are replaced", async () => {
        assert.match(await unready([pod("c-2", "False")]), /flannel-1 is not ready/);
        assert.match(await unready([pod("c-2", "True", { deletionTimestamp: "x" })]), /is being replaced/);
        slices = [slice(false)];
        assert.match(await unready([pod("c-2", "True")]), /not a ready endpoint yet/);
    });

    it("are missing once they have terminated, until they are replaced", async () => {
        const ended = finished("flannel-1", { reason: "Terminated" });
        assert.equal(await unready([ended]), "kube-system/flannel-1 has terminated");
        assert.equal(await unready([ended, pod("c-2", "True", { name: "flannel-2", uid: "u-2" })]), "");
        const scheduler = pod("c-2", "True", { name: "kube-scheduler-w1", uid: "u-2", ...MIRROR });
        assert.equal(await unready([finished("etcd-w1", {}, MIRROR), scheduler]), "kube-system/etcd-w1 has terminated");
    });

    it("are missing if they are gone, or not yet bound to the node", async () => {
        const before = await listLocalPods(pod("c-1", "True"), pod("c-2", "True", { name: "etcd-w1", ...MIRROR }));
        pods = [];
        assert.deepEqual(await nodes.missingLocalPods("w1", before), [
            "DaemonSet kube-system/flannel has no pod on the node",
            "kube-system/etcd-w1 is missing",
        ]);
    });

    it("are not missing if the exclusion from remediation has removed them", async () => {
        const key = "remediation.medik8s.io/exclude-from-remediation";
        const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: "NotIn", values: ["true"] }] }];
        const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
        daemonSets = [{ ...flannel(), spec: { template: { spec: { affinity } } } }];
        const before = await listLocalPods(pod("c-1", "True", { deletionTimestamp: "x" }));
        pods = [];
        assert.deepEqual(await nodes.missingLocalPods("w1", before), []);
    });

    it("are not missing if they were replaced, or their DaemonSet was deleted or changed during the reboot", async () => {
        const before = await listLocalPods(pod("c-1", "True"));
        pods = [pod("c-2", "False", { name: "flannel-2", uid: "u-2" })];
        assert.deepEqual(await nodes.missingLocalPods("w1", before), []);
        pods = [];
        for (const changed of [[flannel(2)], []]) {
            daemonSets = changed;
            assert.deepEqual(await nodes.missingLocalPods("w1", before), []);
        }
    });

    it("do not count when a drain moves them", async () => {
        assert.equal(await unready([pod("c-1", "False", { ownerReferences: [] })]), "");
    });

    it("are deleted only if the shutdown has stopped them", async () => {
        pods = [
            finished("terminated", { reason: "Terminated" }),
            finished("rejected", { reason: "NodeShutdown" }),
            finished("evicted", { reason: "Evicted" }),
            finished("static", { reason: "Terminated" }, MIRROR),
            finished("of-a-job", { reason: "Terminated" }, { ownerReferences: [] }),
            pod("c-1", "True"),
        ];
        assert.deepEqual(await nodes.removeEnded("w1"), ["kube-system/terminated", "kube-system/rejected"]);
        const deletions = server.requests.filter(({ method }) => method === "DELETE");
        assert.deepEqual(
            deletions.map(({ path, body }) => [path.split("/").at(-1), body["preconditions"]]),
            [
                ["terminated", { uid: "terminated" }],
                ["rejected", { uid: "rejected" }],
            ],
        );
    });
});
