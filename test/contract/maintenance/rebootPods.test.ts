import assert from "node:assert/strict";
import type { EvictablePod } from "../../../maintenance/ports/pods";
import { Duration } from "../../../model/duration";
import { openPodControl } from "../../../maintenance/adapters/kubernetes/podControl";
import { openRunLease, openRunMirror } from "../../../maintenance/adapters/kubernetes/runRecords";
import { list, refusal, startRebootApi, type FakeResponse, type ReceivedRequest, type RebootApi } from "./rebootApi";
import { evictable } from "../../../maintenance/drain/evictablePods";
import { unsettled } from "../../../maintenance/drain/replacements/missingReplicas";
import { readBudgets } from "../../../maintenance/drain/evictions/budgets";

const owner = (kind: string, name: string) => [
    { kind, name, uid: `${kind}-${name}`, controller: true, apiVersion: "v1" },
];
const pod = (name: string, metadata: object = {}, spec: object = {}, phase = "Running") => ({
    metadata: { name, namespace: "shop", uid: `uid-${name}`, labels: { app: "shop" }, ...metadata },
    spec: { nodeName: "w1", containers: [{ name: "c", resources: { requests: { cpu: "100m" } } }], ...spec },
    status: { phase },
});
const budget = (name: string, disruptionsAllowed: number) => ({
    metadata: { name, namespace: "shop" },
    spec: { selector: { matchLabels: { app: "shop" } } },
    status: { disruptionsAllowed, currentHealthy: 2, desiredHealthy: 2, expectedPods: 2 },
});
const shop1: EvictablePod = {
    namespace: "shop",
    name: "shop-1",
    uid: "uid-shop-1",
    node: "w1",
    owner: "Deployment/shop",
    storage: false,
    claims: [],
    toleratesCordon: false,
    started: true,
    ending: false,
    graceSeconds: 30,
    serves: true,
    requests: { cpu: 0, memory: 0 },
};

describe("pods over the Kubernetes API", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());

    async function open(respond: (request: ReceivedRequest) => FakeResponse) {
        server = await startRebootApi(respond);
        return openPodControl(server.api);
    }

    it("lists all but DaemonSet, static and finished pods, with their owners, storage and grace period", async () => {
        await open(({ path }) =>
            path.endsWith("/replicasets")
                ? list({
                      metadata: {
                          name: "shop-abc",
                          uid: "ReplicaSet-shop-abc",
                          ownerReferences: owner("Deployment", "shop"),
                      },
                  })
                : list(
                      pod("shop-1", { ownerReferences: owner("ReplicaSet", "shop-abc") }),
                      pod(
                          "db-0",
                          { ownerReferences: owner("StatefulSet", "db") },
                          {
                              terminationGracePeriodSeconds: 600,
                              volumes: [{ name: "d", persistentVolumeClaim: { claimName: "d" } }],
                          },
                      ),
                      pod("queue-0", { labels: { "quorate.dev/drain": "storage-first" } }),
                      pod("flannel", { ownerReferences: owner("DaemonSet", "flannel") }),
                      pod("etcd-cp1", { annotations: { "kubernetes.io/config.mirror": "x" } }),
                      pod("job-1", {}, {}, "Succeeded"),
                  ),
        );
        const found = await evictable(server.reads, ["w1"]);
        assert.deepEqual(
            found.map(({ name, owner: by, storage, graceSeconds }) => [name, by, storage, graceSeconds]),
            [
                ["shop-1", "Deployment/shop", false, 30],
                ["db-0", "StatefulSet/db", true, 600],
                ["queue-0", "", true, 30],
            ],
        );
        assert.equal(found[0]?.requests.cpu, 100);
    });

    it("evicts exactly this pod, and supports a dry run", async () => {
        const pods = await open(() => ({ status: 201, body: { kind: "Status", status: "Success" } }));
        assert.deepEqual(await pods.evict(shop1, { dryRun: true }), { kind: "evicted" });
        await pods.evict(shop1, { dryRun: false });
        const [tried, done] = server!.requests;
        assert.equal(tried?.path, "/api/v1/namespaces/shop/pods/shop-1/eviction");
        assert.equal(tried?.query.get("dryRun"), "All");
        assert.deepEqual(tried?.body["deleteOptions"], { preconditions: { uid: "uid-shop-1" }, dryRun: ["All"] });
        assert.equal(done?.query.get("dryRun"), null);
        assert.deepEqual(done?.body["deleteOptions"], { preconditions: { uid: "uid-shop-1" } });
    });

    const evictionRefused = (respond: FakeResponse, ...budgets: object[]) =>
        open(({ path }) => {
            if (path.endsWith("/eviction")) return respond;
            return path.endsWith("/poddisruptionbudgets") ? list(...budgets) : list(pod("shop-1"));
        });

    it("names the PDB that blocks", async () => {
        const message = "The disruption budget shop needs 2 healthy pods and has 2 currently";
        const respond = refusal(429, "Cannot evict pod as it would violate the pod's disruption budget.", [
            { reason: "DisruptionBudget", message },
        ]);
        const pods = await evictionRefused(respond, budget("shop", 0));
        const result = await pods.evict(shop1, { dryRun: true });
        assert.deepEqual(result, { kind: "blocked", budget: "shop/shop", reason: message });
    });

    it("names all PDBs if more than one selects the pod", async () => {
        const respond = refusal(500, "This pod has more than one PodDisruptionBudget");
        const result = await (
            await evictionRefused(respond, budget("a", 1), budget("b", 1))
        ).evict(shop1, { dryRun: true });
        assert.equal(result.kind === "blocked" && result.budget, "shop/a and shop/b");
    });

    const refusals: readonly (readonly [title: string, code: number, words: string])[] = [
        ["a request that an admission plugin rejects as invalid", 400, "admission webhook says: not on Fridays"],
        [
            "a namespace that is being deleted",
            403,
            "unable to create new content in namespace shop because it is being terminated",
        ],
        ["an admission webhook that denies", 403, 'admission webhook "guard.example.org" denied the request: busy'],
        ["a conflict that is not about the pod's identity", 409, "please apply your changes to the latest version"],
        ["a conflict about a pod that is called druid", 409, 'Operation cannot be fulfilled on pods "druid-0": retry'],
        ["a webhook that denies with Not Found", 404, 'admission webhook "a.b" denied the request: no ticket'],
        [
            "an admission policy with the reason Unauthorized",
            401,
            'pods "shop-1" is forbidden: ValidatingAdmissionPolicy "calm" with binding "calm" denied request: too early',
        ],
        ["an admission policy that denies", 422, 'ValidatingAdmissionPolicy "calm" denied request: too early'],
        ["a server that is rate limiting", 429, "too many requests, please try again later"],
        ["an admission webhook that fails", 500, 'failed calling webhook "guard.example.org": connection refused'],
        ["an admission webhook without endpoints", 503, 'no endpoints available for service "guard"'],
        ["a server that times out", 504, "the server was unable to return a response in the time allotted"],
    ];
    for (const [title, code, words] of refusals) {
        it(`treats ${title} as temporary, with the server's message (${code})`, async () => {
            const pods = await evictionRefused(refusal(code, words), budget("shop", 0));
            assert.deepEqual(await pods.evict(shop1, { dryRun: false }), {
                kind: "blocked",
                budget: "",
                reason: words,
            });
        });
    }

    it("gives the API server time for webhooks that time out", async () => {
        const slow = { body: {}, milliseconds: 600 };
        server = await startRebootApi(() => slow, 0, Duration.milliseconds(200));
        const pods = openPodControl(server.api);
        assert.deepEqual(await pods.evict(shop1, { dryRun: false }), { kind: "evicted" });
        await assert.rejects(evictable(server.reads, ["w1"]), /no response within 200ms/);
    });

    it("distinguishes credentials that may not evict from a denial by admission", async () => {
        const words =
            'pods "shop-1" is forbidden: User "ann" cannot create resource "pods/eviction" in API group "" in the namespace "shop"';
        const pods = await evictionRefused(refusal(403, words));
        assert.deepEqual(await pods.evict(shop1, { dryRun: true }), { kind: "forbidden", reason: words });
    });

    it("fails if the API server rejects the credentials", async () => {
        const pods = await evictionRefused(refusal(401, "Unauthorized"));
        await assert.rejects(pods.evict(shop1, { dryRun: false }), /^ApiError: the API server returned 401/);
    });

    it("names no PDB if a webhook does not support dry runs", async () => {
        const pods = await evictionRefused(
            refusal(400, 'admission webhook "old.example.org" does not support dry run'),
        );
        assert.equal((await pods.evict(shop1, { dryRun: true })).budget, "");
    });

    it("names no PDB where KubeVirt moves the virtual machine first, and waits for that", async () => {
        const pods = await evictionRefused(
            refusal(
                429,
                'admission webhook "virt-launcher-eviction-interceptor.kubevirt.io" denied the request: ' +
                    'Eviction triggered evacuation of VMI "shop/vm"',
            ),
        );
        assert.equal((await pods.evict(shop1, { dryRun: true })).budget, "");
        assert.equal((await pods.evict(shop1, { dryRun: false })).kind, "blocked");
    });

    it("treats a missing pod, or another one of its name, as gone", async () => {
        for (const [code, message] of [
            [404, 'pods "shop-1" not found'],
            [409, "Precondition failed: UID in precondition: uid-shop-1, UID in object meta: other"],
            [409, "the UID in the precondition (uid-shop-1) does not match the UID in record (other)"],
        ] as const) {
            const pods = await evictionRefused(refusal(code, message));
            assert.deepEqual(await pods.evict(shop1, { dryRun: false }), { kind: "gone" });
            await pods.delete(shop1).catch(() => assert.fail("a pod that is gone is deleted"));
            await server?.close();
        }
    });

    it("waits for endpoints that name an evicted pod, and for owners that are short of pods", async () => {
        const slice = {
            metadata: { name: "shop-x", namespace: "shop" },
            addressType: "IPv4",
            endpoints: [{ addresses: [], conditions: {}, targetRef: { name: "shop-1", uid: "uid-shop-1" } }],
        };
        const deployment = { metadata: { generation: 1 }, spec: { replicas: 3 } };
        let available = 2;
        await open(({ path }) =>
            path.endsWith("/endpointslices")
                ? list(...(available === 3 ? [] : [slice]))
                : { body: { ...deployment, status: { observedGeneration: 1, availableReplicas: available } } },
        );
        assert.deepEqual(await unsettled(server.reads, [shop1]), [
            "shop/shop-1 is still an endpoint of shop-x",
            "Deployment shop/shop has 2 of 3 pods available",
        ]);
        available = 3;
        assert.deepEqual(await unsettled(server.reads, [shop1]), []);
    });

    it("distinguishes a StatefulSet's new pod from the evicted pod of the same name", async () => {
        const endpoints = [{ addresses: [], conditions: {}, targetRef: { name: "db-0", uid: "uid-new" } }];
        const slice = { metadata: { name: "db-peers-x", namespace: "shop" }, addressType: "IPv4", endpoints };
        const set = { spec: { replicas: 1 }, status: { observedGeneration: 1, availableReplicas: 1 } };
        await open(({ path }) =>
            path.endsWith("/endpointslices") ? list(slice) : { body: { metadata: { generation: 1 }, ...set } },
        );
        const db0 = { namespace: "shop", name: "db-0", owner: "StatefulSet/db" };
        assert.deepEqual(await unsettled(server.reads, [{ ...db0, uid: "uid-old" }]), []);
        assert.deepEqual(await unsettled(server.reads, [{ ...db0, uid: "uid-new" }]), [
            "shop/db-0 is still an endpoint of db-peers-x",
        ]);
        assert.deepEqual(await unsettled(server.reads, [db0]), [], "noted by a version that kept no uids");
    });

    it("identifies the pods that may return to a cordoned node", async () => {
        const key = "node.kubernetes.io/unschedulable";
        const tolerations: Record<string, object[]> = {
            none: [],
            everything: [{ operator: "Exists" }],
            "every-no-schedule": [{ operator: "Exists", effect: "NoSchedule" }],
            "this-taint": [{ key, operator: "Exists", effect: "NoSchedule" }],
            "this-taint-by-value": [{ key }],
            "another-value": [{ key, operator: "Equal", value: "x" }],
            "only-no-execute": [{ operator: "Exists", effect: "NoExecute" }],
            "another-taint": [{ key: "node-role.kubernetes.io/control-plane", operator: "Exists" }],
        };
        await open(() =>
            list(...Object.entries(tolerations).map(([name, tolerated]) => pod(name, {}, { tolerations: tolerated }))),
        );
        const found = await evictable(server.reads, ["w1"]);
        assert.deepEqual(
            found.filter(({ toleratesCordon }) => toleratesCordon).map(({ name }) => name),
            ["everything", "every-no-schedule", "this-taint", "this-taint-by-value"],
        );
    });

    it("counts the disruptions that a PDB allows, with the pods that it selects", async () => {
        await evictionRefused({ body: {} }, budget("shop", 1));
        assert.deepEqual(await readBudgets(server.reads), [
            {
                namespace: "shop",
                name: "shop",
                disruptionsAllowed: 1,
                pods: ["uid-shop-1"],
                unready: [{ name: "shop-1", node: "w1" }],
            },
        ]);
    });
});

describe("the run's Lease and its mirror in a ConfigMap", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());
    const at = new Date("2026-11-21T12:00:00.000Z");
    const record = { holder: "me", lender: "", acquiredAt: at, renewedAt: at, durationSeconds: 60 };

    it("is undefined if there is none, or after a conflict", async () => {
        server = await startRebootApi(({ method }) => refusal(method === "GET" ? 404 : 409, "conflict"));
        const lease = openRunLease(server.api);
        assert.equal(await lease.read(), undefined);
        assert.equal(await lease.create(record), undefined);
        assert.equal(await lease.replace({ ...record, resourceVersion: "7" }), undefined);
    });

    it("is written with the version that it replaces, and read back", async () => {
        server = await startRebootApi(({ body }) => ({ body: { ...body, kind: "Lease" } }));
        const replaced = await openRunLease(server.api).replace({ ...record, resourceVersion: "7" });
        assert.deepEqual(replaced, { ...record, resourceVersion: "7" });
        const borrowed = { ...record, lender: "you", resourceVersion: "8" };
        assert.deepEqual(await openRunLease(server.api).replace(borrowed), borrowed);
    });

    it("is written only once, because the response may be lost after the write", async () => {
        server = await startRebootApi(() => refusal(503, "shutting down"));
        await assert.rejects(
            openRunLease(server.api).create(record),
            /no API server is available: .*503: shutting down/,
        );
        assert.equal(server.requests.length, 1);
    });

    it("creates the mirror if it is missing, and tolerates deleting a missing one", async () => {
        let stored: unknown;
        server = await startRebootApi(({ method, body }) => {
            if (method === "POST") stored = body["data"];
            return method === "POST" ? { body } : refusal(404, "not found");
        });
        const mirror = openRunMirror(server.api);
        await mirror.write("state");
        assert.deepEqual(stored, { run: "state" });
        await mirror.remove();
        assert.equal(await mirror.read(), undefined);
    });
});
