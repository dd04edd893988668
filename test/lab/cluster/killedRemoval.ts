import assert from "node:assert/strict";
import { existsSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { ordinaryObjects } from "../../../lab/cluster/ordinaryApplication";
import { until } from "../../../lab/wait";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { crash } from "../killed";
import { applied } from "../preparedCluster";
import { BackgroundProcess } from "./backgroundProcess";
import { assertClean } from "./changed";
import { healthy } from "./healthy";
import { addHosts, removeHosts } from "./inventory";
import { applyObjects, kubectlOk } from "./pods";
import { lockHolder } from "./traces";

const DRAIN = ["cordon", "surge", "evict-storage", "evict-rest", "volumes-detached"];
const PHASES = ["gate-losses", "gate-pods", ...DRAIN, "stop-kubelet", "delete-node", "reset"];
const SINGLE = { namespace: "single", name: "single", host: "single.lab.test" };

/** Starts a Deployment whose only pod is on this node, and whose new pods take 5 s to become ready. */
export async function startSingleOn(lab: ClusterLab, node: string): Promise<void> {
    const readinessProbe = { httpGet: { path: "/healthz", port: "http" }, initialDelaySeconds: 5, periodSeconds: 1 };
    const [namespace, deployment, service] = ordinaryObjects(SINGLE, { replicas: 1, container: { readinessProbe } });
    await kubectlOk(lab, "-n", "single", "delete", "deployment/single", "--ignore-not-found");
    const preference = { matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] };
    deployment.spec.template.spec.affinity = {
        nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] },
    };
    await applyObjects(lab, [namespace, deployment, service]);
    await kubectlOk(lab, "-n", "single", "rollout", "status", "deployment/single", "--timeout=120s");
}

/** Deletes what {@link startSingleOn} has started. */
export async function removeSingle(lab: ClusterLab): Promise<void> {
    await kubectlOk(lab, "delete", "namespace/single", "--ignore-not-found", "--timeout=120s");
}

/** Asserts that the cluster is healthy, and that no run has left its lock, its status, a cordon, a label or a taint. */
export async function assertNoMarks(lab: ClusterLab): Promise<void> {
    assert.equal(await lockHolder(lab), "");
    const released = () => lab.kubectl("get", "pods", "-A", "-l", "quorate.dev/released", "-o", "name");
    await untilPrinted("evicted pods to terminate", 60_000, released, /^$/);
    const objects = await kubectlOk(lab, "get", "nodes", "-o", "json");
    const marks = /"unschedulable": true|cordoned-by-run|reboot-pending|excluded-from-remediation/;
    assert.equal(marks.exec(objects)?.[0], undefined);
    const excluded = "node.kubernetes.io/exclude-from-external-load-balancers,!node-role.kubernetes.io/control-plane";
    assert.equal(await kubectlOk(lab, "get", "nodes", "-l", excluded, "-o", "name"), "");
    assert.equal(await kubectlOk(lab, "-n", "kube-system", "get", "cm/quorate-run", "--ignore-not-found"), "");
    await healthy(lab);
}

/** Kills `pulumi up` and all its processes once the removal of a host has started a phase. */
async function killAt(lab: ClusterLab, host: string, phase: string): Promise<void> {
    const log = path.join(lab.runs, `leave-${host}/run.log`);
    rmSync(log, { force: true });
    const read = () => (existsSync(log) ? readFileSync(log, "utf8") : "");
    const up = new BackgroundProcess(lab.startUp());
    await until({
        what: `the phase ${phase}`,
        deadlineMs: 240_000,
        intervalMs: 10,
        observe: read,
        satisfied: (text) => text.includes(`${host}: ${phase}: `) || up.child.exitCode !== null,
        describe: () => up.output.slice(-2000),
    }).finally(() => crash(up.child));
    assert.ok(read().includes(`${host}: ${phase}: `), up.output);
    console.log(`      killed after: ${read().trim().split("\n").at(-1)}`);
    await lab.pulumi("cancel", "--yes");
}

/** Each case starts and ends with all hosts. */
export function killedRemovalCases(lab: ClusterLab): void {
    after(() => removeSingle(lab));

    async function putBack(host: string): Promise<void> {
        addHosts(lab, [host]);
        await applied(lab);
        await assertNoMarks(lab);
    }

    for (const phase of PHASES) {
        it(`at ${phase}, with the worker put back`, async () => {
            if (phase === "surge") await startSingleOn(lab, "w3");
            removeHosts(lab, ["w3"]);
            await killAt(lab, "w3", phase);
            await putBack("w3");
        });
    }

    it("at one phase after the other, with the worker left out", async () => {
        await startSingleOn(lab, "w3");
        removeHosts(lab, ["w3"]);
        for (const phase of ["gate-losses", "cordon", "surge", "evict-rest", "stop-kubelet", "reset"])
            await killAt(lab, "w3", phase);
        await applied(lab);
        await assertNoMarks(lab);
        await assertClean(lab, "w3");
        await putBack("w3");
    });

    for (const phase of ["stop-api-server", "move-leases"]) {
        it(`at ${phase}, with the control plane put back`, async () => {
            addHosts(lab, ["cp4"]);
            assert.equal((await lab.lab("power", "cp4", "on")).status, 0);
            await applied(lab);
            removeHosts(lab, ["cp4"]);
            await killAt(lab, "cp4", phase);
            await putBack("cp4");
            removeHosts(lab, ["cp4"]);
            await applied(lab);
        });
    }
}
