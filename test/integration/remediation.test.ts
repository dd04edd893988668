import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { openApiCaller } from "../../maintenance/adapters/kubernetes/client/apiCaller";
import { patchBody, readJson, writeJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { readKubeconfig } from "../../maintenance/adapters/kubernetes/client/kubeconfig";
import { openNodeControl } from "../../maintenance/adapters/kubernetes/nodeControl";
import { systemClock } from "../../maintenance/base/clock";
import { until } from "../../maintenance/base/until";
import { Duration } from "../../model/duration";
import { startApiServer } from "./startApiServer";

const LABEL = "remediation.medik8s.io/exclude-from-remediation";
const CHECKS = "/apis/remediation.medik8s.io/v1alpha1/nodehealthchecks";
const CRD = {
    metadata: { name: "nodehealthchecks.remediation.medik8s.io" },
    spec: {
        group: "remediation.medik8s.io",
        scope: "Cluster",
        names: { kind: "NodeHealthCheck", plural: "nodehealthchecks" },
        versions: [
            {
                name: "v1alpha1",
                served: true,
                storage: true,
                schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
            },
        ],
    },
};

describe("node remediation, on a real API server", function () {
    this.timeout(10 * 60_000);
    let server;
    before(async () => {
        server = await startApiServer();
    });
    after(() => server?.stop());

    const create = (path, object) => writeJson(server.api, "POST", { path, object });
    const labelsOf = async (name) => (await readJson(server.api, `/api/v1/nodes/${name}`)).metadata.labels;
    const eventually = (observe, satisfied) =>
        until({
            what: "the API server's caches",
            deadline: Duration.seconds(60),
            clock: systemClock,
            observe: () => observe().catch(String),
            satisfied,
            describe: JSON.stringify,
        });

    /** Nodes as a user sees them who may list nodes, and nothing else. */
    async function restrictedNodes() {
        const rbac = "/apis/rbac.authorization.k8s.io/v1";
        const [metadata, accounts] = [{ name: "restricted" }, "/api/v1/namespaces/kube-system/serviceaccounts"];
        await create(accounts, { metadata });
        const rules = [{ apiGroups: [""], resources: ["nodes"], verbs: ["list"] }];
        await create(`${rbac}/clusterroles`, { metadata, rules });
        await create(`${rbac}/clusterrolebindings`, {
            metadata,
            roleRef: { kind: "ClusterRole", ...metadata },
            subjects: [{ kind: "ServiceAccount", namespace: "kube-system", ...metadata }],
        });
        const { status } = await create(`${accounts}/restricted/token`, { spec: {} });
        const text = readFileSync(server.kubeconfig, "utf8").replace("t0ken", status.token);
        const access = readKubeconfig({ subject: "test", text });
        const nodes = openNodeControl(openApiCaller(access, [access.server], Duration.seconds(30)));
        await eventually(() => nodes.list({ withRequests: false }), Array.isArray);
        return nodes;
    }

    it("is off from the cordon to the uncordon, also after `kubectl uncordon` in between", async () => {
        const nodes = openNodeControl(server.api);
        await create("/api/v1/nodes", { metadata: { name: "a" } });
        await nodes.cordon("a", "run-1");
        assert.equal((await labelsOf("a"))[LABEL], "true");
        const object = { spec: { unschedulable: false } };
        await patchBody(server.api, "merge", { path: "/api/v1/nodes/a", query: {}, object });
        assert.equal((await nodes.node("a")).excludedFromRemediation, true);
        await nodes.uncordon("a", "run-1");
        assert.equal(await labelsOf("a"), undefined);
    });

    it("distinguishes an absent operator from a forbidden list, and reads the health checks that can remediate", async () => {
        const [nodes, restricted] = [openNodeControl(server.api), await restrictedNodes()];
        for (const each of [nodes, restricted])
            assert.deepEqual(await each.remediators(), { healthChecks: [], machines: [] });

        await create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", CRD);
        await eventually(restricted.remediators, ({ healthChecks }) => healthChecks === "forbidden");

        const annotations = { "cluster.x-k8s.io/machine": "md-0-x", "cluster.x-k8s.io/cluster-namespace": "prod" };
        await create("/api/v1/nodes", { metadata: { name: "w1", labels: { worker: "" }, annotations } });
        await create("/api/v1/nodes", { metadata: { name: "w2", labels: { worker: "", [LABEL]: "false" } } });
        const check = (name, fields) =>
            create(CHECKS, {
                apiVersion: "remediation.medik8s.io/v1alpha1",
                kind: "NodeHealthCheck",
                metadata: { name },
                ...fields,
            });
        const remediations = [{ started: "2027-01-04T10:00:00Z" }];
        const unhealthyNodes = [
            { name: "w1", remediations },
            { name: "w2", remediations, conditionsHealthyTimestamp: "2027-01-04T10:05:00Z" },
            { name: "excluded" },
        ];
        const selector = { matchExpressions: [{ key: "worker", operator: "Exists" }] };
        await check("workers", { spec: { selector }, status: { phase: "Remediating", unhealthyNodes } });
        await check("paused", { spec: { selector, pauseRequests: ["maintenance"] } });
        await check("disabled", { spec: { selector }, status: { phase: "Disabled" } });
        const selected = [
            { name: "w1", exclusion: undefined },
            { name: "w2", exclusion: "false" },
        ];
        assert.deepEqual(await nodes.remediators(), {
            healthChecks: [{ name: "workers", nodes: selected, remediating: ["w1"] }],
            machines: [{ node: "w1", name: "md-0-x", namespace: "prod" }],
        });
    });
});
