import assert from "node:assert/strict";
import { drainApiServer } from "../../../../../maintenance/actions/leave/drainApiServer";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { bashHost } from "../../../steps/bashHost";

describe("the drain before pulumi up restarts an API server", () => {
    const host = bashHost();

    beforeEach(() => {
        for (const name of ["formed", "member", "cluster.yaml"]) host().write(`/etc/kubernetes/quorate/${name}`, "");
        host().write("/etc/kubernetes/manifests/kube-apiserver.yaml", "old\n");
        host().fake("kubeadm", 'echo new >"$KUBEADM_INIT_DRYRUN_DIR/kube-apiserver.yaml"');
    });

    async function drain(failing = "") {
        const [cluster, sent] = [new LeaveCluster(), []];
        const exec = async ({ name }, script) => {
            if (name === "cp1") return host().run(script);
            sent.push(`${name} ${/quorate: (.*)/.exec(script)[1]}`);
            return { code: name === failing ? 1 : 0, stdout: "0\n", stderr: "" };
        };
        const [cp1, ...loadBalancers] = ["cp1", "lb1", "lb2"].map((name) => cluster.host(name));
        await drainApiServer(
            { host: cp1, loadBalancers, backend: "k8s-api", port: 6443, configuration: "0a" },
            { exec },
            cluster.progress,
        );
        return { sent, warnings: cluster.warnings };
    }

    it("drains it on every load balancer, and then closes its connections", async () => {
        const sent = [
            "lb1 drain-api-server",
            "lb2 drain-api-server",
            "lb1 end-api-connections",
            "lb2 end-api-connections",
        ];
        assert.deepEqual(await drain(), { sent, warnings: [] });
    });

    it("warns, and closes no connection, where the drain fails", async () => {
        const { sent, warnings } = await drain("lb1");
        assert.deepEqual(sent.slice(2), ["lb2 end-api-connections"]);
        assert.match(warnings.join(), /cp1 is not drained.*lb1/);
    });

    for (const [when, change] of [
        ["its manifest stays the same", "echo new >manifests/kube-apiserver.yaml"],
        ["the settings are already applied", "echo 0a >quorate/applied"],
        ["the host has not joined", "rm quorate/formed"],
    ])
        it(`does nothing if ${when}`, async () => {
            host().run(`cd /etc/kubernetes && ${change}`);
            assert.deepEqual(await drain(), { sent: [], warnings: [] });
        });
});
