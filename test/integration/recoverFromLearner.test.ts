import assert from "node:assert/strict";
import { until } from "../../lab/wait";
import { recoverJob } from "../../maintenance/actions/recover/recover";
import { openRecovery } from "../../maintenance/adapters/host/recoveryControl";
import { openReplacement } from "../../maintenance/adapters/host/replacementControl";
import { etcdCluster } from "../contract/steps/etcdCluster";
import { runJob, sshCluster } from "../contract/steps/runOnHosts";
import { DetachedHost } from "../fakes/detachedHost";

describe("a cluster of which only a learner is left", function () {
    this.timeout(5 * 60_000);
    const cluster = etcdCluster();

    it("is not recovered, whether or not the learner still answers", async () => {
        const { inventory, remote, tools } = cluster();
        const { etcd, membership } = sshCluster(remote, inventory).recovery;
        const replacement = openReplacement(remote, inventory);
        await cluster().lead("cp1");
        cluster().kill("cp3");
        await replacement.layAside("cp3", "09");
        await etcd.removeMember("cp3");
        await replacement.begin("cp3", await membership.expect("cp3"));
        await until({
            what: "the learner to start",
            deadlineMs: 60_000,
            observe: () => cluster().etcdctl("cp1", "member", "list"),
            satisfied: (list) => !list.includes("unstarted"),
            describe: (list) => list,
        });
        for (const name of ["cp1", "cp2"]) {
            cluster().kill(name);
            cluster().lost.add(name);
        }
        await assert.rejects(runJob(recoverJob(sshCluster(remote, inventory), { gone: [] })), /cp3 .*learner/);

        cluster().kill("cp3");
        const host = cluster().host("cp3");
        host.write("/var/lib/etcd/.recovery-0a/etcd", `#!/bin/sh\nexec ${tools.get("etcd")} "$@"\n`, 0o700);
        host.fake("unshare", 'exec timeout 30 "${@:2}"');
        host.fake("ip");
        const recovery = openRecovery(new DetachedHost(remote), inventory);
        await assert.rejects(
            recovery.makeData("cp3", "0a", () => undefined),
            /is a learner/,
        );
    });
});
