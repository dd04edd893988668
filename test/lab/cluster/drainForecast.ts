import assert from "node:assert/strict";
import { findHost } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import {
    APPS,
    DAEMON,
    DONGLE,
    EXPECTED,
    HOST_PATH,
    LABEL,
    metadataOf,
    NAMESPACE,
    objectsOf,
    OTHERS,
    QUOTA_NAMESPACE,
} from "./forecastWorkloads";
import { applyObjects, kubectlOk } from "./pods";

/**
 * Runs a command, and meanwhile requests each URL on new connections. Prints the command's output and the counts. Each
 * request takes 4 s to send, so a server that exits while it is still an endpoint has some in flight. The command
 * starts once every URL has responded.
 */
const MEASURE = `
const [urls, command, ...args] = process.argv.slice(1);
const counts = {};
function request({ hostname, port, pathname }, own) {
    let response = "";
    const socket = require("node:net").connect(port, hostname, () => {
        socket.write("GET " + pathname + " HTTP/1.0\\r\\n");
        setTimeout(() => socket.write("\\r\\n"), 4000);
    });
    socket.setTimeout(10000, () => socket.destroy()).on("error", () => undefined).on("data", (data) => (response += data));
    socket.on("close", () => own[response.startsWith("HTTP/1.0 200") ? "ok" : "failed"]++);
}
const timers = Object.entries(JSON.parse(urls)).map(([app, url]) =>
    setInterval(request, 700, new URL(url), (counts[app] = { ok: 0, failed: 0 })));
const waiting = setInterval(() => {
    if (Object.values(counts).some(({ ok, failed }) => ok + failed === 0)) return;
    clearInterval(waiting);
    require("node:child_process").execFile(command, args, (error, stdout, stderr) => {
        timers.forEach(clearInterval);
        process.on("exit", () => console.log(JSON.stringify({ counts, output: stdout + stderr })));
    });
}, 100);`;

/** The bare pod, the Job's and the DaemonSet's. */
const UNSCALED_PODS = 5;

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
        await applyObjects(lab, [...OTHERS, ...DAEMON, ...Object.entries(APPS).flatMap(objectsOf)]);
        await running(total("w3", 1) + UNSCALED_PODS);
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
        planted = await running(total("w3", 1) + total("others", 0) + UNSCALED_PODS);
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
            // For a pod that two PDBs select, the controller updates only one of them.
            observe: async () =>
                (await list("pdb")).flatMap(({ metadata, status }) => (/^two-/.test(metadata.name) ? [] : status)),
            satisfied: (all) =>
                all.every(({ currentHealthy, expectedPods }) => currentHealthy > 0 && currentHealthy === expectedPods),
        });
    });

    after(async () => {
        watch?.kill();
        await kubectl("uncordon", "w1", "w2", "w3");
        await setDongle(null);
        await kubectl("delete", "-n", NAMESPACE, "deployment/finalizer", "--ignore-not-found");
        for (const { metadata } of (await list("pods")).filter((pod) => pod.metadata.labels.app === "finalizer"))
            await kubectl(
                "patch",
                "-n",
                NAMESPACE,
                "pod",
                metadata.name,
                "--type=merge",
                "-p",
                '{"metadata":{"finalizers":null}}',
            );
        await kubectl("delete", "namespace", NAMESPACE, QUOTA_NAMESPACE, "--ignore-not-found", "--timeout=150s");
        await kubectl("delete", "pv", "-l", LABEL);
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
        assert.equal(report.impact.find((finding) => isAbout("daemon", finding))?.rule, "node-pods", stdout);
    });

    it("is what kubectl drain does", async () => {
        const drain = [
            "kubectl",
            "drain",
            "w3",
            `--pod-selector=${LABEL}`,
            "--force",
            "--ignore-daemonsets",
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
        measured = await measure(...drain);
        drained = await list("pods");
        const [job] = await list("jobs");
        const effects = {};
        for (const app of Object.keys(EXPECTED)) effects[app] = await observedEffect(app, job);
        assert.deepEqual(effects, EXPECTED, measured.output);
        assert.ok(measured.counts.safe.ok > 50);
        assert.equal(measured.counts.daemon.failed, 0);
    });

    it("is what the drained host's reboot does to a DaemonSet behind a Service", async () => {
        const bootId = "kubectl get node w3 -o jsonpath={.status.nodeInfo.bootID}";
        const { counts } = await measure(
            ...["timeout", "120", "sh", "-c"],
            `old=$(${bootId}); npm run --silent lab -- ssh w3 systemctl reboot
            while [ "$(${bootId})" = "$old" ]; do sleep 1; done`,
        );
        assert.ok(counts.daemon.failed > 0);
        assert.equal(counts.safe.failed, 0);
    });

    async function measure(...command) {
        const urls = (await list("services")).map(({ metadata: { name }, spec }) => [
            name,
            `http://${findHost("w1").address}:${spec.ports[0].nodePort}${APPS[name]?.path ?? "/"}`,
        ]);
        const { stdout } = await lab.program(
            "node",
            "-e",
            MEASURE,
            JSON.stringify(Object.fromEntries(urls)),
            ...command,
        );
        const result = JSON.parse(stdout);
        console.log(`    requests: ${JSON.stringify(result.counts)}`);
        return result;
    }

    async function observedEffect(app, job) {
        const [before, after] = [planted, drained].map((pods) =>
            pods.filter(({ metadata }) => metadata.labels.app === app),
        );
        if (after.some((pod) => pod.spec.nodeName === "w3" && (isReady(pod) || pod.metadata.finalizers)))
            return "blocks-drain";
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
        if (started.length === 0 || watched.split("\n").includes(`${app}=`)) return "down";
        if (failed > 0) return "fails-requests";
        return started.length < before.length ? "degraded" : "none";
    }
}
