import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import type { kubectl } from "../../../lab/cluster/kubectl";
import { MANY, MANY_PODS, placeMany, readyIn, SLOW_PODS, WATCH_READY } from "../../../lab/cluster/manyReplicas";
import { until } from "../../../lab/wait";
import { kubectlOk } from "../cluster/pods";
import { type ClusterLab, suiteCluster } from "../clusterLab";
import { countedInRun, countedText, RATE, ROUTE, underLoad } from "../probing";

const WANTED = { [MANY.name]: MANY_PODS.all, members: 3 };
const labels = { app: "members" };
const containers = [{ name: "idle", image: imageReference("agnhost"), args: ["pause"] }];

/** Its PDB would allow two pods to be missing. */
const MEMBERS = [
    {
        apiVersion: "apps/v1",
        kind: "StatefulSet",
        spec: {
            replicas: WANTED.members,
            podManagementPolicy: "Parallel",
            selector: { matchLabels: labels },
            template: { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers } },
        },
    },
    {
        apiVersion: "policy/v1",
        kind: "PodDisruptionBudget",
        spec: { maxUnavailable: 2, selector: { matchLabels: labels } },
    },
].map((object) => ({ ...object, metadata: { namespace: MANY.namespace, name: "members" } }));

describe("a worker with many replicas of one Deployment", function () {
    this.timeout(10 * 60_000);
    const lab = suiteCluster();
    afterEach(() => kubectlOk(lab, "delete", "namespace", MANY.namespace, "--ignore-not-found", "--timeout=300s"));

    const client: typeof kubectl = async (args, options) => {
        const command = ["env", ...lab.assignments(), "kubectl", ...args];
        const { status, stdout, stderr } = await lab.inNamespace(command, options);
        assert.equal(status, 0, stderr);
        return stdout;
    };

    const NODES = { node: "w1", others: ["w2", "w3"] };
    const IN_NAMESPACE = ["--namespace", MANY.namespace];

    async function reboot(...options) {
        const load = underLoad(RATE.light, MANY.host);
        const { status, stdout, stderr } = await lab.quorate("reboot", "w1", ...ROUTE, ...load, ...options);
        assert.equal(status, 0, stderr + stdout);
        console.log(`      ${countedText(lab)}`);
        assert.equal(countedInRun(lab).failed, 0);
    }

    for (const [pods, maxUnavailable] of [
        [SLOW_PODS, 1],
        [{ all: 1, onNode: 1, startSeconds: 5 }, 0],
    ])
        it(`keeps ${pods.all} endpoints ready with a PDB of ${maxUnavailable}, and edits no Deployment`, async () => {
            await placeMany(client, { ...NODES, maxUnavailable, pods });
            const generation = () =>
                client([...IN_NAMESPACE, "get", "deploy/many", "-o=jsonpath={.metadata.generation}"]);
            const [before, counts] = [await generation(), []];
            const watch = lab.startProgram("kubectl", ...WATCH_READY);
            createInterface({ input: watch.stdout! }).on("line", (line) => counts.push(readyIn(line)));
            // As Argo CD or an operator would, whatever was edited.
            const { spec } = JSON.parse(await client([...IN_NAMESPACE, "get", "deploy/many", "--output=json"]));
            const patch = JSON.stringify([{ op: "replace", path: "/spec", value: spec }]);
            const revert = 'while kubectl -n "$0" patch deploy/many --type=json -p "$1" >/dev/null; do sleep 1; done';
            const controller = lab.startProgram("sh", "-c", revert, MANY.namespace, patch);
            try {
                await reboot();
                assert.deepEqual([watch.exitCode, controller.exitCode], [null, null]);
            } finally {
                for (const child of [watch, controller]) child.kill();
            }
            assert.deepEqual([Math.min(...counts), await generation()], [pods.all, before]);
            assert.ok(Math.max(...counts) > pods.all);
        });

    for (const [options, isExpected] of [
        [[], (missing) => missing === 0],
        [["--no-surge"], (missing) => missing > 1 && missing <= 10],
    ])
        it(`moves 12 of 40 with a PDB of 25%, and a StatefulSet one by one: ${options[0] ?? "default"}`, async () => {
            await placeMany(client, { ...NODES, maxUnavailable: "25%", pods: MANY_PODS, onNode: MEMBERS });
            const missing = await mostMissing(lab, () => reboot(...options));
            assert.ok(isExpected(missing.many), `${missing.many} replicas were missing`);
            assert.equal(missing.members, 1);
        });
});

/** By workload, the most pods that were missing during some work. A watch sees every change of a pod. */
async function mostMissing(lab: ClusterLab, work: () => Promise<void>) {
    const fields = ["metadata.uid", "metadata.labels.app", "metadata.deletionTimestamp"];
    const format = [...fields, 'status.conditions[?(@.type=="Ready")].status'].map((field) => `{.${field}}`).join();
    const args = ["get", "pods", "--namespace", MANY.namespace, "--watch", `--output=jsonpath=${format}{"\\n"}`];
    const watch = lab.startProgram("kubectl", ...args);
    const ready = { many: new Set(), members: new Set() };
    let most: Record<string, number> | undefined;
    createInterface({ input: watch.stdout! }).on("line", (line) => {
        const [uid, app, deleted, status] = line.split(",");
        ready[app]?.[deleted === "" && status === "True" ? "add" : "delete"](uid);
        if (most && app in most) most[app] = Math.max(most[app], WANTED[app] - ready[app].size);
    });
    try {
        await until({
            what: "the watch to list every pod as ready",
            deadlineMs: 60_000,
            observe: () => ready.many.size + ready.members.size,
            satisfied: (count) => count === WANTED.many + WANTED.members,
            describe: String,
        });
        most = { many: 0, members: 0 };
        await work();
        assert.equal(watch.exitCode, null, "the watch has stopped early");
        return most;
    } finally {
        watch.kill();
    }
}
