import assert from "node:assert/strict";
import { prepareScript, rollBackScript } from "../../../steps/kubeadmUpgrade/upgradeScripts";
import { bashHost } from "./bashHost";

const FLAGS = "/var/lib/kubelet/kubeadm-flags.env";

describe("preparing a kubeadm upgrade", () => {
    const host = bashHost();

    it("backs up a file with its mode when it starts in the SSH user's home directory", () => {
        host().write("/root/.profile", "");
        host().write(FLAGS, 'KUBELET_KUBEADM_ARGS="--node-ip=192.0.2.21"\n', 0o640);
        host().write("/var/lib/kubelet/config.yaml", "kind: KubeletConfiguration\n");
        host().fake("unshare");
        const script = prepareScript({ runId: "run-1", to: { kubernetes: "1.36.3" } }, 0);
        assert.deepEqual(host().run(`cd /root/\n${script}`, "\n"), { code: 0, stdout: "", stderr: "" });
        const copy = `/var/backups/quorate-upgrade/run-1/files${host().at(FLAGS)}`;
        assert.deepEqual([host().read(copy), host().mode(copy)], [host().read(FLAGS), "0640"]);
    });
});

describe("rolling a kubeadm upgrade back", () => {
    const host = bashHost();
    const BACKUP = "/var/backups/quorate-upgrade/run-1";
    const MANIFESTS = ["etcd", "kube-apiserver"].map((name) => `/etc/kubernetes/manifests/${name}.yaml`);

    for (const [keepsEtcd, etcd] of [
        [false, "previous"],
        [true, "repaired"],
    ])
        it(`restores ${keepsEtcd ? "every file but etcd's manifest" : "every file"}`, () => {
            host().write(`${BACKUP}/run`, "run-1");
            host().write(`${BACKUP}/activated`, "");
            host().write(FLAGS, "");
            for (const path of MANIFESTS) {
                host().write(`${BACKUP}/files${host().at(path)}`, "previous");
                host().write(`${BACKUP}/next${host().at(path)}`, "new");
                host().write(path, path.includes("etcd") ? "repaired" : "new");
            }
            const { code, stdout, stderr } = host().run(rollBackScript("run-1", [], keepsEtcd));
            assert.deepEqual([code, stderr, ...MANIFESTS.map((path) => host().read(path))], [0, "", etcd, "previous"]);
            assert.equal(stdout.includes("etcd.yaml was edited"), !keepsEtcd);
        });
});
