import assert from "node:assert/strict";
import type { EvictablePod } from "../../../maintenance/ports/pods";
import { openRolloutControl } from "../../../maintenance/adapters/kubernetes/rolloutControl";
import { list, refusal, startRebootApi, type FakeResponse, type ReceivedRequest, type RebootApi } from "./rebootApi";

const requests = { cpu: 100, memory: 2 ** 20 };
const pod = (name: string, owner: string) =>
    ({ namespace: "shop", name, uid: `uid-${name}`, node: "w1", owner, requests }) as EvictablePod;
const web = pod("web-1", "Deployment/web");
const AT = "2026-11-21T12:00:00.000Z";
const surged = { ...web, at: AT };
const HELD = { "quorate.dev/surge-from": "w1" };

interface Change {
    readonly spec?: object;
    readonly pod?: object;
    readonly status?: object;
    readonly metadata?: object;
}

/** A single-replica Deployment whose rollout is complete. */
const deployment = ({ spec, pod, status, metadata }: Change = {}) => ({
    metadata: { name: "web", namespace: "shop", generation: 3, resourceVersion: "7", ...metadata },
    spec: {
        replicas: 1,
        selector: {},
        template: { metadata: {}, spec: { containers: [{ name: "c" }], ...pod } },
        ...spec,
    },
    status: { observedGeneration: 3, replicas: 1, updatedReplicas: 1, availableReplicas: 1, ...status },
});

describe("single-replica Deployments over the Kubernetes API", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());

    async function open(respond: (request: ReceivedRequest) => FakeResponse | undefined) {
        server = await startRebootApi((request) => respond(request) ?? refusal(404, "not found"));
        return openRolloutControl(server.api);
    }

    /** A cluster with this Deployment, its pod and a quota. */
    const withDeployment = (change: Change = {}, modes: readonly string[] = [], quota: object = {}) =>
        open(({ path }) => {
            if (path.endsWith("/shop/resourcequotas")) return list({ metadata: { name: "small" }, ...quota });
            if (path.endsWith("/deployments/web")) return { body: deployment(change) };
            if (path.endsWith("/persistentvolumeclaims/data")) return { body: { spec: { accessModes: modes } } };
            return path.endsWith("/pods/web-1") ? { body: { metadata: { uid: "uid-web-1" } } } : undefined;
        });

    const claim = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
    const mounting = (source, mount = {}) => ({
        pod: {
            volumes: [{ name: "data", ...source }],
            containers: [{ name: "c", volumeMounts: [{ name: "data", ...mount }] }],
        },
    });
    const PVC = { persistentVolumeClaim: { claimName: "data" } };
    const avoiding = (topologyKey, matchLabels = {}) => ({
        pod: {
            affinity: {
                podAntiAffinity: {
                    requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector: { matchLabels } }],
                },
            },
        },
    });
    const rollingStrategy = (rollingUpdate: object) => ({ strategy: { type: "RollingUpdate", rollingUpdate } });
    const cases: readonly (readonly [title: string, obstacle: string, change: Change, modes?: readonly string[]])[] = [
        ["with the default settings", "", {}],
        ["with a small share as surge, which is rounded up", "", { spec: rollingStrategy({ maxSurge: "1%" }) }],
        ["with a volume that many nodes can use", "", { pod: claim }, ["ReadWriteOnce", "ReadWriteMany"]],
        ["with a host port", "", { pod: { containers: [{ name: "c", ports: [{ hostPort: 80 }] }] } }],
        ["without surge", "allows no surge", { spec: rollingStrategy({ maxSurge: 0, maxUnavailable: 1 }) }],
        ["with no share as surge", "allows no surge", { spec: rollingStrategy({ maxSurge: "0%" }) }],
        [
            "that may be unavailable",
            "allows the old pod to terminate first",
            { spec: rollingStrategy({ maxUnavailable: 1 }) },
        ],
        ["with the Recreate strategy", "has the strategy Recreate", { spec: { strategy: { type: "Recreate" } } }],
        ["that is paused", "is paused", { spec: { paused: true } }],
        ["with a volume for one node", "has the PVC data", { pod: claim }, ["ReadWriteOnce"]],
        ["with a volume for one pod", "has the PVC data", { pod: claim }, ["ReadWriteOncePod"]],
        ["that tolerates the cordon", "has pods that tolerate", { pod: { tolerations: [{ operator: "Exists" }] } }],
        ["that writes to a shared PVC", "writes to the volume data", mounting(PVC), ["ReadWriteMany"]],
        ["that only reads a shared PVC", "", mounting(PVC, { readOnly: true }), ["ReadWriteMany"]],
        ["that writes to NFS", "writes to the volume data", mounting({ nfs: { server: "nas", path: "/" } })],
        ["that writes to a hostPath", "writes to the volume data", mounting({ hostPath: { path: "/mnt/nas" } })],
        ["with the node's time zone", "", mounting({ hostPath: { path: "/etc/localtime" } })],
        ["with a read-only CSI volume", "", mounting({ csi: { driver: "secrets", readOnly: true } })],
        ["with an emptyDir", "", mounting({ emptyDir: {} })],
        ["that avoids its own zone", "allows only one pod in each zone", avoiding("zone")],
        ["that avoids its own node", "", avoiding("kubernetes.io/hostname")],
        ["that avoids another workload's zone", "", avoiding("zone", { app: "db" })],
        [
            "whose rollout is stuck",
            "has a rollout that makes no progress",
            { status: { replicas: 2, conditions: [{ type: "Progressing", status: "False" }] } },
        ],
        ["that names its node", "sets nodeName", { pod: { nodeName: "w1" } }],
    ];
    for (const [title, obstacle, change, modes] of cases) {
        it(`${obstacle === "" ? "can" : "cannot"} surge: one ${title}`, async () => {
            const [found, ...others] = await (await withDeployment(change, modes)).singles([web]);
            assert.deepEqual(others, []);
            assert.equal(found?.uid, "uid-web-1");
            assert.ok(obstacle === "" ? found.obstacle === "" : found.obstacle.startsWith(obstacle), found.obstacle);
        });
    }

    it("can surge with --surge although both pods write to a shared PVC, but not to one of a single node", async () => {
        for (const [mode, obstacle] of [
            ["ReadWriteMany", /^$/],
            ["ReadWriteOnce", /^has the PVC/],
        ]) {
            const rollouts = await withDeployment(mounting(PVC), [mode]);
            assert.match((await rollouts.singles([web], { surge: true, surgeShared: true }))[0].obstacle, obstacle);
            await server.close();
        }
    });

    const patches = () => server.requests.filter(({ method }) => method === "PATCH");
    const withPatch = (respond, change = {}) =>
        open(({ method, path }) => {
            if (method === "PATCH") return respond() ?? { body: deployment() };
            if (path.endsWith("/pods/web-1")) return { body: { metadata: { uid: web.uid } } };
            if (path.endsWith("/resourcequotas")) return list();
            return path.endsWith("/deployments") ? list(deployment(change)) : { body: deployment(change) };
        });

    for (const [code, message] of [
        [403, 'User "ops" cannot patch resource "deployments"'],
        [400, 'admission webhook "labels" denied the request: no team'],
        [500, 'Internal error occurred: failed calling webhook "labels"'],
    ])
        it(`cannot surge, by a dry run, where ${message}`, async () => {
            const rollouts = await withPatch(() => refusal(code, message));
            assert.equal((await rollouts.singles([web], { surge: false }))[0].obstacle, "");
            const [found] = await rollouts.singles([web], { surge: true });
            assert.equal(found.obstacle, `may not be restarted (${message})`);
            assert.deepEqual(
                patches().map(({ query }) => query.get("dryRun")),
                ["All"],
            );
            assert.equal(await rollouts.restart(surged), message);
        });

    const limited = { containers: [{ name: "c", resources: { limits: { memory: "1Gi" } } }] };
    const quotas: readonly (readonly [title: string, obstacle: string, hard: object, used: object, spec?: object])[] = [
        ["no pods left", "1 of 1 pods", { pods: "1" }, { pods: "1" }],
        ["no pod objects left", "5 of 5 count/pods", { "count/pods": "5" }, { "count/pods": "5" }],
        ["no CPU left", "250m of 300m requests.cpu", { "requests.cpu": "300m" }, { "requests.cpu": "250m" }],
        ["no memory left", "9Mi of 9Mi memory", { memory: "9Mi" }, { memory: "9Mi" }],
        ["no limits left", "1Gi of 1536Mi limits.memory", { "limits.memory": "1536Mi" }, { "limits.memory": "1Gi" }],
        ["just enough left", "", { cpu: "300m", pods: "2" }, { cpu: "200m", pods: "1" }],
        ["exhausted a resource that pods do not use", "", { services: "1" }, { services: "1" }],
        ["no pods left in another scope", "", { pods: "1" }, { pods: "1" }, { scopes: ["BestEffort"] }],
    ];
    it("can surge if a rollout in progress has created the new pod, and a quota allows no third", async () => {
        const status = { hard: { pods: "2" }, used: { pods: "2" } };
        const rollouts = await withDeployment({ status: { replicas: 2, availableReplicas: 1 } }, [], { status });
        assert.equal((await rollouts.singles([web]))[0]?.obstacle, "");
    });

    for (const [title, lacks, hard, used, spec = {}] of quotas) {
        const can = lacks === "" ? "can" : "cannot";
        it(`${can} surge where a quota has ${title}`, async () => {
            const rollouts = await withDeployment({ pod: limited }, [], { spec, status: { hard, used } });
            const [found] = await rollouts.singles([web]);
            const obstacle = `cannot fit a second pod in ResourceQuota small (${lacks} used)`;
            assert.equal(found?.obstacle, lacks === "" ? "" : obstacle);
        });
    }

    it("exclude those with more replicas, terminating or missing pods, and pods without a known owner", async () => {
        const more = await withDeployment({ spec: { replicas: 2 } });
        assert.deepEqual(await more.singles([web]), []);
        await server?.close();
        for (const metadata of [{ uid: "uid-web-1", deletionTimestamp: AT }, { uid: "another" }, undefined]) {
            const rollouts = await open(({ path }) => {
                if (path.endsWith("/deployments/web")) return { body: deployment() };
                return metadata && { body: { metadata } };
            });
            assert.deepEqual(await rollouts.singles([web]), []);
            await server?.close();
        }
        const none = await open(() => undefined);
        assert.deepEqual(await none.singles([pod("a", ""), pod("b", "Job/copy"), web, pod("web-2", web.owner)]), []);
        assert.deepEqual(server?.requests, []);
    });

    it("are distinguished from other owners of one pod, which stop the old one first", async () => {
        const rollouts = await open(({ path }) =>
            path.includes("/pods/") ? { body: { metadata: { uid: "uid-db-0" } } } : { body: { spec: { replicas: 1 } } },
        );
        for (const owner of ["StatefulSet/db", "ReplicaSet/of-a-rollout"]) {
            const [found] = await rollouts.singles([pod("db-0", owner)]);
            assert.equal(found?.obstacle, "is not a Deployment");
        }
    });

    const restarts: readonly (readonly [title: string, change: Change | undefined, pod: object, reason?: RegExp])[] = [
        ["whose restart was reverted", {}, {}, /^was reverted/],
        ["that was paused", { spec: { paused: true }, status: { updatedReplicas: 0 } }, {}, /^was paused/],
        ["that was deleted without its pod", undefined, {}, /^was reverted/],
        [
            "that has run into a quota",
            {
                status: {
                    updatedReplicas: 0,
                    conditions: [{ type: "ReplicaFailure", status: "True", message: "exceeded quota: small" }],
                },
            },
            {},
            /^cannot create a second pod/,
        ],
        ["whose controller has yet to see the restart", { status: { observedGeneration: 2 } }, {}],
        ["whose new pod starts", { status: { replicas: 2 } }, {}],
        ["whose old pod terminates", {}, { deletionTimestamp: AT }],
        ["whose old pod is gone", {}, { uid: "another" }],
    ];
    for (const [title, change, metadata, reason] of restarts)
        it(`${reason ? "has" : "has not"} abandoned its pod: one ${title}`, async () => {
            const rollouts = await open(({ path }) => {
                if (path.endsWith("/deployments/web")) return change && { body: deployment(change) };
                return { body: { metadata: { uid: web.uid, ...metadata } } };
            });
            const found = await rollouts.abandoned([web]);
            assert.deepEqual(
                found.map(({ uid }) => uid),
                reason ? [web.uid] : [],
            );
            if (reason) assert.match(found[0].reason, reason);
        });

    it("report what their rollout is waiting for, until the old pod is gone", async () => {
        const quota = { type: "ReplicaFailure", status: "True", message: "exceeded quota: small" };
        const stages: readonly (readonly [status: object, lacks: string])[] = [
            [{ observedGeneration: 2 }, "is being updated"],
            [{ updatedReplicas: 0, conditions: [quota] }, "has created 0 of 1 new pods (exceeded quota: small)"],
            [{ replicas: 2 }, "waits for its new pod to be available"],
            [{ replicas: 2, availableReplicas: 2 }, "still has its old pod"],
            [{ availableReplicas: 0 }, "has 0 of 1 pods available"],
        ];
        for (const [status, lacks] of stages) {
            const rollouts = await withDeployment({ status });
            assert.deepEqual(await rollouts.unfinished([web, web]), [`Deployment shop/web ${lacks}`]);
            await server?.close();
        }
        assert.deepEqual(await (await withDeployment()).unfinished([web]), []);
        await server?.close();
        assert.deepEqual(await (await open(() => undefined)).unfinished([web]), [], "one that was deleted");
    });

    const restartedAt = (at) => ({ metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": at } } });

    it("are restarted as by kubectl and held, on the version that was read, and again after a conflict", async () => {
        let attempts = 0;
        const rollouts = await withPatch(() => (++attempts === 1 ? refusal(409, "changed") : undefined));
        assert.equal(await rollouts.restart(surged), undefined);
        assert.equal(patches().length, 2);
        assert.deepEqual(patches()[1].body, {
            metadata: { resourceVersion: "7", labels: HELD },
            spec: { template: restartedAt(AT), minReadySeconds: 120 },
        });
        assert.equal(patches()[1].contentType, "application/merge-patch+json");
    });

    for (const [title, spec, minReadySeconds] of [
        ["for less than their progress deadline", { progressDeadlineSeconds: 60 }, 59],
        ["by their own minReadySeconds", { minReadySeconds: 10 }, undefined],
    ])
        it(`are held ${title}`, async () => {
            await (await withPatch(() => undefined, { spec })).restart(surged);
            assert.equal(patches()[0].body.spec.minReadySeconds, minReadySeconds);
        });

    it("are released by node, and keep a minReadySeconds that was set meanwhile", async () => {
        const metadata = { resourceVersion: "7", labels: { "quorate.dev/surge-from": null } };
        for (const [minReadySeconds, expected] of [
            [120, { metadata, spec: { minReadySeconds: null } }],
            [30, { metadata }],
        ]) {
            const rollouts = await withPatch(() => undefined, {
                metadata: { labels: HELD },
                spec: { minReadySeconds },
            });
            await rollouts.release("w2");
            await rollouts.release("w1", [pod("other", "Deployment/other")]);
            await rollouts.release("w1");
            assert.deepEqual(
                patches().map(({ body }) => body),
                [expected],
            );
            await server.close();
        }
    });

    it("are held and released on a node whose name is too long for a label", async () => {
        const node = `${"w".repeat(62)}.example.org`;
        await (await withPatch(() => undefined)).restart({ ...surged, node });
        const { labels } = patches()[0].body.metadata;
        assert.match(labels["quorate.dev/surge-from"], /^\w[\w.-]{0,61}\w$/);
        await server.close();
        const rollouts = await withPatch(() => undefined, { metadata: { labels } });
        await rollouts.release(`${node}.uk`);
        await rollouts.release(node);
        assert.equal(patches().length, 1);
    });

    it("are reverted to their previous restart, but only from this one", async () => {
        const change = { metadata: { labels: HELD }, spec: { minReadySeconds: 120, template: restartedAt(AT) } };
        const rollouts = await withPatch(() => undefined, change);
        await rollouts.revert({ ...surged, at: "another" });
        await rollouts.revert({ ...surged, uid: "gone" });
        await rollouts.revert({ ...surged, restartedAt: "before" });
        await rollouts.revert(surged);
        assert.deepEqual(
            patches().map(({ body }) => body.spec),
            ["before", null].map((at) => ({ minReadySeconds: null, template: restartedAt(at) })),
        );
    });

    for (const [title, minReadySeconds, readyReplicas, expected] of [
        ["while they are held and the new pod is not ready", 120, 1, [web.uid]],
        ["no more once the new pod is ready", 120, 2, []],
        ["no more once their hold is gone", undefined, 1, []],
    ])
        it(`count as starting ${title}`, async () => {
            const rollouts = await withDeployment({
                spec: { minReadySeconds },
                status: { replicas: 2, readyReplicas },
            });
            assert.deepEqual(await rollouts.starting([web]), expected);
        });

    it("are not restarted twice for one request, during a rollout, or if they are gone", async () => {
        const annotations = { "kubectl.kubernetes.io/restartedAt": AT };
        const had = { spec: { template: { metadata: { annotations }, spec: { containers: [] } } } };
        for (const respond of [
            { body: deployment(had) },
            { body: deployment({ status: { replicas: 2 } }) },
            undefined,
        ]) {
            await (await open(() => respond)).restart(surged);
            assert.deepEqual([...new Set(server!.requests.map(({ method }) => method))], ["GET"]);
            await server?.close();
        }
    });

    it("are found with few queries among many pods", async () => {
        const rollouts = await open(() => list());
        const pods = Array.from({ length: 300 }, (_, index) => pod(`p-${index}`, `Deployment/of-${index % 100}`));
        assert.deepEqual(await rollouts.singles(pods), []);
        assert.equal(server?.requests.length, 0);
    });
});
