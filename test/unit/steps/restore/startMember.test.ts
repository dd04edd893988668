import assert from "node:assert/strict";
import { startControlPlaneScript, startMemberScript } from "../../../../steps/restore/otherClusterScripts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { bashHost } from "../bashHost";

const MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml";
/** The parked manifests while etcd runs alone. */
const AWAY = "/etc/kubernetes/quorate/kube-apiserver-manifest.yaml";

describe("etcd with another cluster's data", () => {
    const host = bashHost();
    const run = (script: string) => {
        const { code, stderr } = host().run(script);
        assert.equal(code, 0, stderr);
    };

    it("starts without an API server, which returns with the rest of the control plane", () => {
        host().write(AWAY, "kind: Pod\n");
        host().write("/etc/kubernetes/manifests/etcd.yaml", "");
        for (const program of ["systemctl", "etcdctl"]) host().fake(program);
        host().fake("curl", "printf 200");
        for (let time = 0; time < 2; time++) {
            run(startMemberScript(sampleInventory()));
            assert.ok(!host().exists(MANIFEST));
        }
        for (let time = 0; time < 2; time++) {
            run(startControlPlaneScript());
            assert.equal(host().read(MANIFEST), "kind: Pod\n");
        }
        run(startMemberScript(sampleInventory()));
        assert.ok(host().exists(MANIFEST));
    });
});
