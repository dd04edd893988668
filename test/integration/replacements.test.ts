import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import path from "node:path";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { patchBody, readJson, writeJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { openPodControl } from "../../maintenance/adapters/kubernetes/podControl";
import { preemptions } from "../../maintenance/drain/replacements/preemptions";
import { openFaultStore } from "../../maintenance/adapters/kubernetes/runRecords";
import { systemClock } from "../../maintenance/base/clock";
import { until } from "../../maintenance/base/until";
import { Duration } from "../../model/duration";
import { KubeApiServer } from "../contract/maintenance/kubeApiServer";
import { etcdTools } from "../contract/steps/etcdTools";
import { freshReads } from "../../maintenance/adapters/kubernetes/client/freshReads";
import { tryReplacements } from "../../maintenance/drain/replacements/tryReplacements";
import { evictable } from "../../maintenance/drain/evictablePods";

const container = { name: "app", image: "app:1" };
const labels = { app: "app" };
const ADMISSION = "/apis/admissionregistration.k8s.io/v1";
const POD_CREATION = { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] };

describe("a plan's server-side dry runs, on a real API server", function () {
    this.timeout(10 * 60_000);
    let server, programs;
    before(async () => {
        const kubernetes = clusterArtifacts.find(({ name }) => name === "kubernetes");
        programs = await ensureArtifact(kubernetes, new Progress());
        const apiServer = path.join(programs, "kube-apiserver");
        server = await KubeApiServer.start({ etcd: (await etcdTools()).get("etcd"), apiServer });
    });
    after(() => server?.stop());

    const create = (path, object) => writeJson(server.api, "POST", { path, object });
    const patch = (path, object) => patchBody(server.api, "merge", { path, query: {}, object });

    /** A namespace with one pod each of a StatefulSet, a Job and a custom resource, on a node of the same name. */
    async function workloads(name) {
        await create("/api/v1/namespaces", { metadata: { name } });
        const pod = ({ apiVersion, kind, metadata }, spec) =>
            create(`/api/v1/namespaces/${name}/pods`, {
                metadata: {
                    name: `${metadata.name}-0`,
                    ownerReferences: [{ apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true }],
                },
                spec: { ...spec, nodeName: name },
            });
        const spec = { containers: [{ ...container, volumeMounts: [{ name: "data", mountPath: "/data" }] }] };
        const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
        const set = await create(`/apis/apps/v1/namespaces/${name}/statefulsets`, {
            metadata: { name: "db" },
            spec: {
                selector: { matchLabels: labels },
                template: { metadata: { labels }, spec },
                volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
            },
        });
        await pod(set, { ...spec, volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-db-0" } }] });
        const template = { spec: { containers: [container], restartPolicy: "Never" } };
        const job = await create(`/apis/batch/v1/namespaces/${name}/jobs`, {
            metadata: { name: "job" },
            spec: { template },
        });
        await pod(job, template.spec);
        await pod(
            { apiVersion: "example.org/v1", kind: "Queue", metadata: { name: "queue", uid: "1" } },
            template.spec,
        );
    }

    async function dryRunReplacements(name) {
        const ports = { reads: freshReads(server.api), pods: openPodControl(server.api), clock: systemClock };
        return tryReplacements(ports, await evictable(ports.reads, [name]));
    }

    /** Admission reads its configuration from a cache. */
    const eventually = (observe, satisfied) =>
        until({
            what: "admission",
            deadline: Duration.seconds(60),
            clock: systemClock,
            observe,
            satisfied,
            describe: JSON.stringify,
        });
    const allRejected = (name, pattern) =>
        eventually(
            () => dryRunReplacements(name),
            (results) => results.filter(({ kind, reason }) => kind === "rejected" && pattern.test(reason)).length === 3,
        );

    it("admits replacements and creates nothing, also at a quota's limit", async () => {
        await workloads("plain");
        assert.deepEqual(await dryRunReplacements("plain"), []);
        const [within, hard] = ["/api/v1/namespaces/plain", { pods: "3" }];
        assert.equal((await readJson(server.api, `${within}/pods`)).items.length, 3);
        await create(`${within}/resourcequotas`, { metadata: { name: "full" }, spec: { hard } });
        await patch(`${within}/resourcequotas/full/status`, { status: { hard, used: hard } });
        const another = { metadata: { generateName: "another-" }, spec: { containers: [container] } };
        await eventually(
            () => create(`${within}/pods`, another).then(String, String),
            (text) => text.includes("exceeded quota"),
        );
        assert.deepEqual(await dryRunReplacements("plain"), []);
    });

    it("names a required Secret or ConfigMap until it exists", async () => {
        await workloads("bare");
        const envFrom = [{ secretRef: { name: "db" } }, { configMapRef: { name: "extra", optional: true } }];
        const env = [{ name: "MODE", valueFrom: { configMapKeyRef: { name: "settings", key: "mode" } } }];
        const template = { spec: { containers: [{ ...container, env, envFrom }] } };
        await patch("/apis/apps/v1/namespaces/bare/statefulsets/db", { spec: { template } });
        assert.deepEqual(await dryRunReplacements("bare"), [
            { workload: "bare/StatefulSet/db", kind: "rejected", reason: "missing ConfigMap settings, Secret db" },
        ]);
        await create("/api/v1/namespaces/bare/secrets", { metadata: { name: "db" } });
        await create("/api/v1/namespaces/bare/configmaps", { metadata: { name: "settings" } });
        assert.deepEqual(await dryRunReplacements("bare"), []);
    });

    it("reads a preemption from the real scheduler's event", async () => {
        const allocatable = { cpu: "2", memory: "1Gi", pods: "10" };
        await create("/api/v1/nodes", { metadata: { name: "full" }, status: { capacity: allocatable, allocatable } });
        await patch("/api/v1/nodes/full", { spec: { taints: [] } });
        await create("/apis/scheduling.k8s.io/v1/priorityclasses", { metadata: { name: "high" }, value: 100 });
        await create("/api/v1/namespaces", { metadata: { name: "full" } });
        const pod = (name, spec) => {
            const ownerReferences = [{ apiVersion: "apps/v1", kind: "StatefulSet", name, uid: name, controller: true }];
            return create("/api/v1/namespaces/full/pods", {
                metadata: { name: `${name}-0`, ownerReferences },
                spec: { containers: [{ ...container, resources: { requests: { cpu: "2" } } }], ...spec },
            });
        };
        await pod("low", { nodeName: "full" });
        await pod("high", { priorityClassName: "high" });
        const flags = ["--kubeconfig", server.kubeconfig, "--leader-elect=false", "--secure-port=0"];
        const scheduler = spawn(path.join(programs, "kube-scheduler"), flags, { stdio: "ignore" });
        const found = await eventually(
            () => preemptions(freshReads(server.api)),
            ({ length }) => length > 0,
        ).finally(() => scheduler.kill());
        assert.deepEqual(
            found.map(({ pod, workload, by }) => [pod, workload.owner, by.owner]),
            [["full/low-0", "StatefulSet/low", "StatefulSet/high"]],
        );
    });

    it("names Pod Security that was tightened after the pods had started", async () => {
        await workloads("tight");
        await patch("/api/v1/namespaces/tight", {
            metadata: { labels: { "pod-security.kubernetes.io/enforce": "restricted" } },
        });
        await allRejected("tight", /^violates PodSecurity/);
    });

    it("names a webhook that is down", async () => {
        await workloads("hooked");
        const webhook = {
            name: "pods.example.org",
            clientConfig: { service: { namespace: "hooked", name: "missing" } },
            namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "hooked" } },
            rules: [POD_CREATION],
            sideEffects: "None",
            admissionReviewVersions: ["v1"],
        };
        await create(`${ADMISSION}/mutatingwebhookconfigurations`, { metadata: { name: "down" }, webhooks: [webhook] });
        await allRejected("hooked", /^failed calling webhook "pods.example.org"/);
    });

    it("names a ValidatingAdmissionPolicy", async () => {
        await workloads("policed");
        const metadata = { name: "closed" };
        const validations = [{ expression: "request.namespace != 'policed'" }];
        await create(`${ADMISSION}/validatingadmissionpolicies`, {
            metadata,
            spec: { matchConstraints: { resourceRules: [POD_CREATION] }, validations },
        });
        await create(`${ADMISSION}/validatingadmissionpolicybindings`, {
            metadata,
            spec: { policyName: "closed", validationActions: ["Deny"] },
        });
        await allRejected("policed", /^ValidatingAdmissionPolicy 'closed'/);
    });

    it("reads the faults that a run has stored, replaced and deleted", async () => {
        const store = openFaultStore(server.api);
        const disrupted = { nodes: [{ host: "w1", unready: [] }], workloads: [] };
        for (const record of [{ first: disrupted }, { second: disrupted }, {}]) {
            await store.write(record);
            assert.deepEqual(await store.read(), record);
        }
    });
});
