import assert from "node:assert/strict";
import { writeOwnObjectsScript, saveOwnObjectsScript } from "../../steps/restore/otherClusterScripts";
import { sampleInventory } from "../fakes/sampleCluster";
import { bashHost } from "../unit/steps/bashHost";
import { snapshotHost } from "../contract/steps/snapshotHost";

/** Objects are bytes, and some are large. */
const NODE = `k8s\n\u0001\u0002 "w1"\\n${"x".repeat(100_000)}\n`;

describe("etcd with the state of another cluster", function () {
    this.timeout(5 * 60_000);
    const host = bashHost();
    const member = snapshotHost(host);
    const put = (objects: Readonly<Record<string, string>>) =>
        Object.entries(objects).forEach(([key, value]) => member().etcdctl("put", `/registry/${key}`, value));
    const maintain = (script: string) => {
        const { code, stderr } = member().maintain(script);
        assert.equal(code, 0, stderr);
    };
    const keys = () =>
        member()
            .etcdctl("get", "/registry/", "--prefix", "--keys-only")
            .split("\n")
            .filter((key) => key !== "")
            .map((key) => key.slice("/registry/".length));
    const value = (key: string) => member().etcdctl("get", `/registry/${key}`, "--print-value-only").slice(0, -1);

    it("keeps the existing cluster's nodes, add-ons, CA and lock, and takes everything else from the other one", () => {
        put({
            "minions/w1": NODE,
            "configmaps/kube-system/kubeadm-config": "own",
            "configmaps/default/kube-root-ca.crt": "own",
            "pods/kube-system/flannel-1": "own",
            "pods/default/own": "own",
            "leases/kube-system/quorate-maintenance": "own",
            "leases/team/operator": "own",
        });
        maintain(saveOwnObjectsScript(sampleInventory(), "0a"));
        member().etcdctl("del", "/registry/", "--prefix");
        put({
            "minions/w1": "theirs",
            "minions/w9": "theirs",
            "masterleases/10.0.0.9": "theirs",
            "configmaps/default/kube-root-ca.crt": "theirs",
            "configmaps/kube-system/kubeadm-config": "theirs",
            "configmaps/kube-system/settings-of-somebody": "theirs",
            "pods/kube-system/flannel-9": "theirs",
            "pods/default/theirs": "theirs",
            "leases/kube-node-lease/w9": "theirs",
            "leases/kube-system/quorate-maintenance": "theirs",
            "leases/team/operator": "theirs",
            "volumeattachments/csi-1": "theirs",
        });
        const revision = Number(/"revision":(\d+)/.exec(member().etcdctl("endpoint", "status", "-w", "json"))?.[1]);
        // A rerun without an interruption: the saved objects stay, and are adopted only once.
        maintain(saveOwnObjectsScript(sampleInventory(), "0a"));
        maintain(writeOwnObjectsScript(sampleInventory(), "0a", revision));
        const adopted = [
            "configmaps/kube-system/kubeadm-config",
            "configmaps/kube-system/settings-of-somebody",
            "leases/kube-system/quorate-maintenance",
            "minions/w1",
            "pods/default/theirs",
            "pods/kube-system/flannel-1",
        ];
        assert.deepEqual(keys(), adopted);
        assert.equal(value("minions/w1"), NODE);
        assert.equal(value("configmaps/kube-system/kubeadm-config"), "own");
        assert.equal(value("leases/kube-system/quorate-maintenance"), "own");
        put({ "pods/kube-system/flannel-2": "later" });
        maintain(writeOwnObjectsScript(sampleInventory(), "0a", revision));
        assert.deepEqual(keys(), [...adopted, "pods/kube-system/flannel-2"]);
    });
});
