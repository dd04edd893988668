import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import type { kubectl } from "../../../lab/cluster/kubectl";
import { MANY, MANY_PODS, placeMany } from "../../../lab/cluster/manyReplicas";
import { until } from "../../../lab/wait";
import { removeNamespaceAfter } from "../cluster/pods";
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

describe("a worker with 12 of 40 replicas and all pods of a StatefulSet", function () {
    this.timeout(10 * 60_000);
    const lab = suiteCluster();
    removeNamespaceAfter(lab, MANY.namespace);

    const client: typeof kubectl = async (args, options) => {
        const command = ["env", ...lab.assignments(), "kubectl", ...args];
        const { status, stdout, stderr } = await lab.inNamespace(command, options);
        assert.equal(status, 0, stderr);
        return stdout;
    };

    it("reboots with at most 10 replicas and one member missing, and no failed request", async () => {
        await placeMany(client, { node: "w1", others: ["w2", "w3"], maxUnavailable: "25%", onNode: MEMBERS });
        const missing = await mostMissing(lab, async () => {
            const load = underLoad(RATE.light, MANY.host);
            const { status, stdout, stderr } = await lab.quorate("reboot", "w1", ...ROUTE, ...load);
            assert.equal(status, 0, stderr + stdout);
        });
        console.log(`      most missing: ${JSON.stringify(missing)}; ${countedText(lab)}`);
        assert.equal(countedInRun(lab).failed, 0);
        assert.ok(missing.many > 1 && missing.many <= 10, `${missing.many} replicas were missing`);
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
