import assert from "node:assert/strict";
import { Duration } from "../../../model/duration";
import { CORDONED_BY } from "../../../maintenance/ports/nodes";
import { AVOIDED_TAINT, openNodeControl } from "../../../maintenance/adapters/kubernetes/nodeControl";
import { list, refusal, startRebootApi, type FakeResponse, type ReceivedRequest, type RebootApi } from "./rebootApi";

interface TestNode {
    metadata: {
        name: string;
        resourceVersion: string;
        annotations: Record<string, string>;
        labels: Record<string, string>;
    };
    spec: { unschedulable?: boolean; taints?: { key: string; effect: string }[] };
    status: object;
}

function node(change: Partial<TestNode["spec"]> = {}, annotations: Record<string, string> = {}): TestNode {
    return {
        metadata: { name: "w1", resourceVersion: "1", annotations, labels: {} },
        spec: { ...change },
        status: {
            conditions: [{ type: "Ready", status: "True" }],
            nodeInfo: { bootID: "b-1", kubeletVersion: "v1.36.3" },
            allocatable: { cpu: "2", memory: "1Gi" },
        },
    };
}

/** A server that keeps one node and merges patches into it, as the API does. */
class SingleNodeApi {
    others: ((request: ReceivedRequest) => FakeResponse | undefined) | undefined;
    conflicts = 0;

    constructor(readonly node: TestNode) {}

    readonly answer = (request: ReceivedRequest): FakeResponse => {
        const other = this.others?.(request);
        if (other !== undefined) return other;
        if (request.path === "/api/v1/pods") return list();
        if (request.path !== "/api/v1/nodes/w1") return refusal(404, "not found");
        if (request.method === "PATCH") {
            if (this.conflicts-- > 0) return refusal(409, "the object has been modified");
            const { metadata = {}, spec = {} } = request.body as { metadata?: { annotations?: object }; spec?: object };
            for (const field of ["annotations", "labels"])
                for (const [key, value] of Object.entries(metadata[field] ?? {})) {
                    if (value === null) delete this.node.metadata[field][key];
                    else this.node.metadata[field][key] = value;
                }
            Object.assign(this.node.spec, spec);
        }
        return { body: this.node };
    };
}

describe("nodes over the Kubernetes API", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());

    async function open(cluster: SingleNodeApi, deadServers = 0) {
        server = await startRebootApi(cluster.answer, deadServers);
        return openNodeControl(server.api);
    }

    it("cordons in the name of the run, and uncordons what the run has cordoned", async () => {
        const cluster = new SingleNodeApi(node());
        const nodes = await open(cluster);
        await nodes.cordon("w1", "run-1");
        assert.equal((await nodes.node("w1"))?.cordonedByRun, "run-1");
        await nodes.cordon("w1", "run-1");
        await nodes.uncordon("w1", "run-1");
        assert.deepEqual([cluster.node.spec.unschedulable, cluster.node.metadata.annotations], [false, {}]);
    });

    it("removes the cordon's taint with the cordon, and no other", async () => {
        const taints = ["dedicated", "node.kubernetes.io/unschedulable"].map((key) => ({ key, effect: "NoSchedule" }));
        const cluster = new SingleNodeApi(node({ unschedulable: true, taints }, { [CORDONED_BY]: "run-1" }));
        await (await open(cluster)).uncordon("w1", "run-1");
        assert.deepEqual(cluster.node.spec, { unschedulable: false, taints: [taints[0]] });
    });

    it("leaves a node alone that an operator has cordoned (TRAPS 36)", async () => {
        const cluster = new SingleNodeApi(node({ unschedulable: true }));
        const nodes = await open(cluster);
        await nodes.cordon("w1", "run-1");
        await nodes.uncordon("w1", "run-1");
        assert.deepEqual([cluster.node.spec.unschedulable, cluster.node.metadata.annotations], [true, {}]);
        const others = new SingleNodeApi(node({ unschedulable: true }, { [CORDONED_BY]: "run-0" }));
        await server?.close();
        await (await open(others)).uncordon("w1", "run-1");
        assert.equal(others.node.spec.unschedulable, true);
    });

    it("sets and removes the out-of-service taint of a node that is not Ready, and no other taint", async () => {
        const unreachable = { key: "node.kubernetes.io/unreachable", effect: "NoExecute" };
        const cluster = new SingleNodeApi(node({ taints: [unreachable] }));
        const since = "2026-11-21T12:00:00Z";
        cluster.node.status = { conditions: [{ type: "Ready", status: "Unknown", lastTransitionTime: since }] };
        const nodes = await open(cluster);
        await nodes.setOutOfService("w1", true);
        await nodes.setOutOfService("w1", true);
        const taint = { key: "node.kubernetes.io/out-of-service", value: "nodeshutdown", effect: "NoExecute" };
        assert.deepEqual(cluster.node.spec.taints, [unreachable, taint]);
        const { outOfService, notReadySince } = (await nodes.node("w1"))!;
        assert.deepEqual([outOfService, notReadySince], [true, new Date(since)]);
        await nodes.setOutOfService("w1", false);
        assert.deepEqual(cluster.node.spec.taints, [unreachable]);
    });

    describe("the exclusion from remediation", () => {
        const LABEL = "remediation.medik8s.io/exclude-from-remediation";
        const patches = () => server!.requests.filter(({ method }) => method === "PATCH").length;

        it("is set and removed in the same patch as the cordon, so that a kill cannot separate them", async () => {
            const cluster = new SingleNodeApi(node());
            const nodes = await open(cluster);
            await nodes.cordon("w1", "run-1");
            await nodes.cordon("w1", "run-1");
            assert.deepEqual([cluster.node.metadata.labels[LABEL], patches()], ["true", 1]);
            await nodes.uncordon("w1", "run-1");
            assert.deepEqual([cluster.node.metadata.labels, patches()], [{}, 2]);
        });

        for (const value of ["true", "false", ""])
            it(`is unchanged if an operator has set it to "${value}"`, async () => {
                const cluster = new SingleNodeApi(node());
                cluster.node.metadata.labels[LABEL] = value;
                const nodes = await open(cluster);
                await nodes.cordon("w1", "run-1");
                assert.deepEqual(cluster.node.metadata.labels, { [LABEL]: value });
                await nodes.uncordon("w1", "run-1");
                assert.deepEqual(cluster.node.metadata.labels, { [LABEL]: value });
            });

        it("also covers a node that an operator has cordoned, until another run undrains it", async () => {
            const cluster = new SingleNodeApi(node({ unschedulable: true }));
            const nodes = await open(cluster);
            await nodes.cordon("w1", "drain");
            assert.equal(cluster.node.metadata.labels[LABEL], "true");
            await nodes.uncordon("w1", "undrain");
            assert.deepEqual([cluster.node.spec.unschedulable, cluster.node.metadata.labels], [true, {}]);
        });

        it("is added to the cordon of an earlier version, and stays as long as that cordon", async () => {
            const cluster = new SingleNodeApi(node({ unschedulable: true }, { [CORDONED_BY]: "drain" }));
            const nodes = await open(cluster);
            await nodes.cordon("w1", "certs");
            await nodes.uncordon("w1", "certs");
            assert.equal(cluster.node.metadata.labels[LABEL], "true");
            await nodes.uncordon("w1", "drain");
            assert.deepEqual(cluster.node.metadata.labels, {});
        });
    });

    it("retries on the current version after a conflict", async () => {
        const cluster = new SingleNodeApi(node());
        cluster.conflicts = 2;
        await (await open(cluster)).cordon("w1", "run-1");
        assert.equal(cluster.node.spec.unschedulable, true);
        const patches = server!.requests.filter(({ method }) => method === "PATCH");
        assert.equal(patches.length, 3);
        assert.equal(patches[0]?.contentType, "application/merge-patch+json");
        assert.equal((patches[0]?.body["metadata"] as { resourceVersion: string }).resourceVersion, "1");
    });

    it("retries shortly if a server is overloaded, or has just started", async () => {
        const cluster = new SingleNodeApi(node());
        const busy = ["storage is (re)initializing", "Too many requests, please try again later."];
        cluster.others = () => {
            const message = busy.shift();
            return message === undefined ? undefined : refusal(429, message);
        };
        await (await open(cluster)).cordon("w1", "run-1");
        assert.equal(cluster.node.spec.unschedulable, true);
    });

    it("retries shortly if etcd has just lost its leader, but not if it is full", async () => {
        const cluster = new SingleNodeApi(node());
        const errors = ["etcdserver: leader changed", "etcdserver: request timed out"];
        cluster.others = ({ method }) => {
            const message = method === "PATCH" ? errors.shift() : undefined;
            return message === undefined ? undefined : refusal(500, message);
        };
        const nodes = await open(cluster);
        await nodes.cordon("w1", "run-1");
        assert.equal(cluster.node.spec.unschedulable, true);
        errors.push("etcdserver: mvcc: database space exceeded");
        await assert.rejects(nodes.uncordon("w1", "run-1"), /500: etcdserver: mvcc: database space exceeded/);
    });

    it("allows the API server time to call admission webhooks", async () => {
        const cluster = new SingleNodeApi(node());
        const answer = (request: ReceivedRequest) => ({
            ...cluster.answer(request),
            ...(request.method === "PATCH" && { milliseconds: 3000 }),
        });
        server = await startRebootApi(answer, 0, Duration.seconds(2));
        await openNodeControl(server.api).cordon("w1", "run-1");
        assert.equal(cluster.node.spec.unschedulable, true);
    });

    it("adds and removes its own taint and no other", async () => {
        const foreign = { key: "dedicated", effect: "NoSchedule" };
        const cluster = new SingleNodeApi(node({ taints: [foreign] }));
        const nodes = await open(cluster);
        await nodes.setAvoided(["w1"], true);
        await nodes.setAvoided(["w1"], true);
        assert.deepEqual(cluster.node.spec.taints, [foreign, { key: AVOIDED_TAINT, effect: "PreferNoSchedule" }]);
        await nodes.setAvoided(["w1"], false);
        assert.deepEqual(cluster.node.spec.taints, [foreign]);
    });

    it("distinguishes a not-ready node's taints from those that users and kubelets set", async () => {
        const taints = ["dedicated", "not-ready", "unreachable", "network-unavailable", "disk-pressure"].flatMap(
            (name) => ["NoSchedule", "NoExecute"].map((effect) => ({ key: `node.kubernetes.io/${name}`, effect })),
        );
        const nodes = await open(new SingleNodeApi(node({ taints })));
        assert.deepEqual((await nodes.node("w1"))?.notReadyTaints, [
            "node.kubernetes.io/not-ready",
            "node.kubernetes.io/unreachable",
            "node.kubernetes.io/network-unavailable",
        ]);
    });

    it("distinguishes a schedulable control plane from an unschedulable one", async () => {
        const key = "node-role.kubernetes.io/control-plane";
        for (const [taints, reserved] of [
            [[], false],
            [[{ key, effect: "PreferNoSchedule" }], false],
            [[{ key, effect: "NoSchedule" }], true],
        ] as const) {
            const nodes = await open(new SingleNodeApi(node({ taints: [...taints] })));
            assert.equal((await nodes.node("w1"))?.reserved, reserved);
            await server?.close();
        }
    });

    it("tries the next API server if one is unreachable, and reports if all are", async () => {
        const nodes = await open(new SingleNodeApi(node()), 2);
        assert.equal((await nodes.node("w1"))?.bootId, "b-1");
        await server?.close();
        await assert.rejects(nodes.node("w1"), /no API server is available: .*ECONNREFUSED.*; .*ECONNREFUSED/);
    });

    it("returns nothing for a missing node", async () => {
        assert.equal(await (await open(new SingleNodeApi(node()))).node("w9"), undefined);
    });

    it("has nothing to roll back on a deleted node, and cannot cordon it", async () => {
        const nodes = await open(new SingleNodeApi(node()));
        await nodes.setAvoided(["w9", "w1"], true);
        await nodes.setAvoided(["w9", "w1"], false);
        await nodes.uncordon("w9", "run-1");
        await assert.rejects(nodes.cordon("w9", "run-1"), /404/);
    });
});
