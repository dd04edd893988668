import assert from "node:assert/strict";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { findHost } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { applyObjects, kubectlOk } from "./pods";

const [NAMESPACE, QUOTA_NAMESPACE] = ["forecast", "forecast-quota"];
const LABEL = "quorate.test/forecast";
const DONGLE = "example.org/dongle";
const HOST_PATH = "/srv/forecast";
const HOSTNAME = "kubernetes.io/hostname";
const PROBE = { readinessProbe: { httpGet: { path: "/file", port: 80 }, periodSeconds: 1 } };
const HOOK = { lifecycle: { preStop: { sleep: { seconds: 8 } } } };
const LISTENS = { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 }, ...HOOK };
const ONE = { maxUnavailable: 1, unhealthyPodEvictionPolicy: "AlwaysAllow" };
const apart = (app) => ({
    podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
            { topologyKey: HOSTNAME, labelSelector: { matchLabels: { app } } },
        ],
    },
});

/**
 * Web servers that serve a volume. `w3` pods run on w3, and `others` elsewhere. `path` is requested during the drain.
 * Only the first pods get the file `/file`, so a replacement is like an application that is still starting.
 */
const APPS = {
    safe: { others: 1, path: "/file", container: { ...PROBE, ...HOOK } },
    "strict-budget": { others: 1, budgets: [{ maxUnavailable: 0 }] },
    "two-budgets": { others: 1, budgets: [ONE, ONE] },
    "no-secret": { others: 1, container: { envFrom: [{ secretRef: { name: "gone" } }] } },
    "no-account": { others: 1, spec: { serviceAccountName: "gone" } },
    "over-quota": { others: 1, namespace: QUOTA_NAMESPACE },
    "no-room": { container: { resources: { limits: { [DONGLE]: 1 } } } },
    "empty-dir": { others: 1, mountPath: "/data" },
    "host-claim": { mountPath: "/data", volume: { persistentVolumeClaim: { claimName: "host" } } },
    pinned: { path: "/", container: LISTENS, spec: { nodeSelector: { [HOSTNAME]: "w3" } }, budgets: [] },
    single: { path: "/", container: LISTENS, budgets: [] },
    crowded: { w3: 3, path: "/", container: LISTENS, budgets: [] },
    unprobed: { others: 1, path: "/file", container: HOOK },
    // Each eviction is a race between SIGTERM and kube-proxy, so this one gets several.
    "no-hook": { w3: 4, others: 1, path: "/", container: { readinessProbe: LISTENS.readinessProbe } },
    "one-per-node": { others: 2, path: "/", container: LISTENS, spec: { affinity: apart("one-per-node") } },
};

/** What the drain does to each workload, as the worst `effect` of its findings. */
const EXPECTED = {
    ...{ safe: "none", "strict-budget": "blocks-drain", "two-budgets": "blocks-drain" },
    ...{
        "no-secret": "not-replaced",
        "no-account": "not-replaced",
        "over-quota": "not-replaced",
        "no-room": "not-replaced",
    },
    ...{ "empty-dir": "loses-data", "host-claim": "loses-data", bare: "loses-work", job: "loses-work" },
    ...{ pinned: "down", single: "down", crowded: "down", unprobed: "fails-requests", "no-hook": "fails-requests" },
    "one-per-node": "degraded",
};

const metadataOf = (app, name = app) => ({
    name,
    namespace: APPS[app]?.namespace ?? NAMESPACE,
    labels: { app, [LABEL]: "true" },
});

function podOf(app, { container = {}, spec = {}, mountPath = "/tmp", volume = { emptyDir: {} } } = {}) {
    const server = { name: "app", image: imageReference("agnhost"), args: ["test-webserver"], workingDir: mountPath };
    return {
        metadata: { labels: metadataOf(app).labels },
        spec: {
            containers: [{ ...server, volumeMounts: [{ name: "files", mountPath }], ...container }],
            volumes: [{ name: "files", ...volume }],
            ...spec,
        },
    };
}

function objectsOf([app, settings]) {
    const { w3 = 1, path, budgets = [ONE] } = settings;
    const [metadata, selector] = [metadataOf(app), { matchLabels: { app } }];
    const service = { type: "NodePort", selector: { app }, ports: [{ name: "http", port: 80 }] };
    return [
        {
            apiVersion: "apps/v1",
            kind: "Deployment",
            metadata,
            spec: { replicas: w3, selector, template: podOf(app, settings) },
        },
        ...(path ? [{ apiVersion: "v1", kind: "Service", metadata, spec: service }] : []),
        ...budgets.map((spec, index) => ({
            apiVersion: "policy/v1",
            kind: "PodDisruptionBudget",
            metadata: metadataOf(app, `${app}-${index}`),
            spec: { selector, ...spec },
        })),
    ];
}

const VOLUME = { accessModes: ["ReadWriteOnce"], storageClassName: "forecast" };
const OTHERS = [
    { apiVersion: "v1", kind: "Secret", metadata: metadataOf("gone") },
    { apiVersion: "v1", kind: "ServiceAccount", metadata: metadataOf("gone") },
    {
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name: "forecast" },
        spec: { ...VOLUME, capacity: { storage: "1Mi" }, hostPath: { path: HOST_PATH, type: "DirectoryOrCreate" } },
    },
    {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: metadataOf("host"),
        spec: { ...VOLUME, resources: { requests: { storage: "1Mi" } } },
    },
    { apiVersion: "v1", kind: "Pod", ...podOf("bare"), metadata: metadataOf("bare") },
    {
        apiVersion: "batch/v1",
        kind: "Job",
        metadata: metadataOf("job"),
        spec: { backoffLimit: 0, template: podOf("job", { spec: { restartPolicy: "Never" } }) },
    },
];

/** Runs a command, and meanwhile requests each URL on new connections. Prints the command's output and the counts. */
const MEASURE = `
const [urls, command, ...args] = process.argv.slice(1);
const counts = {};
const timers = Object.entries(JSON.parse(urls)).map(([app, url]) => {
    const own = (counts[app] = { ok: 0, failed: 0 });
    return setInterval(() => require("node:http")
        .get(url, { agent: false, signal: AbortSignal.timeout(10000) }, (response) => own[response.resume().statusCode === 200 ? "ok" : "failed"]++)
        .on("error", () => own.failed++), app === "no-hook" ? 15 : 100);
});
require("node:child_process").execFile(command, args, (error, stdout, stderr) => {
    timers.forEach(clearInterval);
    process.on("exit", () => console.log(JSON.stringify({ counts, output: stdout + stderr })));
});`;

/** Puts a workload of each kind on w3 of a default cluster, and compares what doctor says with one `kubectl drain`. */
export function drainForecastCases(lab: ClusterLab): void {
    const kubectl = (...args) => kubectlOk(lab, ...args);
    const list = async (kinds) => JSON.parse(await kubectl("get", kinds, "-A", "-l", LABEL, "-o", "json")).items;
    const setDongle = (value) =>
        kubectl(
            "patch",
            "node",
            "w3",
            "--subresource=status",
            "--type=merge",
            "-p",
            JSON.stringify({ status: { capacity: { [DONGLE]: value }, allocatable: { [DONGLE]: value } } }),
        );
    const isReady = ({ metadata, status }) =>
        !metadata.deletionTimestamp &&
        status.conditions?.some((each) => each.type === "Ready" && each.status === "True");
    const podsWhen = (what, satisfied) =>
        until({
            ...{ what, deadlineMs: 150_000, intervalMs: 1000, observe: () => list("pods"), satisfied },
            describe: (pods) =>
                pods
                    .map((pod) => `${pod.metadata.name} ${pod.spec.nodeName} ${pod.status.phase} ${isReady(pod)}`)
                    .join("\n"),
        });
    const running = (count) =>
        podsWhen(
            `${count} running pods`,
            (pods) => pods.filter(({ status }) => status.phase === "Running").length === count,
        );
    const directoryOf = ({ metadata }) =>
        metadata.labels.app === "host-claim"
            ? HOST_PATH
            : `/var/lib/kubelet/pods/${metadata.uid}/volumes/kubernetes.io~empty-dir/files`;
    const total = (key, fallback) => Object.values(APPS).reduce((sum, app) => sum + (app[key] ?? fallback), 0);
    let planted, measured, drained, watch;
    /** A line for each change of a Deployment: its name, and how many of its pods are ready, if any is. */
    let watched = "";

    before(async () => {
        for (const namespace of [NAMESPACE, QUOTA_NAMESPACE]) {
            await kubectl("create", "namespace", namespace);
            await kubectl("wait", "-n", namespace, "--for=create", "serviceaccount/default");
        }
        await setDongle("1");
        await kubectl("cordon", "w1", "w2");
        await applyObjects(lab, [...OTHERS, ...Object.entries(APPS).flatMap(objectsOf)]);
        await running(total("w3", 1) + 2);
        await kubectl("uncordon", "w1", "w2");
        await kubectl("cordon", "w3");
        const grown = Object.entries(APPS).map(([app, settings]) => [
            app,
            { ...settings, w3: (settings.w3 ?? 1) + (settings.others ?? 0) },
        ]);
        await applyObjects(
            lab,
            grown.map((entry) => objectsOf(entry)[0]),
        );
        planted = await running(total("w3", 1) + total("others", 0) + 2);
        await kubectl("uncordon", "w3");
        for (const node of ["w1", "w2", "w3"]) {
            const files = planted.filter(({ spec }) => spec.nodeName === node).map((pod) => `${directoryOf(pod)}/file`);
            await lab.on(node, `touch ${files.join(" ")}`);
        }
        await podsWhen("ready pods", (pods) => pods.every(isReady));
        await kubectl("delete", "-n", NAMESPACE, "secret/gone", "serviceaccount/gone");
        await kubectl("create", "quota", "low", "-n", QUOTA_NAMESPACE, "--hard=pods=1");
        await kubectl("wait", "-n", QUOTA_NAMESPACE, "quota/low", "--for=jsonpath={.status.used.pods}=2");
        await until({
            ...{ what: "the PDBs to count every pod", deadlineMs: 60_000, intervalMs: 1000, describe: JSON.stringify },
            observe: async () => (await list("pdb")).map(({ status }) => status),
            satisfied: (all) =>
                all.every(({ currentHealthy, expectedPods }) => currentHealthy > 0 && currentHealthy === expectedPods),
        });
    });

    after(async () => {
        watch?.kill();
        await kubectl("uncordon", "w1", "w2", "w3");
        await setDongle(null);
        await kubectl("delete", "namespace", NAMESPACE, QUOTA_NAMESPACE, "--ignore-not-found", "--timeout=150s");
        await kubectl("delete", "pv", "forecast", "--ignore-not-found");
        for (const node of ["w1", "w2", "w3"]) await lab.on(node, `rm -rf ${HOST_PATH}`);
    });

    it("forecasts the effect on each workload", async () => {
        const doctor = ["node", "dist/maintenance/cli/main.js", "doctor", "--kubeconfig", lab.kubeconfig];
        const { status, stdout, stderr } = await lab.program(...doctor, "--timeout=60s", "-o", "json");
        assert.equal(status, 4, stderr);
        const report = JSON.parse(stdout);
        // A finding can be about a workload's PDB, and a lack of capacity is one about the node.
        const isAbout = (app, { namespace, workload }) =>
            (namespace === metadataOf(app).namespace && new RegExp(`/${app}(-\\d)?$`).test(workload)) ||
            (app === "no-room" && workload === "Node/w3");
        const worst = (app) => report.impact.find((finding) => isAbout(app, finding))?.effect ?? "none";
        assert.deepEqual(Object.fromEntries(Object.keys(EXPECTED).map((app) => [app, worst(app)])), EXPECTED, stdout);
    });

    it("is what kubectl drain does", async () => {
        const urls = (await list("services")).map(({ metadata: { name }, spec }) => [
            name,
            `http://${findHost("w1").address}:${spec.ports[0].nodePort}${APPS[name].path}`,
        ]);
        const drain = [
            "kubectl",
            "drain",
            "w3",
            `--pod-selector=${LABEL}`,
            "--force",
            "--delete-emptydir-data",
            "--timeout=60s",
        ];
        const format = 'jsonpath={.metadata.name}={.status.readyReplicas}{"\\n"}';
        watch = lab.startProgram("kubectl", "get", "deployments", "-A", "-l", LABEL, "--watch", "-o", format);
        watch.stdout.on("data", (data) => (watched += data));
        await until({
            what: "the watch",
            deadlineMs: 30_000,
            observe: () => watched,
            satisfied: Boolean,
            describe: String,
        });
        measured = JSON.parse(
            (await lab.program("node", "-e", MEASURE, JSON.stringify(Object.fromEntries(urls)), ...drain)).stdout,
        );
        console.log(`    requests: ${JSON.stringify(measured.counts)}`);
        drained = await list("pods");
        const [job] = await list("jobs");
        const effects = {};
        for (const app of Object.keys(EXPECTED)) effects[app] = await observedEffect(app, job);
        assert.deepEqual(effects, EXPECTED, measured.output);
        assert.ok(measured.counts.safe.ok > 100);
    });

    async function observedEffect(app, job) {
        const [before, after] = [planted, drained].map((pods) =>
            pods.filter(({ metadata }) => metadata.labels.app === app),
        );
        if (after.some((pod) => pod.spec.nodeName === "w3" && isReady(pod))) return "blocks-drain";
        if (app === "bare") return after.length === 0 ? "loses-work" : "none";
        if (app === "job") return job.status.conditions?.some(({ type }) => type === "Failed") ? "loses-work" : "none";
        const { failed = 0, ok } = measured.counts[app] ?? {};
        const started = after.filter(({ status }) => status.phase === "Running");
        if (ok === undefined && started.length < before.length) return "not-replaced";
        if (APPS[app].mountPath === "/data") {
            const replacement = started.find(
                (pod) => !before.some(({ metadata }) => metadata.uid === pod.metadata.uid),
            );
            if ((await lab.on(replacement.spec.nodeName, `ls ${directoryOf(replacement)}`)) === "") return "loses-data";
        }
        if (watched.split("\n").includes(`${app}=`)) return "down";
        if (failed > 0) return "fails-requests";
        return started.length < before.length ? "degraded" : "none";
    }
}
