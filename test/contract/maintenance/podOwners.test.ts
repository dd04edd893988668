import assert from "node:assert/strict";
import { list, refusal, startRebootApi, type FakeResponse, type RebootApi } from "./rebootApi";
import { unsettled, missingReplicas } from "../../../maintenance/drain/replacements/missingReplicas";
import { spareReplicas } from "../../../maintenance/drain/replacements/spareReplicas";
import { podRisks } from "../../../maintenance/drain/podRisks";
import { evictable } from "../../../maintenance/drain/evictablePods";

const ownedBy = (kind: string, name: string, apiVersion = "apps/v1") => ({
    ownerReferences: [{ kind, name, uid: `uid-${name}`, controller: true, apiVersion }],
});
const pod = (name: string, metadata: object) => ({
    metadata: { name, namespace: "shop", uid: `uid-${name}`, ...metadata },
    spec: { nodeName: "w1", containers: [{ name: "c" }] },
    status: { phase: "Running" },
});
const replicaSet = (name: string, parent: object = {}) => ({ metadata: { name, uid: `uid-${name}`, ...parent } });

describe("owners of evicted pods over the Kubernetes API", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());

    async function ownersOf(pods: readonly object[], sets: readonly object[] = []): Promise<string[]> {
        server = await startRebootApi(({ path }) => list(...(path.endsWith("/replicasets") ? sets : pods)));
        return (await evictable(server.reads, ["w1"])).map(({ owner }) => owner);
    }

    async function unsettledOwner(owner: string, respond: (path: string) => FakeResponse): Promise<readonly string[]> {
        server = await startRebootApi(({ path }) => respond(path));
        return unsettled(server.reads, [{ namespace: "shop", name: "web-1", owner }]);
    }

    it("are a ReplicaSet's parent only if that kind reports its replicas", async () => {
        const names = ["of-deployment", "of-rollout", "of-namesake", "of-nobody"];
        const owners = await ownersOf(
            names.map((name) => pod(`pod-${name}`, ownedBy("ReplicaSet", name))),
            [
                replicaSet("of-deployment", ownedBy("Deployment", "web")),
                replicaSet("of-rollout", ownedBy("Rollout", "web", "argoproj.io/v1alpha1")),
                replicaSet("of-namesake", ownedBy("Deployment", "web", "apps.example.com/v1")),
                replicaSet("of-nobody"),
            ],
        );
        const kept = ["ReplicaSet/of-rollout", "ReplicaSet/of-namesake", "ReplicaSet/of-nobody"];
        assert.deepEqual(owners, ["Deployment/web", ...kept]);
    });

    it("are found for hundreds of pods from the Deployments alone, without listing old ReplicaSets", async () => {
        const labels = { "pod-template-hash": "5d4f" };
        const podOf = (name: string) => pod(`pod-${name}`, { ...ownedBy("ReplicaSet", `${name}-5d4f`), labels });
        const many = Array.from({ length: 201 }, (_, index) => `web${index}`);
        const deployments = many.map((name) => ({ metadata: { name, namespace: "shop" } }));
        const pods = [...many, "orphan"].map(podOf);
        server = await startRebootApi(({ path }) => list(...(path.endsWith("/deployments") ? deployments : pods)));
        const owners = (await evictable(server.reads, ["w1"])).map(({ owner }) => owner);
        assert.deepEqual(owners, [...many.map((name) => `Deployment/${name}`), "ReplicaSet/orphan-5d4f"]);
        assert.ok(!server.requests.some(({ path }) => path.endsWith("/replicasets")));
    });

    it("have their group in the name unless it is built in, so that equal kinds are not confused", async () => {
        const owners = await ownersOf([
            pod("a", ownedBy("StatefulSet", "db", "apps.kruise.io/v1beta1")),
            pod("b", ownedBy("Job", "copy", "batch/v1")),
            pod("c", ownedBy("ReplicationController", "old", "v1")),
        ]);
        assert.deepEqual(owners, ["StatefulSet.apps.kruise.io/db", "Job/copy", "ReplicationController/old"]);
    });

    const paths: Readonly<Record<string, string>> = {
        "Deployment/web": "/apis/apps/v1/namespaces/shop/deployments/web",
        "ReplicaSet/web-abc": "/apis/apps/v1/namespaces/shop/replicasets/web-abc",
        "StatefulSet/db": "/apis/apps/v1/namespaces/shop/statefulsets/db",
        "ReplicationController/old": "/api/v1/namespaces/shop/replicationcontrollers/old",
    };
    for (const [owner, path] of Object.entries(paths)) {
        it(`are waited for until they have all their pods: ${owner}`, async () => {
            const metadata = { generation: 1 };
            const body = { metadata, spec: { replicas: 2 }, status: { observedGeneration: 1, availableReplicas: 1 } };
            const short = await unsettledOwner(owner, (requested) =>
                requested === path ? { body } : refusal(404, "not found"),
            );
            assert.deepEqual(short, [`${owner.replace("/", " shop/")} has 1 of 2 pods available`]);
        });
    }

    it("are not queried for replicas if their kind is unknown, nor are built-in kinds of the same name", async () => {
        for (const owner of ["CloneSet.apps.kruise.io/web", "StatefulSet.apps.kruise.io/db", "Rollout/web", ""]) {
            assert.deepEqual(await unsettledOwner(owner, () => refusal(500, "asked")), []);
            assert.deepEqual(server?.requests, []);
            await server?.close();
        }
    });

    for (const [kind, selector, requested] of [
        ["Deployment", { matchLabels: { app: "web", tier: "x" } }, "app=web,tier=x"],
        [
            "StatefulSet",
            {
                matchExpressions: [
                    { key: "app", operator: "In", values: ["web", "db"] },
                    { key: "old", operator: "DoesNotExist" },
                    { key: "tier", operator: "Exists" },
                ],
            },
            "app in (web,db),!old,tier",
        ],
        ["ReplicationController", { app: "web" }, "app=web"],
    ] as const) {
        it(`are missing a pod as soon as it is evicted, even if their status lags: ${kind}`, async () => {
            const ready = { conditions: [{ type: "Ready", status: "True" }] };
            const pods = [
                { metadata: { name: "a" }, status: ready },
                { metadata: { name: "b", deletionTimestamp: "2026-12-01T12:00:00Z" }, status: ready },
            ];
            const status = { observedGeneration: 1, availableReplicas: 2 };
            server = await startRebootApi(({ path }) =>
                path.endsWith("/pods")
                    ? list(...pods)
                    : { body: { metadata: { generation: 1 }, spec: { replicas: 2, selector }, status } },
            );
            const owner = { namespace: "shop", owner: `${kind}/web` };
            const lacking = () => missingReplicas(server.reads, owner);
            assert.deepEqual(await lacking(), [`${kind} shop/web has 1 of 2 pods ready`]);
            assert.equal(server.requests.at(-1)?.query.get("labelSelector"), requested);
            pods.push({ metadata: { name: "c" }, status: ready });
            assert.deepEqual(await lacking(), []);
            status.availableReplicas = 1;
            assert.deepEqual(await lacking(), [`${kind} shop/web has 1 of 2 pods available`]);
        });
    }

    it("are not missing pods if they were deleted, or do not report their desired replicas", async () => {
        server = await startRebootApi(() => refusal(404, "not found"));
        assert.deepEqual(await missingReplicas(server.reads, { namespace: "shop", owner: "Deployment/web" }), []);
        assert.deepEqual(
            await missingReplicas(server.reads, { namespace: "shop", owner: "CloneSet.apps.kruise.io/web" }),
            [],
        );
    });
});

describe("the spare replicas of a workload with 40 pods", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());

    const selector = { matchLabels: { app: "web" } };
    const pdb = (disruptionsAllowed: number, more = {}) => ({
        spec: { selector },
        status: { disruptionsAllowed },
        ...more,
    });
    const limit = (maxUnavailable) => ({ strategy: { rollingUpdate: { maxUnavailable } } });

    for (const [what, expected, given] of [
        ["are what its PDB allows", 10, { budgets: [pdb(10)], spec: limit(0) }],
        ["are none if its PDB allows none", 0, { budgets: [pdb(0)] }],
        ["are 25% without a PDB", 10, { budgets: [pdb(1, { spec: { selector: { matchLabels: { app: "db" } } } })] }],
        ["are its own maxUnavailable without a PDB", 3, { spec: limit(3) }],
        ["do not include pods that were just evicted", 6, { evicted: 4 }],
        ["do not include pods within minReadySeconds", 7, { budgets: [pdb(10)], available: 37 }],
        ["never include the last pod", 39, { budgets: [pdb(40)] }],
        ["are none with the strategy Recreate", 0, { spec: { strategy: { type: "Recreate" } } }],
        ["are none for a ReplicaSet without a PDB", 0, { kind: "ReplicaSet" }],
        ["are none if an operator manages the PDB", 0, { budgets: [pdb(10, { metadata: ownedBy("Db", "db") })] }],
        ["are none while its controller has not seen a change", 0, { generation: 2 }],
    ] as const)
        it(what, async () => {
            const { budgets = [], spec = {}, evicted = 0, available = 40, kind = "Deployment", generation = 1 } = given;
            const pods = Array.from({ length: 40 }, (_, index) => ({
                metadata: {
                    uid: `web-${index}`,
                    labels: selector.matchLabels,
                    ...(index >= 40 - evicted && { deletionTimestamp: "2026-12-01T12:00:00Z" }),
                },
                status: { conditions: [{ type: "Ready", status: "True" }] },
            }));
            const owner = {
                metadata: { generation },
                spec: { replicas: 40, selector, ...spec },
                status: { observedGeneration: 1, availableReplicas: available },
            };
            server = await startRebootApi(({ path }) => {
                if (path.endsWith("/poddisruptionbudgets")) return list(...budgets);
                return path.endsWith("/pods") ? list(...pods) : { body: owner };
            });
            const candidate = { namespace: "shop", owner: `${kind}/web`, uid: "web-0" };
            assert.equal(await spareReplicas(server.reads, candidate), expected);
        });
});

describe("single replicas of one namespace on two nodes", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());

    for (const [hard, sharesQuota] of [
        ["3", true],
        ["4", undefined],
    ] as const)
        it(`${sharesQuota ? "compete" : "do not compete"} for a quota of ${hard} pods`, async () => {
            const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
            const pods = ["w1", "w2"].map((nodeName) => ({
                ...pod(`on-${nodeName}`, ownedBy("Deployment", nodeName)),
                spec: { nodeName, containers: [] },
                status,
            }));
            server = await startRebootApi(({ path }) => {
                if (path.endsWith("/resourcequotas"))
                    return list({ status: { hard: { pods: hard }, used: { pods: "2" } } });
                return list(...(path.endsWith("/pods") ? pods : []));
            });
            const asked = ["w1", "w2"].map((node) => ({
                namespace: "shop",
                uid: `uid-on-${node}`,
                node,
                owner: `Deployment/${node}`,
            }));
            const risks = await podRisks(server.reads, asked);
            assert.equal(risks["uid-on-w1"].sharesQuota, sharesQuota);
        });
});
