import assert from "node:assert/strict";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { destroyWithLostHosts } from "../cluster/destroyed";
import { healthy } from "../cluster/healthy";
import { kubectlOk } from "../cluster/pods";
import { ClusterLab, untilPrinted } from "../clusterLab";
import { applied, preparedCluster, startHosts } from "../preparedCluster";
import { SnapshotStore } from "../snapshotStore";

const TOPOLOGIES = {
    stacked: { controlPlanes: ["cp1", "cp2", "cp3"], members: [] },
    external: { controlPlanes: ["cp1", "cp2"], members: ["e1", "e2", "e3"] },
};
const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
const MAKE_STATE = `set -e
${KUBECTL} create namespace team
${KUBECTL} -n team create secret generic kept --from-literal=word=of-then
${KUBECTL} -n team create serviceaccount robot
${KUBECTL} -n team create -f - <<OBJECT
{"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/service-account-token",
 "metadata": {"name": "robot", "annotations": {"kubernetes.io/service-account.name": "robot"}}}
OBJECT
${KUBECTL} -n team create deployment app --image ${imageReference("agnhost")} --replicas 4 -- /agnhost pause
${KUBECTL} -n team rollout status deployment/app --timeout 120s`;

/** A cluster that is lost with all its hosts; only the store is left. */
for (const topology of Object.keys(TOPOLOGIES))
    describe(`a recreated cluster with ${topology} etcd`, function () {
        this.timeout(40 * 60_000);
        recreatedCluster(topology);
    });

function recreatedCluster(topology): void {
    const { controlPlanes, members } = TOPOLOGIES[topology];
    const HOSTS = Object.fromEntries(
        ["lb1", "lb2", ...controlPlanes, ...members, "w1", "w2"].map((name) => [name, ""]),
    );
    const lab = new ClusterLab();
    const store = new SnapshotStore(lab);
    let snapshot: string;
    let uids: string;
    let keys: readonly string[];
    const runRestore = (...more: readonly string[]) =>
        lab.quorate("restore", snapshot, "--key", store.keyFile, "--yes", ...more);
    const readUids = () => kubectlOk(lab, "get", "namespace,secret,deployment", "-n", "team", "-o", UIDS);
    const encryption = () =>
        Promise.all(controlPlanes.map((host) => lab.on(host, "sha256sum /etc/kubernetes/quorate/encryption.yaml")));

    before(async function () {
        await preparedCluster(this, lab, HOSTS);
        lab.configure((cluster) => ({ ...cluster, etcd: { topology } }));
        await store.start();
        await store.configure();
        await applied(lab);
        await lab.on("cp1", MAKE_STATE);
        uids = await readUids();
        const created = await lab.quorate("snapshot", "create");
        assert.equal(created.status, 0, created.stderr);
        snapshot = created.stdout.trim();

        for (const host of Object.keys(HOSTS)) assert.equal((await lab.lab("power", host, "off")).status, 0);
        const { status, stdout, stderr } = await lab.pulumi("state", "unprotect", "--all", "--yes");
        assert.equal(status, 0, stderr + stdout);
        await destroyWithLostHosts(lab);
        await startHosts(lab, HOSTS);
        // One worker never comes back.
        lab.configure((cluster) => ({ ...cluster, hosts: cluster.hosts.filter(({ name }) => name !== "w2") }));
        await applied(lab);
        await healthy(lab);
        keys = await encryption();
    });
    after(async () => {
        store.stop();
        await lab.stop();
    });

    it("does not restore the lost cluster's snapshot by mistake", async () => {
        const { status, stderr } = await runRestore();
        assert.equal(status, 4, stderr);
        assert.match(stderr, /it is of an earlier cluster named lab.* add --from-cluster lab/);
    });

    it("restores it when explicitly asked to, and runs its pods on the remaining workers", async () => {
        const { status, stdout, stderr } = await runRestore("--from-cluster", "lab");
        assert.equal(status, 0, stderr + stdout);
        assert.equal(await readUids(), uids);
        await untilPrinted(
            "the application of then",
            300_000,
            () => lab.kubectl("-n", "team", "rollout", "status", "deployment/app", "--timeout=3s"),
            /successfully rolled out/,
        );
        const nodes = await kubectlOk(lab, "get", "nodes", "-o", "name");
        assert.deepEqual(
            nodes.trim().split("\n"),
            [...controlPlanes, "w1"].map((name) => `node/${name}`),
        );
        await healthy(lab);
    });

    it("keeps only its own keys, and reads every Secret with them", async () => {
        assert.deepEqual(await encryption(), keys);
        const word = "{.data.word}";
        const kept = await kubectlOk(lab, "-n", "team", "get", "secret", "kept", "-o", `jsonpath=${word}`);
        assert.equal(Buffer.from(kept, "base64").toString(), "of-then");
        const token = await kubectlOk(lab, "-n", "team", "get", "secret", "robot", "-o", "jsonpath={.data.token}");
        const given = await lab.on("cp1", `${WHO} --token "$(base64 -d <<<${token})"`);
        assert.match(given, /system:serviceaccount:team:robot/);
    });

    it("matches Pulumi's state, and can undo the restore", async () => {
        const { status, stdout } = await lab.pulumi("preview", "--expect-no-changes");
        assert.equal(status, 0, stdout);
        const undone = await lab.quorate("restore", "--undo", "--key", store.keyFile, "--yes");
        assert.equal(undone.status, 0, undone.stderr);
        assert.equal(await kubectlOk(lab, "get", "namespace", "team", "--ignore-not-found"), "");
        await healthy(lab);
    });
}

const UIDS = 'jsonpath={range .items[*]}{.metadata.name} {.metadata.uid}{"\\n"}{end}';
/** Omits the admin certificate, which would take precedence over a token. */
const WHO =
    "kubectl --kubeconfig /dev/null --server https://127.0.0.1:6443 --tls-server-name kubernetes --certificate-authority /etc/kubernetes/pki/ca.crt auth whoami";
