import assert from "node:assert/strict";
import { inventoryHost } from "../../../maintenance/adapters/ssh/inventoryHost";
import { etcdctlScript } from "../../../steps/etcd/etcdctlCommand";
import { kubeadmInventory } from "../../fakes/kubeadmCluster";
import { bashHost } from "./bashHost";

describe("etcdctl on another installer's host", () => {
    const host = bashHost();
    const cp1 = inventoryHost(kubeadmInventory({ etcdCaFile: "/etc/ssl/etcd/ssl/ca.pem" }), "cp1");
    const run = () =>
        host().runWith(["timeout", "grep"], etcdctlScript(cp1, "alarm list").replaceAll("/proc/", host().at("/proc/")));
    const runMember = (uid: number) => {
        host().fake("pgrep", "echo 11");
        host().fake("ps", "echo 0::/kubepods/burstable/pod0b1c2d3e4f5061728394a5b6c7d8e9f0/1");
        host().write("/proc/11/status", `Uid:\t${uid}\t${uid}\n`);
        host().write("/proc/11/root/usr/local/bin/etcdctl", "#!/bin/bash\necho container\n", 0o755);
    };

    it("is the host's, with the certificates of the layout", () => {
        runMember(0);
        host().fake("etcdctl", "echo host");
        assert.equal(run().stdout, "host\n");
        assert.match(host().calls().at(-1) ?? "", /--cacert=\/etc\/ssl\/etcd\/ssl\/ca.pem .* alarm list$/);
    });

    it("is the one in the member's container if the host has none, or one for API v2", () => {
        runMember(0);
        assert.equal(run().stdout, "container\n");
        host().fake("etcdctl", "exit 3");
        assert.equal(run().stdout, "container\n");
    });

    it("never comes from a process that root does not own", () => {
        runMember(1000);
        const { code, stdout, stderr } = run();
        assert.deepEqual([code, stdout], [127, ""]);
        assert.match(stderr, /install etcdctl in \/usr\/local\/bin/);
    });
});
