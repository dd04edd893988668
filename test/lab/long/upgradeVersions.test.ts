import assert from "node:assert/strict";
import { healthy } from "../cluster/healthy";
import { captureState } from "../cluster/traces";
import { assertNothingToUpgrade, olderCluster, releaseOf, stage, upgrade } from "../cluster/upgraded";
import { ClusterLab, orSkip } from "../clusterLab";
import { RATE, underLoad } from "../probing";

const HOSTS = ["cp1", "cp2", "cp3"];
const MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml";
const OWN_API = "kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://$(hostname -I | cut -d' ' -f1):6443";
const REMOVED = "/apis/storage.k8s.io/v1alpha1/volumeattributesclasses";

function compactCluster(release) {
    const lab = new ClusterLab();
    before(async function () {
        await orSkip(this);
        await olderCluster(lab, "compact", release);
    });
    after(async () => lab.stop());
    return lab;
}

async function assertUpgradedTo(lab: ClusterLab, release) {
    for (const host of HOSTS) assert.equal(await releaseOf(lab, host), release);
    await healthy(lab);
    await assertNothingToUpgrade(lab);
}

describe("an upgrade from Kubernetes 1.34", function () {
    this.timeout(30 * 60_000);
    const lab = compactCluster("oldest");
    const until = (command) => lab.on("cp1", `for _ in $(seq 180); do ${command} && exit; sleep 1; done; exit 1`);
    const serveAlpha = (isServed) =>
        lab.on(
            "cp1",
            `sed -e /--runtime-config=/d -e '/^    - kube-apiserver$/a\\    - --runtime-config=storage.k8s.io/v1alpha1=${isServed}' \\
                ${MANIFEST} >/root/edited && mv /root/edited ${MANIFEST}`,
        );

    it("is refused before anything stops, while a client uses an API that 1.35 removes", async () => {
        await stage(lab, "older");
        await serveAlpha(true);
        await until(`${OWN_API} get --raw ${REMOVED}`);
        await healthy(lab);
        const before = await captureState(lab, HOSTS);
        const { status, stderr } = await lab.quorate("upgrade", "--no-snapshot", "--no-probe");
        assert.equal(status, 4, stderr);
        assert.match(
            stderr,
            /Kubernetes 1\.35 removes storage\.k8s\.io\/v1alpha1 volumeattributesclasses, but clients/,
        );
        assert.deepEqual(await captureState(lab, HOSTS), before);

        await serveAlpha(false);
        await until(`${OWN_API} get --raw ${REMOVED} 2>&1 | grep -q NotFound`);
        await until(`${OWN_API} -n kube-system get pod kube-apiserver-cp1 -o yaml | grep -q v1alpha1=false`);
        await lab.on("cp1", `${OWN_API} -n kube-system wait pod kube-apiserver-cp1 --for condition=Ready --timeout 3m`);
        await healthy(lab);
    });

    it("removes the flag that kubelet 1.35 rejects, and fails no request", async () => {
        const flags = () => lab.on("cp1", "cat /var/lib/kubelet/kubeadm-flags.env");
        assert.match(await flags(), /--pod-infra-container-image/);
        await upgrade(lab, "--no-snapshot", "--reboot", "always", ...underLoad(RATE.full));
        assert.doesNotMatch(await flags(), /--pod-infra-container-image/);
        await assertUpgradedTo(lab, "older");
    });
});

describe("an upgrade of etcd from 3.6 to 3.7", function () {
    this.timeout(30 * 60_000);
    const lab = compactCluster("etcd-3.6");

    it("upgrades every member and the cluster version, and fails no request", async () => {
        await stage(lab, "etcd-3.7");
        await upgrade(lab, "--no-snapshot", ...underLoad(RATE.full));
        await assertUpgradedTo(lab, "etcd-3.7");
        const metrics = await lab.on("cp1", "curl -sSf http://127.0.0.1:2381/metrics");
        assert.match(metrics, /^etcd_cluster_version\{cluster_version="3\.7"\} 1$/m);
    });

    it("refuses to return to 3.6", async () => {
        await stage(lab, "etcd-3.6");
        const { status, stderr } = await lab.quorate("upgrade", "--no-snapshot", "--no-probe");
        assert.equal(status, 4, stderr);
        assert.match(stderr, /is an older minor version than that of etcd's data/);
    });
});
