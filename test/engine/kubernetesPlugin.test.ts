import assert from "node:assert/strict";
import { PropertyMap, isSecret, secret, unknown } from "../../lab/engine/protocol/values";
import type { FakeApiServer } from "./support/fakeApiServer";
import {
    configMap,
    deployment,
    deploymentOf,
    kubernetesSuite,
    rollOut,
    urnOf,
    withType,
} from "./support/kubernetesSuite";

describe("kubernetes plugin", () => {
    const suite = kubernetesSuite();
    const { server, engine, checked, create, rolledOut } = suite;

    describe("check", () => {
        it("fills in the namespace of namespaced kinds", async () => {
            const inputs = await checked(urnOf(configMap, "c"), { metadata: { name: "c" } });
            assert.deepEqual(inputs["metadata"], { name: "c", namespace: "default" });
            const cluster = await checked(urnOf("rbac.authorization.k8s.io/v1:ClusterRole", "r"), {
                metadata: { name: "r" },
            });
            assert.deepEqual(cluster["metadata"], { name: "r" });
        });

        it("generates a missing name, once", async () => {
            const urn = urnOf(configMap, "auto");
            const first = await checked(urn, { data: {} });
            const metadata = first["metadata"] as { name: string; annotations: PropertyMap };
            assert.match(metadata.name, /^auto-[0-9a-z]{8}$/);
            assert.equal(metadata.annotations["pulumi.com/autonamed"], "true");
            const second = await checked(urn, { data: { a: "b" } }, first);
            assert.deepEqual(second["metadata"], first["metadata"]);
        });

        it("keeps secrets secret, and always the contents of Secrets", async () => {
            const inputs = await checked(urnOf(configMap, "s"), {
                metadata: { name: "s" },
                data: { a: secret("hush") },
            });
            assert.ok(isSecret((inputs["data"] as PropertyMap)["a"]));
            const always = await checked(urnOf("core/v1:Secret", "s"), {
                metadata: { name: "s" },
                stringData: { a: "b" },
            });
            assert.deepEqual(always["data"], secret({ a: "Yg==" }));
            assert.equal(always["stringData"], undefined);
        });

        it("accepts unknown values", async () => {
            const inputs = await checked(urnOf(configMap, "u"), { metadata: { name: unknown }, data: unknown });
            assert.equal(inputs["data"], unknown);
        });
    });

    describe("create", () => {
        it("creates the object and records it with its inputs", async () => {
            const urn = urnOf(configMap, "first");
            const { id, state } = await create(urn, { metadata: { name: "first" }, data: { a: secret("1") } });
            assert.equal(id, "default/first");
            assert.deepEqual(server.get("ConfigMap", "first")?.["data"], { a: "1" });
            assert.equal((state["metadata"] as PropertyMap)["uid"], server.get("ConfigMap", "first")?.metadata["uid"]);
            assert.ok(isSecret((state["data"] as PropertyMap)["a"]));
            assert.match(String(state["__fieldManager"]), /^pulumi-kubernetes-/);
        });

        it("refuses an object that already exists, with advice", async () => {
            server.put({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "taken", namespace: "default" } });
            await assert.rejects(create(urnOf(configMap, "taken"), { metadata: { name: "taken" } }), /already exists/);
        });

        it("waits for a namespace that is created a moment later", async () => {
            setTimeout(() => {
                server.put({
                    apiVersion: "v1",
                    kind: "Namespace",
                    metadata: { name: "late" },
                    status: { phase: "Active" },
                });
            }, 600);
            const { id } = await create(urnOf(configMap, "l"), { metadata: { name: "l", namespace: "late" } });
            assert.equal(id, "late/l");
        });

        it("sends only a dry run to the API server in a preview", async () => {
            const urn = urnOf(deployment, "dry");
            const inputs = await checked(urn, deploymentOf("dry"));
            const { state } = await suite.plugin.create(urn, inputs, { preview: true });
            assert.equal((state["spec"] as PropertyMap)["revisionHistoryLimit"], 10);
            assert.equal(server.get("Deployment", "dry"), undefined);
            assert.ok(server.writes("POST").every(({ query }) => query.get("dryRun") === "All"));
        });

        it("skips the API server in a preview for unknown values and missing namespaces", async () => {
            const urn = urnOf(configMap, "gap");
            const inputs = await checked(urn, { metadata: { name: "gap", namespace: "none" }, data: { a: unknown } });
            const { state } = await suite.plugin.create(urn, inputs, { preview: true });
            assert.equal((state["data"] as PropertyMap)["a"], unknown);
            const known = await checked(urn, { metadata: { name: "gap", namespace: "none" }, data: { a: "1" } });
            await suite.plugin.create(urn, known, { preview: true });
        });
    });

    describe("readiness", () => {
        it("waits until all replicas of a deployment are updated and available", async () => {
            const urn = urnOf(deployment, "roll");
            server.onWrite = (object) => {
                rollOut(server, object, 1);
                void engine.logged(urn, /waiting.*1( of |\/)2/i).then(() => rolledOut(object));
            };
            const { state } = await create(urn, deploymentOf("roll"));
            assert.equal((state["status"] as PropertyMap)["availableReplicas"], 2);
        });

        it("does not wait if the user has disabled waiting", async () => {
            const { id } = await create(
                urnOf(deployment, "skip"),
                deploymentOf("skip", {}, { "pulumi.com/skipAwait": "true" }),
            );
            assert.equal(id, "default/skip");
        });

        it("times out after the annotated time", async () => {
            const inputs = deploymentOf("slow", {}, { "pulumi.com/timeoutSeconds": "1" });
            await assert.rejects(create(urnOf(deployment, "slow"), inputs), /slow.* timed out/);
        });

        it("reports an exceeded progress deadline, and keeps waiting", async () => {
            const urn = urnOf(deployment, "stuck");
            server.onWrite = (object) => {
                rollOut(server, object, 0);
                (object["status"] as PropertyMap)["conditions"] = [
                    { type: "Progressing", status: "False", reason: "ProgressDeadlineExceeded", message: "too slow" },
                ];
                void engine.logged(urn, /too slow/).then(() => rolledOut(object));
            };
            await create(urn, deploymentOf("stuck"));
        });

        it("is not failed by an older rollout's failure", async () => {
            server.onWrite = (object) => {
                const conditions = [{ type: "Progressing", status: "False", reason: "ProgressDeadlineExceeded" }];
                object["status"] = { observedGeneration: Number(object.metadata["generation"]) - 1, conditions };
                setTimeout(rolledOut, 600, object);
            };
            await create(urnOf(deployment, "again"), deploymentOf("again"));
        });

        it("of a service means that all its endpoints are ready", async () => {
            const urn = urnOf("core/v1:Service", "web");
            putEndpoints(server, { name: "web", ready: ["10.0.0.1"], notReady: ["10.0.0.2"] });
            const created = create(urn, {
                metadata: { name: "web" },
                spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
            });
            const waiting = engine.logged(urn, /waiting|Attempting to allocate/).then(() => "waiting");
            assert.equal(await Promise.race([created, waiting]), "waiting");
            putEndpoints(server, { name: "web", ready: ["10.0.0.1", "10.0.0.2"], notReady: [] });
            await created;
        });

        it("of a service tolerates an EndpointSlice without endpoints", async () => {
            const urn = urnOf("core/v1:Service", "empty");
            putEndpoints(server, { name: "empty", ready: [], notReady: [] });
            const created = create(urn, {
                metadata: { name: "empty" },
                spec: { selector: { app: "empty" }, ports: [{ port: 80 }] },
            });
            await engine.logged(urn, /0 ready endpoints|Finding Pods/);
            putEndpoints(server, { name: "empty", ready: ["10.0.0.1"], notReady: [] });
            await created;
        });

        it("of a job means completion", async () => {
            const startTime = "2026-01-01T00:00:00Z";
            const complete = { startTime, conditions: [{ type: "Complete", status: "True" }] };
            server.onWrite = (object) => void setTimeout(() => (object["status"] = complete), 300);
            const template = { spec: { restartPolicy: "Never", containers: [{ name: "j", image: "j" }] } };
            await create(urnOf("batch/v1:Job", "job"), { metadata: { name: "job" }, spec: { template } });
            server.onWrite = (object) => {
                const conditions = [
                    { type: "Failed", status: "True", reason: "BackoffLimitExceeded", message: "too often" },
                ];
                object["status"] = { startTime, conditions };
            };
            const failing = create(urnOf("batch/v1:Job", "bad"), { metadata: { name: "bad" }, spec: { template } });
            // The real plugin sends the reason in the error's details.
            await assert.rejects(failing, /BackoffLimitExceeded|'bad' was created but failed to initialize/);
        });
    });

    describe("delete", () => {
        it("deletes the object's dependents first, and waits until it is gone", async () => {
            const urn = urnOf(configMap, "del");
            const { id, state, inputs } = await create(urn, { metadata: { name: "del" } });
            server.existing("ConfigMap", "del").metadata["finalizers"] = ["keep"];
            setTimeout(() => server.remove("ConfigMap", "del"), 800);
            const started = Date.now();
            await suite.plugin.delete(urn, state, inputs, id);
            assert.ok(Date.now() - started > 600);
            assert.equal((server.writes("DELETE")[0]?.body as PropertyMap)["propagationPolicy"], "Foreground");
        });

        it("succeeds for an object that is already gone", async () => {
            const urn = urnOf(configMap, "del2");
            const { id, state, inputs } = await create(urn, { metadata: { name: "del2" } });
            server.remove("ConfigMap", "del2");
            await suite.plugin.delete(urn, state, inputs, id);
        });

        it("times out after the annotated time, and names the finalizers", async () => {
            const urn = urnOf(configMap, "held");
            const annotations = { "pulumi.com/timeoutSeconds": "1" };
            const { id, state, inputs } = await create(urn, { metadata: { name: "held", annotations } });
            server.existing("ConfigMap", "held").metadata["finalizers"] = ["example.com/held"];
            const error = await suite.plugin.delete(urn, state, inputs, id).then(() => assert.fail("deleted"), String);
            assert.match(error, /timed out/);
            // The real plugin names them in a warning.
            assert.match([error, ...engine.messages(urn)].join("\n"), /finalizers.*example.com\/held/);
        });
    });

    describe("a cluster that cannot be reached", () => {
        const config = { kubeconfig: unreachableKubeconfig() };

        it("can be previewed", async () => {
            const away = await suite.startPlugin(config);
            const urn = urnOf(configMap, "away");
            const { inputs } = await away.check(urn, withType(urn, { metadata: { name: "away" } }));
            await away.create(urn, inputs, { preview: true });
            await assert.rejects(away.create(urn, inputs), /unreachable/);
            await away.stop();
        });

        it("has its objects removed from the state if the user allows that", async () => {
            const away = await suite.startPlugin({ ...config, deleteUnreachable: "true" });
            await away.delete(urnOf(configMap, "away"), { kind: "ConfigMap" }, {}, "default/away");
            await away.stop();
        });
    });

    it("reports the version that the npm package pins", async () => {
        assert.equal(await suite.plugin.version(), "v4.34.2");
    });
});

/**
 * Writes a Service's addresses in both forms: the lab's substitute plugin reads EndpointSlices, the real plugin
 * Endpoints.
 */
function putEndpoints(server: FakeApiServer, service: { name: string; ready: string[]; notReady: string[] }): void {
    const { name, ready, notReady } = service;
    const metadata = { name, namespace: "default", labels: { "kubernetes.io/service-name": name } };
    const endpoints = [...ready, ...notReady].map((ip) => ({
        addresses: [ip],
        conditions: { ready: ready.includes(ip) },
    }));
    server.put({
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        metadata,
        endpoints: endpoints.length > 0 ? endpoints : null,
    });
    const subset = { addresses: ready.map((ip) => ({ ip })), notReadyAddresses: notReady.map((ip) => ({ ip })) };
    server.put({ apiVersion: "v1", kind: "Endpoints", metadata: { ...metadata, uid: name }, subsets: [subset] });
}

/** A kubeconfig of a port on which nothing listens. */
function unreachableKubeconfig(): string {
    return JSON.stringify({
        apiVersion: "v1",
        kind: "Config",
        "current-context": "away",
        clusters: [{ name: "away", cluster: { server: "http://127.0.0.1:1" } }],
        users: [{ name: "away", user: {} }],
        contexts: [{ name: "away", context: { cluster: "away", user: "away" } }],
    });
}
