import assert from "node:assert/strict";
import { readKubeconfig } from "../../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { systemClock } from "../../../../../maintenance/base/clock";
import { openClusterPorts } from "../../../../../maintenance/adapters/open/openClusterPorts";
import { kubernetesFacts } from "../../../../../maintenance/checks/facts/gatherFacts";
import { ConfigError } from "../../../../../model/configError";
import { Duration } from "../../../../../model/duration";
import { startApiServer, type Responses, type TestApiServer } from "../../../../fakes/apiServer";
import veleroAnswers from "../../../../fakes/veleroAnswers.json";
import { FakeRemote } from "../../../../fakes/fakeRemote";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { testCa, type TestCa } from "../../../../fakes/testCertificates";

const TIMEOUT = Duration.seconds(20);
const SHORT = Duration.milliseconds(600);

function kubeconfig(ca: string): string {
    return JSON.stringify({
        apiVersion: "v1",
        kind: "Config",
        clusters: [
            {
                name: "c",
                cluster: {
                    server: "https://192.0.2.1:6443",
                    "certificate-authority-data": Buffer.from(ca).toString("base64"),
                },
            },
        ],
        users: [{ name: "u", user: { token: "t0ken" } }],
        contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
        "current-context": "x",
    });
}

const lease = (name: string, holderIdentity: string) => ({
    metadata: { name },
    spec: { holderIdentity, renewTime: "2026-11-21T11:59:58.000000Z", leaseDurationSeconds: 15 },
});

const ANSWERS: Responses = {
    "/version": { body: { major: "1", minor: "36", gitVersion: "v1.36.3" } },
    "/api/v1/nodes": {
        body: { items: [{ metadata: { name: "w1" }, status: { conditions: [{ type: "Ready", status: "True" }] } }] },
    },
    "/apis/apps/v1/daemonsets": {
        body: {
            items: [
                {
                    metadata: { namespace: "kube-system", name: "kube-proxy" },
                    status: { desiredNumberScheduled: 6, numberReady: 5 },
                },
            ],
        },
    },
    "/api/v1/pods": { body: { items: [] } },
    "/apis/apps/v1/deployments": { body: { items: [] } },
    "/apis/apps/v1/namespaces/kube-system/deployments": {
        body: {
            items: [{ metadata: { namespace: "kube-system", name: "coredns" }, spec: { replicas: 2 }, status: {} }],
        },
    },
    "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler": {
        body: lease("kube-scheduler", "cp1_x"),
    },
    "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager": {
        body: lease("kube-controller-manager", "cp2_y"),
    },
    "/apis/velero.io/v1/schedules": { status: 404, body: "404 page not found" },
};

function openKubernetes(access, timeout, outOfService = []) {
    const { at } = openClusterPorts(new FakeRemote({}), access, {
        inventory: { ...sampleInventory(), outOfService },
        timeout,
        clock: systemClock,
    });
    return { facts: (url) => kubernetesFacts(at(url)), version: (url) => at(url).components.version() };
}

describe("the Kubernetes port", () => {
    let authority: TestCa;
    const servers: TestApiServer[] = [];

    const start = async (answers: Responses) => {
        const server = await startApiServer(authority, answers);
        servers.push(server);
        return server;
    };
    const open = (ca = authority.pem, timeout = TIMEOUT) =>
        openKubernetes(readKubeconfig({ subject: "test", text: kubeconfig(ca) }), timeout);

    before(() => {
        authority = testCa();
    });

    afterEach(() => Promise.all(servers.splice(0).map((server) => server.close())));

    it("queries the chosen server with the kubeconfig's credentials", async () => {
        const server = await start(ANSWERS);
        const facts = await open().facts(server.url);
        assert.deepEqual(
            facts.nodes.map(({ name, ready }) => [name, ready]),
            [["w1", true]],
        );
        assert.deepEqual(facts.daemonSets, [{ namespace: "kube-system", name: "kube-proxy", desired: 6, ready: 5 }]);
        assert.deepEqual(facts.deployments, [{ namespace: "kube-system", name: "coredns", desired: 2, ready: 0 }]);
        assert.deepEqual(facts.leases[1], {
            name: "kube-controller-manager",
            holder: "cp2_y",
            renewedAt: new Date("2026-11-21T11:59:58Z"),
            durationSeconds: 15,
        });
        assert.deepEqual(facts.backupSchedules, []);
        assert.deepEqual(new Set(server.authorizations), new Set(["Bearer t0ken"]));
    });

    it("expects no DaemonSet pod on a worker that is out of service, and excuses no pod elsewhere", async () => {
        const set = (name: string, desiredNumberScheduled: number, numberReady: number, numberMisscheduled = 0) => ({
            metadata: { name, uid: name },
            status: { desiredNumberScheduled, numberReady, numberMisscheduled },
        });
        const pod = (uid: string) => ({ metadata: { ownerReferences: [{ uid }] }, spec: { nodeName: "w3" } });
        const sets = [set("tolerant", 6, 5), set("intolerant", 5, 4, 1), set("elsewhere", 3, 2)];
        const server = await start({
            ...ANSWERS,
            "/apis/apps/v1/daemonsets": { body: { items: sets } },
            "/api/v1/pods": { body: { items: [pod("tolerant"), pod("intolerant")] } },
        });
        const access = readKubeconfig({ subject: "test", text: kubeconfig(authority.pem) });
        const { daemonSets } = await openKubernetes(access, TIMEOUT, ["w3"]).facts(server.url);
        assert.deepEqual(
            daemonSets.map(({ ready, desired }) => `${ready}/${desired}`),
            ["5/5", "4/5", "2/3"],
        );
    });

    it("reads the results of Velero's schedules, in the format of Velero 1.18.3", async () => {
        const server = await start({
            ...ANSWERS,
            "/apis/velero.io/v1/schedules": { body: veleroAnswers.schedules },
            "/apis/velero.io/v1/backups": { body: veleroAnswers.backups },
            "/api/v1/persistentvolumes": { body: { items: [] } },
        });
        const [schedule, ...others] = (await open().facts(server.url)).backupSchedules;
        assert.deepEqual(others, []);
        const { last, ...rest } = schedule!;
        assert.deepEqual(rest, {
            namespace: "kube-system",
            name: "velero",
            schedule: "* * * * *",
            paused: false,
            createdAt: new Date("2026-12-22T10:36:25Z"),
            completedAt: new Date("2026-12-22T10:37:29Z"),
            skippedClaims: [],
            idleClaims: [],
        });
        assert.deepEqual([last?.name, last?.phase], ["second", "Failed"]);
        assert.match(last?.reason ?? "", /^backup execution failed: .* connection refused$/);
    });

    it("finds the claims on hostPath volumes that a schedule is meant to back up", async () => {
        const claims = [
            ["shop", "db"],
            ["test-1", "db"],
            ["shop", "cache", { "velero.io/exclude-from-backup": "true" }],
            ["shop", "on-ceph", {}, { csi: {} }],
        ];
        const volumes = claims.map(([, , , source = { hostPath: {} }], index) => ({
            metadata: { name: `pv${index}` },
            spec: source,
        }));
        const bound = claims.map(([namespace, name, labels], index) => ({
            metadata: { namespace, name, labels },
            spec: { volumeName: `pv${index}` },
        }));
        const [schedule] = veleroAnswers.schedules.items;
        const templates = [
            schedule.spec.template,
            { includedNamespaces: ["shop"] },
            { includedNamespaces: ["*"], excludedNamespaces: ["test-*"] },
            { defaultVolumesToFsBackup: false },
        ];
        const items = templates.map((template) => ({ ...schedule, spec: { ...schedule.spec, template } }));
        const server = await start({
            ...ANSWERS,
            "/apis/velero.io/v1/schedules": { body: { items } },
            "/apis/velero.io/v1/backups": { body: veleroAnswers.backups },
            "/api/v1/persistentvolumes": { body: { items: volumes } },
            "/api/v1/persistentvolumeclaims": { body: { items: bound } },
        });
        assert.deepEqual(
            (await open().facts(server.url)).backupSchedules.map(({ skippedClaims }) => skippedClaims),
            [["shop/db", "test-1/db"], ["shop/db"], ["shop/db"], []],
        );
    });

    it("finds the claims that the newest complete backup lacks, and that no running pod mounts", async () => {
        const claim = (name, metadata = {}, phase = "Bound") => ({
            metadata: { namespace: "shop", name, uid: name, creationTimestamp: "2026-12-01T00:00:00Z", ...metadata },
            status: { phase },
        });
        const claims = [
            ...["idle", "of-a-job", "copied", "mounted"].map((name) => claim(name)),
            claim("newer", { creationTimestamp: "2026-12-23T00:00:00Z" }),
            claim("excluded", { labels: { "velero.io/exclude-from-backup": "true" } }),
            claim("ephemeral", { ownerReferences: [{ kind: "Pod" }] }),
            claim("unbound", {}, "Pending"),
        ];
        const pod = (claimName, phase) => ({
            metadata: { namespace: "shop" },
            spec: { volumes: [{ persistentVolumeClaim: { claimName } }] },
            status: { phase },
        });
        const copy = (backup, pvc) => ({
            metadata: { labels: { "velero.io/backup-uid": backup, "velero.io/pvc-uid": pvc } },
        });
        const idleClaims = async (spec, status = {}) => {
            const items = veleroAnswers.backups.items.map((backup) => ({
                metadata: { ...backup.metadata, uid: backup.metadata.name },
                spec,
                status: { ...backup.status, ...status },
            }));
            const copies = [copy("velero-20261222103729", "copied")];
            const server = await start({
                ...ANSWERS,
                "/apis/velero.io/v1/schedules": { body: veleroAnswers.schedules },
                "/apis/velero.io/v1/backups": { body: { items } },
                "/apis/velero.io/v1/podvolumebackups": { body: { items: copies } },
                "/api/v1/persistentvolumes": { body: { items: [] } },
                "/api/v1/persistentvolumeclaims": { body: { items: claims } },
                "/api/v1/namespaces/shop/pods": {
                    body: { items: [pod("mounted", "Running"), pod("of-a-job", "Succeeded")] },
                },
            });
            return (await open().facts(server.url)).backupSchedules[0]?.idleClaims;
        };
        const files = { defaultVolumesToFsBackup: true };
        assert.deepEqual(await idleClaims(files), ["shop/idle", "shop/of-a-job"]);
        assert.match(JSON.stringify(servers.at(-1)?.requests), /backup-uid(=|%3D)velero-20261222103729/);
        assert.deepEqual(await idleClaims({ defaultVolumesToFsBackup: false }), []);
        assert.deepEqual(await idleClaims(files, { volumeSnapshotsAttempted: 1 }), []);
        assert.deepEqual(await idleClaims(files, { backupItemOperationsAttempted: 1 }), []);
    });

    it("reads an API server's version", async () => {
        assert.equal(await open().version((await start(ANSWERS)).url), "v1.36.3");
    });

    it("gives up on a server that hangs", async () => {
        const server = await start({});
        const started = Date.now();
        await assert.rejects(open(authority.pem, SHORT).version(server.url), /^Error: no response within 600ms$/);
        assert.ok(Date.now() - started < TIMEOUT.milliseconds);
    });

    it("reports the API server's message for a refusal", async () => {
        const refusal = { kind: "Status", message: "nodes is forbidden: User cannot list" };
        const server = await start({ ...ANSWERS, "/api/v1/nodes": { status: 403, body: refusal } });
        await assert.rejects(
            open().facts(server.url),
            /^ApiError: the API server returned 403: nodes is forbidden: User cannot list$/,
        );
    });

    it("rejects a server with a certificate from another CA", async () => {
        const server = await start(ANSWERS);
        await assert.rejects(open(testCa().pem).version(server.url), /certificate/);
        assert.deepEqual(server.authorizations, []);
    });
});

describe("a kubeconfig", () => {
    it("gives the address and the CA", async () => {
        const { pem } = testCa();
        const access = readKubeconfig({ subject: "test", text: kubeconfig(pem) });
        assert.equal(access.server, "https://192.0.2.1:6443");
        assert.equal(access.certificateAuthority, pem);
    });

    for (const [what, text, expected] of [
        ["is not a kubeconfig", "::: nonsense", /test: 1 problem/],
        ["has no cluster", "{}", /current-context: names no cluster|is no kubeconfig/],
    ] as const) {
        it(`is refused when it ${what}`, () => {
            assert.throws(
                () => readKubeconfig({ subject: "test", text }),
                (error: Error) => {
                    assert.ok(error instanceof ConfigError, error.stack);
                    assert.match(error.message, expected);
                    return true;
                },
            );
        });
    }
});
