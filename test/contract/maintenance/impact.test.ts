import assert from "node:assert/strict";
import { freshReads } from "../../../maintenance/adapters/kubernetes/client/freshReads";
import { sharedReads } from "../../../maintenance/adapters/kubernetes/client/sharedReads";
import { tryReplacements } from "../../../maintenance/drain/replacements/tryReplacements";
import { rebootImpact, rebootImpactText } from "../../../maintenance/doctor/rebootImpact";
import { Duration } from "../../../model/duration";
import { ClusterInUse, WORKERS } from "./clusterInUse";
import { refusal } from "./rebootApi";
import { systemClock } from "../../../maintenance/base/clock";
import { evictable } from "../../../maintenance/drain/evictablePods";

const SAFE = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const WEBHOOK_DOWN = refusal(500, 'Internal error occurred: failed calling webhook "pods.example.org": refused');
const podMounting = (source, mountPath = "/data", mount = {}) => ({
    spec: {
        volumes: [{ name: "data", ...source }],
        containers: [{ name: "app", volumeMounts: [{ name: "data", mountPath, ...mount }] }],
    },
});
const podWithPort = (more = {}) => ({
    spec: { containers: [{ name: "app", ports: [{ containerPort: 80 }], ...more }] },
});
const ON_HOST_PORT = podWithPort({ ports: [{ containerPort: 80, hostPort: 80 }], readinessProbe: {} });
const ACCEPTING = { disposable: ["shop/*"], policy: "force" };
const EMPTY_DIR = podMounting({ emptyDir: {} });
const HOST_PATH = podMounting({ hostPath: { path: "/srv/db" } });

describe("a plan's forecast of user impact", () => {
    let cluster;
    beforeEach(async () => (cluster = await new ClusterInUse().start()));
    afterEach(() => cluster.close());

    const add = (owner, nodes, more = {}) =>
        nodes.map((node, index) => cluster.add(owner, `${owner.split("/")[1]}-${index}`, node, more));
    async function impact(options = {}) {
        const { code, text } = await cluster.reboot({ dryRun: true, format: "json", ...ACCEPTING, ...options });
        assert.equal(code, 0, text);
        return JSON.parse(/^\{.*\}$/ms.exec(text)[0]).impact;
    }
    const effects = async (options = {}) =>
        (await impact(options)).map(({ effect, detail }) => `${effect}: ${detail}`).join("\n");
    const TWO = ["w1", "w2"];

    it("names a pod whose liveness probe rules out the SIGTERM delay on its node", async () => {
        add("Deployment/web", TWO, podWithPort());
        add("DaemonSet/agent", ["w2", "w3"], {
            ...podWithPort({ livenessProbe: { failureThreshold: 1 } }),
            status: { phase: "Running" },
        });
        const plan = async (delay) =>
            (await cluster.reboot({ dryRun: true, sigtermDelay: Duration.parse(delay) })).text;
        assert.match(await plan("5s"), /On w2, they get SIGTERM at once.*failureThreshold: 1.* in \w+\/agent-0\./);
        assert.doesNotMatch(await plan("0s"), /failureThreshold/);
    });

    for (const [title, owner, nodes, more, expected] of [
        ["replicas with a probe and no preStop hook", "Deployment", TWO, podWithPort({ readinessProbe: {} }), /^$/],
        ["a port without a probe that no Service reaches", "Deployment", TWO, podWithPort(), /^$/],
        ["only a metrics port", "Deployment", TWO, podWithPort({ ports: [{ name: "metrics" }] }), /^$/],
        [
            "data in an emptyDir",
            "StatefulSet",
            TWO,
            EMPTY_DIR,
            /^loses-data: emptyDir data at \/data \(could not be checked\)$/,
        ],
        [
            "an ephemeral volume",
            "Deployment",
            TWO,
            podMounting({ ephemeral: {} }),
            /^loses-data: ephemeral volume data at \/data \(could not be checked\)$/,
        ],
        [
            "a hostPath that is left behind",
            "Deployment",
            TWO,
            HOST_PATH,
            /^loses-data: hostPath \/srv\/db \(could not be checked\)$/,
        ],
        ["a hostPath of a bound pod", "StatefulSet", TWO, { ...HOST_PATH, pin: "selector" }, /^degraded: .*$/],
        ["an emptyDir for /tmp", "Deployment", TWO, podMounting({ emptyDir: {} }, "/tmp"), /^$/],
        ["a read-only emptyDir", "Deployment", TWO, podMounting({ emptyDir: {} }, "/conf", { readOnly: true }), /^$/],
        [
            "an emptyDir that an annotation gives up",
            "Deployment",
            TWO,
            { ...EMPTY_DIR, annotations: { [`${SAFE}-local-volumes`]: "a,data" } },
            /^loses-data: emptyDir data at \/data/,
        ],
        ["a running Job", "Job", ["w1"], {}, /^loses-work: is interrupted$/],
        [
            "a workflow's step",
            "Workflow",
            ["w1"],
            { spec: { restartPolicy: "Never" } },
            /^loses-work: is running, and would not be restarted$/,
        ],
        [
            "a Job that is not safe to evict",
            "Job",
            ["w1"],
            { annotations: { [SAFE]: "false" } },
            /^loses-work: .*safe-to-evict: "false"$/,
        ],
        [
            "one replica",
            "Deployment",
            ["w1"],
            ON_HOST_PORT,
            /^down: is evicted; quorate starts the replacement first, except with --no-surge$/,
        ],
        ["one replica without clients", "Deployment", ["w1"], {}, /^down: cannot surge, .* is behind no Service/],
        ["a custom resource's only pod", "Database", ["w1"], {}, /^down: has no other ready pod$/],
        ["all replicas bound to one node", "Deployment", ["w1", "w1"], { pin: "selector" }, /^down: .*$/],
        ["a node that is not drained", "StatefulSet", ["w3"], EMPTY_DIR, /^$/],
    ])
        it(`evaluates ${title}`, async () => {
            add(`${owner}/app`, nodes, more);
            assert.match(await effects({ host: ["w1"] }), expected);
        });

    it("needs no permission to list Services", async () => {
        add("Deployment/app", TWO, podWithPort());
        const answer = cluster.answer.bind(cluster);
        cluster.answer = (request) =>
            request.path.endsWith("/services") ? refusal(403, "forbidden") : answer(request);
        assert.equal(await effects(), "fails-requests: container app");
    });

    it("names a workload whose other replica is broken, and none that is surged", async () => {
        add("Deployment/web", TWO)[1].isBroken = true;
        add("Deployment/single", ["w1"], ON_HOST_PORT);
        assert.equal(await effects({ surge: true }), "down: has no other ready pod");
    });

    it("misses the probe of a pod without declared ports only if a Service selects it", async () => {
        add("Deployment/web", TWO, podWithPort({ ports: undefined }));
        assert.equal(await effects(), "");
        const objects = cluster.objects.bind(cluster);
        const service = { metadata: { namespace: "shop" }, spec: { selector: { app: "web" }, ports: [{ port: 80 }] } };
        cluster.objects = (resource) => (resource === "services" ? [service] : objects(resource));
        assert.equal(await effects(), "fails-requests: container app");
    });

    it("is printed once with its fix, also by a run that needs no confirmation", async () => {
        add("StatefulSet/db", TWO, EMPTY_DIR);
        for (const options of [{ dryRun: true, strict: true }, { yes: true }]) {
            const { code, text } = await cluster.reboot({ ...options, disposable: ["shop/db"] });
            assert.equal(code, 0, text);
            assert.equal(
                text.match(/Loses local data\. Fix: .*\n +StatefulSet shop\/db on .*: emptyDir data/g)?.length,
                1,
                text,
            );
        }
    });

    for (const [title, answer, expected] of [
        ["a webhook that is down", WEBHOOK_DOWN, /^not-replaced: failed calling webhook "pods.example.org"/],
        ["a denial", refusal(400, 'admission webhook "x" denied the request: no'), /^not-replaced: admission/],
        ["Pod Security", refusal(403, 'pods "web-x" is forbidden: violates PodSecurity'), /^not-replaced: violates/],
        ["a quota that the old pod fills", refusal(403, 'pods "web-x" is forbidden: exceeded quota: q'), /^$/],
        ["a missing permission", refusal(403, 'User "ann" cannot create resource "pods"'), /^unknown: this kubeconfig/],
        ["a server that is stopping", refusal(503, "shutting down"), /^unknown: shutting down/],
    ])
        it(`tries one replacement in a dry run, and evaluates ${title}`, async () => {
            add("Deployment/web", TWO);
            cluster.admission = () => answer;
            assert.match(await effects(), expected);
            const created = cluster.server.requests.filter(
                ({ method, path }) => method === "POST" && path.endsWith("/pods"),
            );
            assert.deepEqual(
                created.map(({ query }) => query.get("dryRun")),
                ["All"],
            );
        });

    it("limits the dry runs by number and by time, and starts with every namespace", async () => {
        for (let index = 0; index < 8; index++) add(`Deployment/app${index}`, ["w1"]);
        const pods = await evictable(cluster.ports.reads, ["w1"]);
        pods[7].namespace = "other";
        const dryRunReplacements = async (workloads, time) =>
            (
                await tryReplacements({ ...cluster.ports, clock: systemClock }, pods, {
                    workloads,
                    time,
                })
            )
                .filter(({ kind }) => kind !== "unchecked")
                .map(({ workload }) => workload);
        cluster.admission = () => WEBHOOK_DOWN;
        assert.deepEqual(await dryRunReplacements(2, Duration.seconds(60)), [
            "shop/Deployment/app0",
            "other/Deployment/app7",
        ]);
        cluster.admission = () => ({ ...WEBHOOK_DOWN, milliseconds: 200 });
        assert.ok((await dryRunReplacements(8, Duration.milliseconds(100))).length <= 4);
    });

    it("fits one screen for 500 workloads, with the worst first; JSON and doctor have the same", async () => {
        const { api } = cluster.server;
        const reads = sharedReads(freshReads(api), cluster.ports.clock);
        cluster.ports.survey = () => ({ reads });
        for (const node of Object.values(cluster.nodes)) node.allocatable.pods = "1000";
        const kinds = [EMPTY_DIR, podWithPort(), { pin: "selector" }, {}];
        for (let index = 0; index < 498; index++)
            add(`${index % 4 === 3 ? "Job" : "Deployment"}/app${index}`, [WORKERS[index % 3]], kinds[index % 4]);
        add("StatefulSet/prometheus", ["w3"], EMPTY_DIR);
        add("Job/training", ["w3"], { annotations: { [SAFE]: "false" } });
        cluster.admission = () => refusal(400, "denied the request:\n\u001b[2Jno");
        const { text } = await cluster.reboot({ dryRun: true, ...ACCEPTING });
        const [section] = /^What users will notice:(\n {2}.*)+/m.exec(text);
        const lines = section.split("\n");
        assert.ok(lines.length <= 22 && lines.every((line) => line.length <= 120), section);
        assert.match(section, /shop\/prometheus on w3: emptyDir.*shop\/training on w3: is marked.*-o json lists all/s);
        assert.ok(!text.includes("\u001b"), text);
        const all = await impact();
        assert.equal(new Set(all.map(({ workload }) => workload)).size, 500);
        const surging = all.filter(({ detail }) => !detail.includes("--no-surge"));
        const names = (findings) => findings.map(({ check, workload }) => `${check} ${workload}`).sort();
        assert.deepEqual(
            names((await rebootImpact(cluster.world.inventory, api)).impact),
            names(surging.filter(({ effect }) => effect !== "unknown")),
        );
    }).timeout(120_000);

    it("is reported as not checked by doctor if the API refuses", async () => {
        cluster.answer = () => refusal(403, "forbidden");
        const found = await rebootImpact(cluster.world.inventory, cluster.server.api);
        assert.match(rebootImpactText(found, { all: false }), /not checked \(no permission to list pods/);
    });
});
