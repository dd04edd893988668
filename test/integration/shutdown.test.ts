import assert from "node:assert/strict";
import { readPodOrder } from "../../maintenance/actions/shutdown/podOrder";
import { patchBody, readJson, writeJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { stopWaitingForNodes, waitForNodes } from "../../maintenance/adapters/kubernetes/bootTolerations";
import { workloadFaults } from "../../maintenance/drain/podFaults";
import { infrastructurePods } from "../../maintenance/adapters/kubernetes/clusterWorkloads";
import { openNodeControl } from "../../maintenance/adapters/kubernetes/nodeControl";
import { exemptFromWebhooks, restoreWebhooks } from "../../maintenance/adapters/kubernetes/webhookExemptions";
import { systemClock } from "../../maintenance/base/clock";
import { until } from "../../maintenance/base/until";
import { Duration } from "../../model/duration";
import { startApiServer } from "./startApiServer";
import { freshReads } from "../../maintenance/adapters/kubernetes/client/freshReads";

const HOOKS = "/apis/admissionregistration.k8s.io/v1";
const PODS = "/api/v1/namespaces/default/pods";
const CLAIM = { name: "data", persistentVolumeClaim: { claimName: "data" } };
const DATABASE = { apiVersion: "postgresql.cnpg.io/v1", kind: "Cluster", name: "db" };
const OTHER = { apiVersion: "apps/v1", kind: "StatefulSet", name: "other" };

/** Its Service does not exist, so every call fails at once. */
const webhook = (name, rule, more = {}) => ({
    name: `${name}.quorate.test`,
    clientConfig: { service: { namespace: "default", name } },
    rules: [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"], ...rule }],
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
    ...more,
});

describe("what a shutdown and a start ask of a real API server", function () {
    this.timeout(10 * 60_000);
    let server;
    before(async () => {
        server = await startApiServer();
    });
    after(() => server?.stop());

    const create = (path, object, query = {}) => writeJson(server.api, "POST", { path, object, query });
    const outcome = (request) => request.then(() => "accepted", String);
    const eventually = (request, pattern) =>
        until({
            what: `a response that matches ${pattern}`,
            deadline: Duration.seconds(60),
            interval: Duration.milliseconds(200),
            clock: systemClock,
            observe: () => outcome(request()),
            satisfied: (text) => pattern.test(text),
            describe: String,
        });
    const pod = (name, owner, spec = {}, container = {}) => ({
        metadata: { name, labels: { name }, ownerReferences: [{ ...owner, uid: owner.name, controller: true }] },
        spec: { nodeName: "w1", containers: [{ name: "main", image: "image", ...container }], ...spec },
    });

    it("lets pods wait for a node that boots, and gives them their own limits back", async () => {
        await create("/api/v1/namespaces", { metadata: { name: "slow" } });
        const pods = "/api/v1/namespaces/slow/pods";
        const tolerations = [{ key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute" }];
        const spec = { nodeName: "w9", tolerations: [{ ...tolerations[0], tolerationSeconds: 20 }] };
        await create(pods, pod("owned", OTHER, spec));
        await create(pods, { ...pod("bare", OTHER, spec), metadata: { name: "bare" } });
        const limits = async () =>
            (await readJson(server.api, pods)).items.map(({ spec }) => spec.tolerations[0].tolerationSeconds);
        await waitForNodes(server.api, ["w9"]);
        assert.deepEqual(await waitForNodes(server.api, ["w9"]), []);
        assert.deepEqual(await limits(), [undefined, undefined]);
        assert.deepEqual(await stopWaitingForNodes(server.api, ["w9"]), []);
        assert.deepEqual(await limits(), [undefined, 20]);
        await stopWaitingForNodes(server.api, []);
        assert.deepEqual(await limits(), [20, 20]);
    });

    it("tells the operator, the primary, storage daemons and the backends of webhooks apart", async () => {
        const volumes = [CLAIM];
        await create("/api/v1/namespaces", { metadata: { name: "ceph" } });
        const registration = [{ name: "csi", hostPath: { path: "/var/lib/kubelet/plugins_registry/" } }];
        await create(
            "/api/v1/namespaces/ceph/pods",
            pod("csi", { ...OTHER, kind: "DaemonSet" }, { volumes: registration }),
        );
        await create("/api/v1/namespaces/ceph/pods", pod("mon", OTHER, { volumes }));
        await create(PODS, pod("nfs", OTHER, { volumes }, { ports: [{ containerPort: 2049 }] }));
        for (const name of ["db-1", "db-2"]) await create(PODS, pod(name, DATABASE, { volumes }));
        const budget = {
            metadata: { name: "db" },
            spec: { minAvailable: 1, selector: { matchLabels: { name: "db-2" } } },
        };
        await create("/apis/policy/v1/namespaces/default/poddisruptionbudgets", budget);
        for (const [name, spec] of Object.entries({ operator: {}, policy: { volumes } })) {
            const { uid } = (await create(PODS, pod(name, OTHER, spec))).metadata;
            await create("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", {
                metadata: { name, labels: { "kubernetes.io/service-name": name } },
                addressType: "IPv4",
                endpoints: [{ addresses: ["192.0.2.1"], targetRef: { kind: "Pod", name, uid } }],
            });
        }
        await create(`${HOOKS}/validatingwebhookconfigurations`, {
            metadata: { name: "backends" },
            webhooks: [
                webhook("operator", { apiGroups: ["postgresql.cnpg.io"] }),
                webhook("policy", { apiGroups: [""], resources: ["secrets"] }),
            ],
        });
        const ports = { reads: freshReads(server.api), infrastructurePods: () => infrastructurePods(server.api) };
        const { waves, kept } = await readPodOrder(ports, ["w1"]);
        const names = Object.values(waves).map((wave) => wave.map(({ name }) => name));
        assert.deepEqual(names, [["operator"], ["db-2"], ["db-1"], []]);
        assert.deepEqual(
            kept.map(({ pod, why }) => `${pod.name}: ${/volume|webhook/.exec(why)}`),
            ["mon: volume", "nfs: volume", "policy: webhook"],
        );
    });

    it("finds a workload that has no pod, and an operator's pod that has no node", async () => {
        const labels = { name: "web" };
        const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "image" }] } };
        const deployments = "/apis/apps/v1/namespaces/default/deployments";
        await create(deployments, { metadata: { name: "web" }, spec: { selector: { matchLabels: labels }, template } });
        const object = { status: { observedGeneration: 1 } };
        await patchBody(server.api, "merge", { path: `${deployments}/web/status`, query: {}, object });
        await create(PODS, pod("db-3", DATABASE, { nodeName: undefined }));
        assert.deepEqual(
            (await workloadFaults({ reads: freshReads(server.api), clock: systemClock }, [])).map(({ text }) => text),
            ["Deployment default/web has 0 of 1 pods available", "default/db-3 is not scheduled"],
        );
    });

    it("exempts Nodes and Leases, but not pods, from the webhooks that are down, and restores them", async () => {
        const nodes = openNodeControl(server.api);
        await create("/api/v1/nodes", { metadata: { name: "w1" } });
        await nodes.cordon("w1", "shutdown");
        assert.deepEqual(await exemptFromWebhooks(server.api, "w1"), []);
        const own = { matchConditions: [{ name: "own", expression: "true" }] };
        const configurations = {
            mutating: [webhook("secrets", { resources: ["secrets"] }), webhook("all", {}, own)],
            validating: [webhook("registration", { resources: ["nodes"], operations: ["CREATE"] })],
        };
        for (const [kind, webhooks] of Object.entries(configurations).reverse())
            await create(`${HOOKS}/${kind}webhookconfigurations`, { metadata: { name: "down" }, webhooks });
        const stored = () =>
            Promise.all(
                Object.keys(configurations).map(
                    async (kind) => (await readJson(server.api, `${HOOKS}/${kind}webhookconfigurations/down`)).webhooks,
                ),
            );
        const before = await stored();
        const dryRun = (path, object) => () => create(path, object, { dryRun: "All" });
        const register = dryRun("/api/v1/nodes", { metadata: { name: "w2" } });
        await eventually(register, /failed calling webhook "all/);
        await assert.rejects(nodes.uncordon("w1", "shutdown"), /failed calling webhook/);

        await eventually(() => exemptFromWebhooks(server.api, "w1").then(register), /accepted/);
        await nodes.uncordon("w1", "shutdown");
        await dryRun("/apis/coordination.k8s.io/v1/namespaces/default/leases", { metadata: { name: "a" } })();
        await assert.rejects(dryRun(PODS, pod("new", OTHER))(), /failed calling webhook "all/);

        await restoreWebhooks(server.api);
        assert.deepEqual(await stored(), before);
    });
});
