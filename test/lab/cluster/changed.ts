import assert from "node:assert/strict";
import type { ClusterLab } from "../clusterLab";
import { applied } from "../preparedCluster";
import { healthy } from "./healthy";
import { replaceHost } from "./inventory";

/** Test cases that replace w3 with w4, and cp3 with cp4. */
export function hostReplacementCases(lab: ClusterLab): void {
    it("replaces a worker and a control plane: a learner joins, the old ones leave, drained and reset", async () => {
        for (const name of ["w4", "cp4"]) assert.equal((await lab.lab("power", name, "on")).status, 0);
        replaceHost(lab, "w3", "w4");
        replaceHost(lab, "cp3", "cp4");
        await upAndAssertHealthy(lab);
        assert.deepEqual(await memberNames(lab), ["cp1", "cp2", "cp4"]);
        const { stdout } = await lab.kubectl("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}");
        assert.deepEqual(stdout.split(" ").sort(), ["cp1", "cp2", "cp4", "w1", "w2", "w4"]);
        for (const name of ["w3", "cp3"]) await assertClean(lab, name);
    });

    it("changes HAProxy's settings on one load balancer at a time, and shows them in the preview", async () => {
        lab.configure((cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, streamTimeout: "2h" } }));
        const preview = await lab.pulumi("preview", "--diff");
        assert.match(
            preview.stdout,
            /- +timeout tunnel 1h.*\+ +timeout tunnel 2h|timeout tunnel 3600s.*timeout tunnel 7200s/s,
        );
        const { stdout } = await upAndAssertHealthy(lab);
        const events = stdout.split("\n").filter((line) => /lb\d-load-balancer (updating|updated)/.test(line));
        const order = events.map((line) => /(lb\d)-load-balancer (updating|updated)/.exec(line)?.slice(1).join(" "));
        assert.ok(order.indexOf("lb1 updated") < order.indexOf("lb2 updating"), order.join(", "));
        assert.match(await lab.on("lb2", "grep 'timeout tunnel' /etc/haproxy/haproxy.cfg"), /7200s/);
    });
}

/** Test cases that restore the original hosts. They must run after the replacement cases. */
export function hostReturnCases(lab: ClusterLab): void {
    it("adds removed hosts again as new hosts", async () => {
        replaceHost(lab, "cp4", "cp3");
        replaceHost(lab, "w4", "w3");
        await upAndAssertHealthy(lab);
        assert.deepEqual(await memberNames(lab), ["cp1", "cp2", "cp3"]);
        await assertClean(lab, "cp4");
    });
}

/** Runs `pulumi up`, which must succeed and leave a healthy cluster. */
async function upAndAssertHealthy(lab: ClusterLab): Promise<{ readonly stdout: string }> {
    const result = await applied(lab);
    // The workloads belong to another stack, so their pods on new hosts may still be starting.
    await healthy(lab);
    return result;
}

/** Names of etcd's members; each must be a started voter. */
export async function memberNames(lab: ClusterLab, on = "cp1"): Promise<string[]> {
    const pki = "/etc/kubernetes/pki/etcd";
    const certificates = `--cacert ${pki}/ca.crt --cert ${pki}/healthcheck-client.crt --key ${pki}/healthcheck-client.key`;
    const list = await lab.on(on, `etcdctl ${certificates} member list`);
    const members = list.split("\n").map((line) => line.split(", "));
    for (const [id, state, name, , , learner] of members) {
        assert.equal(state, "started", `member ${id} ${name}`);
        assert.equal(learner, "false", `member ${id} ${name}`);
    }
    return members.map(([, , name]) => name ?? "").sort();
}

/** Asserts that a removed host keeps no state of the cluster. */
export async function assertClean(lab: ClusterLab, host: string): Promise<void> {
    const directories =
        "/etc/kubernetes /var/lib/quorate /usr/local/lib/quorate /etc/containerd /etc/cni /opt/cni /etc/haproxy/quorate";
    const left = await lab.on(
        host,
        `ls -d ${directories} 2>/dev/null; find /var/lib/etcd /var/lib/kubelet /var/lib/containerd -mindepth 1 2>/dev/null | head -n 3;` +
            "pgrep -l 'kube|etcd|containerd|haproxy|keepalived'; ip -o link show cni0 2>/dev/null; ip route show root 10.244.0.0/16; find /usr/local/bin -type f; nft list tables 2>/dev/null | grep quorate-ports; true",
    );
    assert.equal(left, "", `${host} still has:\n${left}`);
}
