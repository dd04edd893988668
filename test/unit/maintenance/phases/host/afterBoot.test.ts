import assert from "node:assert/strict";
import { restoreIngress, verifyIngress } from "../../../../../maintenance/phases/traffic/restoreTraffic";
import { verifyNetwork } from "../../../../../maintenance/phases/node/verifyNetwork";
import { awaitNode, nodeReady } from "../../../../../maintenance/phases/node/awaitNode";
import { uncordon } from "../../../../../maintenance/phases/node/cordon";
import { LockLostError } from "../../../../../maintenance/base/errors";
import { RebootingHost } from "../rebootingHost";

describe("a host that has booted", () => {
    it("is back when kubelet reports this boot, its local pods are ready and its member responds", async () => {
        const host = new RebootingHost("cp1");
        await nodeReady.run(host.scope);
        host.unready = [["kube-system/etcd-cp1 shows its state of before the boot"], []];
        host.memberUnhealthy = ["context deadline exceeded", undefined];
        await awaitNode.run(host.scope);
        assert.deepEqual([host.unready, host.memberUnhealthy], [[[]], [undefined]]);
    });

    it("has the DaemonSet pods that the shutdown stopped deleted, so that replacements start immediately", async () => {
        const host = new RebootingHost("w1");
        host.ended = [new Error("no API server answers"), [], ["kube-system/flannel-1"], []];
        host.unready = [
            ["kube-system/flannel-1 has ended"],
            ["DaemonSet kube-system/flannel has no pod there yet"],
            [],
        ];
        await awaitNode.run(host.scope);
        assert.deepEqual([host.ended, host.unready], [[[]], [[]]]);
        assert.match(host.reports.join(), /no API server answers.*the shutdown terminated kube-system\/flannel-1/);
    });

    it("is not waited for when the lock was lost", async () => {
        const host = new RebootingHost("w1");
        host.ended = [new LockLostError("somebody took it")];
        await assert.rejects(awaitNode.run(host.scope), LockLostError);
    });

    it("must run its previous pods again, unless the operator resumes without them", async () => {
        const host = new RebootingHost("w1");
        host.notes.set("own-work", JSON.stringify(host.nodeLocalPods));
        host.absent = [["DaemonSet kube-system/flannel has no pod there"], []];
        await awaitNode.run(host.scope);
        assert.deepEqual([host.expectedPods, host.absent, host.warnings], [host.nodeLocalPods, [[]], []]);
        host.absent = [["DaemonSet kube-system/driver has no pod there"]];
        await assert.rejects(awaitNode.run(host.scope), /driver has no pod there.*`quorate resume` continues without/);
        await awaitNode.run(host.scope);
        assert.match(
            host.warnings.join(),
            /^continuing without pods that ran on w1 before: DaemonSet kube-system\/driver/,
        );
    });

    it("is not back while it has not-ready taints, although it is Ready (TRAPS 64)", async () => {
        const host = new RebootingHost("w1");
        host.taints = [["node.kubernetes.io/not-ready"], []];
        await awaitNode.run(host.scope);
        assert.deepEqual(host.taints, [[]]);
        host.taints = [["node.kubernetes.io/not-ready"]];
        await assert.rejects(
            awaitNode.run(host.scope),
            /last seen: w1 still has the taint node.kubernetes.io\/not-ready/,
        );
    });

    it("is queried for its boot ID again if one query fails", async () => {
        const host = new RebootingHost("w1");
        host.bootIds = [undefined, "b-1"];
        await nodeReady.run(host.scope);
        assert.deepEqual(host.reports, ["w1: no SSH"]);
    });

    it("is not ready on a Ready condition from before the boot", async () => {
        const host = new RebootingHost("w1");
        host.nodeBootId = "b-0";
        await assert.rejects(nodeReady.run(host.scope), /last seen: kubelet of w1 has not reported since the boot/);
    });

    it("retries the network and ingress checks until they pass, or fails with the last result", async () => {
        for (const phase of [verifyNetwork, verifyIngress]) {
            const host = new RebootingHost("cp1");
            host.proofs = [false, false, true];
            await phase.run(host.scope);
            host.proofs = [false];
            await assert.rejects(phase.run(host.scope), /last seen: an answer/);
        }
        assert.equal(verifyIngress.shouldRun?.(new RebootingHost("w1").scope), false);
    });

    it("returns to ingress rotation, and is uncordoned in the run's name", async () => {
        const host = new RebootingHost("cp1");
        await restoreIngress.run(host.scope);
        await uncordon.run(host.scope);
        assert.deepEqual(host.done, ["cp1 ready", "uncordon cp1 run-1"]);
    });
});
