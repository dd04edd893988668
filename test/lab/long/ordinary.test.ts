import assert from "node:assert/strict";
import { ORDINARY } from "../../../lab/cluster/ordinaryApplication";
import { probeOptions } from "../../../lab/cluster/workloadsConfig";
import { BackgroundProcess } from "../cluster/backgroundProcess";
import { applyObjects, kubectlOk } from "../cluster/pods";
import { assertNoLeftovers } from "../cluster/traces";
import { type ClusterLab, suiteCluster, untilPrinted } from "../clusterLab";
import { closeGaps } from "../existing/hosts";
import { Operator } from "../existing/operator";
import { ensureTraefikImage, nginxBehindTraefik } from "../existing/traefik";
import { LAB } from "../hostsLab";
import { applied } from "../preparedCluster";
import { countedInRun, countedText, PATIENT_RUN, RATE, ROUTE } from "../probing";

const IN_NAMESPACE = ["--namespace", ORDINARY.namespace];
/** The long test `https` covers TLS. */
const PLAIN_HTTP = probeOptions(RATE.full, ORDINARY.host);

describe("an application without preStop or PDB, on quorate's cluster", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    it("fails no request in a reboot", () => withoutFailure(lab, lab));

    it("fails requests without the SIGTERM delay", async () => {
        const options = ["--role", "worker", "--sigterm-delay", "0s", "--budget-failed", "100000"];
        const { stdout, stderr } = await reboot(lab, lab, ...options);
        assert.ok(countedInRun(lab).failed > 0, stderr + stdout);
    });

    it("waits for a PDB that counts an interrupted eviction", async () => {
        const inSystem = ["--namespace", "kube-system"];
        const pods = await lab.kubectl("get", "pods", ...inSystem, "--selector=k8s-app=kube-dns", "--output=json");
        const { metadata, spec } = JSON.parse(pods.stdout).items.find((pod) => !pod.metadata.deletionTimestamp);
        // What the API server writes before it deletes the pod. It expires after two minutes, of which 45 s are left.
        const granted = { disruptionsAllowed: 0, disruptedPods: { [metadata.name]: new Date(Date.now() - 75_000) } };
        const patch = ["--subresource=status", "--type=merge", `--patch=${JSON.stringify({ status: granted })}`];
        await kubectlOk(lab, "patch", "pdb", "coredns", ...inSystem, ...patch);
        const { status, stderr } = await lab.quorate("reboot", spec.nodeName, "--no-probe", ...ROUTE);
        assert.equal(status, 0, stderr);
        assert.ok(stderr.includes(`unfinished eviction of ${metadata.name}`), stderr);
    });

    describe("with the fastest failure detection, kubelet resumes and its node stays Ready", () => {
        before(async () => {
            lab.configure((cluster) => ({ ...cluster, failureDetection: { preset: "fast" } }));
            await applied(lab);
        });

        it("when quorate is killed in a pause", () =>
            inPause(lab, async (node, quorate) => {
                quorate.signal("SIGKILL");
                await lab.on(node, awaitKubelet("!=", 15));
            }));

        it("when quorate loses SSH in a pause", () =>
            inPause(lab, async (node) => {
                const table = "table inet no-ssh";
                const block = `nft '${table} { chain in { type filter hook input priority 0; tcp dport 22 drop; }; }'`;
                await lab.on(node, `set -e; trap 'nft delete ${table}' EXIT; ${block}; ${awaitKubelet("!=", 15)}`);
            }));
    });
});

describe("an application without preStop or PDB, on a kubeadm cluster", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster("--profile", "kubeadm");
    let operator: Operator;

    before(async () => {
        operator = new Operator(lab);
        await closeGaps(operator);
        // Discovers the cluster again.
        await lab.up();
    });
    after(() => operator?.remove());

    it("fails no request in a reboot", () => withoutFailure(lab, operator));

    it("fails none as nginx, behind Traefik and externalTrafficPolicy: Local", async () => {
        const archive = await ensureTraefikImage();
        for (const host of ["w1", "w2"]) await lab.importImage(host, archive);
        await kubectlOk(lab, "delete", "namespace", ORDINARY.namespace);
        await applyObjects(lab, nginxBehindTraefik());
        await kubectlOk(lab, ...IN_NAMESPACE, "rollout", "status", "deployments", "--timeout=180s");
        await operator.awaitHealthy();
        await withoutFailure(lab, operator);
    });
});

async function reboot(lab: ClusterLab, owner: Pick<ClusterLab, "runs">, ...options: readonly string[]) {
    const result = await lab.program(...LAB, "reboot", ...PLAIN_HTTP, ...PATIENT_RUN, ...options);
    assert.match(result.stderr + result.stdout, /all hosts of the plan are rebooted/);
    console.log(`      ${countedText(owner)}`);
    return result;
}

async function withoutFailure(lab: ClusterLab, owner: Pick<ClusterLab, "runs">): Promise<void> {
    const { status, stdout, stderr } = await reboot(lab, owner);
    assert.equal(status, 0, stderr + stdout);
}

/** Shell that waits until kubelet is (`=`) or is not (`!=`) paused. */
function awaitKubelet(comparison: string, seconds: number): string {
    return `timeout ${seconds} sh -c 'until [ "$(ps -o state= -C kubelet)" ${comparison} T ]; do sleep 0.1; done'`;
}

/** Starts a reboot, disturbs it in its first pause, and rolls it back. */
async function inPause(lab: ClusterLab, disturb): Promise<void> {
    const read = (field: string, ...object: string[]) => lab.kubectl("get", ...object, `--output=jsonpath={${field}}`);
    const { stdout: node } = await read(".items[0].spec.nodeName", "pods", ...IN_NAMESPACE);
    const readySince = () => read('.status.conditions[?(@.type=="Ready")].lastTransitionTime', "node", node);
    const leaseRenewTime = () => read(".spec.renewTime", "lease", node, "--namespace=kube-node-lease");
    const before = await readySince();
    assert.match(before.stdout, /Z$/);
    const quorate = new BackgroundProcess(lab.startQuorate("reboot", node, "--no-probe", ...ROUTE));
    try {
        await lab.on(node, awaitKubelet("=", 120)).catch((error) => assert.fail(`${error}\n${quorate.output}`));
        await disturb(node, quorate);
    } finally {
        quorate.signal("SIGKILL");
        await quorate.ended;
    }
    await untilPrinted(
        "a renewed Lease",
        20_000,
        leaseRenewTime,
        new RegExp(`^(?!${(await leaseRenewTime()).stdout})`),
    );
    assert.deepEqual(await readySince(), before);
    const { status, stderr } = await lab.quorate("abort", "--no-probe");
    assert.equal(status, 0, stderr);
    await assertNoLeftovers(lab);
}
