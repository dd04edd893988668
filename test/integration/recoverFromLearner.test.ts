import assert from "node:assert/strict";
import { untilSucceeds } from "../../lab/wait";
import { recoverJob } from "../../maintenance/actions/recover/recover";
import { openRecovery } from "../../maintenance/adapters/host/recoveryControl";
import { openReplacement } from "../../maintenance/adapters/host/replacementControl";
import { etcdCluster } from "../contract/steps/etcdCluster";
import { freePort } from "../contract/steps/freePort";
import { runJob, sshCluster } from "../contract/steps/runOnHosts";
import { DetachedHost } from "../fakes/detachedHost";

describe("a cluster of which only a learner is left", function () {
    this.timeout(5 * 60_000);
    const cluster = etcdCluster();
    const ssh = () => sshCluster(cluster().remote, cluster().inventory);

    async function startLearner() {
        const { etcd, membership } = ssh().recovery;
        const replacement = openReplacement(cluster().remote, cluster().inventory);
        await cluster().lead("cp1");
        cluster().kill("cp3");
        await replacement.setDataAside("cp3", "09");
        await etcd.removeMember("cp3");
        await replacement.begin("cp3", await membership.expect("cp3"));
    }

    function loseVoters() {
        for (const name of ["cp1", "cp2"]) {
            cluster().kill(name);
            cluster().lost.add(name);
        }
    }

    function replayLog() {
        cluster().kill("cp3");
        const host = cluster().host("cp3");
        host.write("/var/lib/etcd/.recovery-0a/etcd", `#!/bin/sh\nexec ${cluster().tools.get("etcd")} "$@"\n`, 0o700);
        host.fake("unshare", 'exec timeout 30 "${@:2}"');
        host.fake("ip");
        const recovery = openRecovery(new DetachedHost(cluster().remote), cluster().inventory);
        return recovery.makeData("cp3", "0a", () => undefined);
    }

    it("is not recovered, whether or not the learner still responds", async () => {
        await startLearner();
        // The leader lists it as started before it has the data, and it serves no client until then.
        await untilSucceeds("the learner to answer", 60_000, () => ssh().recovery.memberStatus("cp3"));
        loseVoters();

        await assert.rejects(runJob(recoverJob(ssh(), { gone: [] })), /cp3 .*learner/);
        await assert.rejects(replayLog(), /is a learner/);
    });

    it("is not recovered if the learner has never received the data", async () => {
        // The leader compacts its log after 100 entries. Until then, a new member needs no snapshot.
        for (let key = 0; key < 110; key++) cluster().etcdctl("cp1", "put", `/${key}`, "");
        // As behind a firewall: it reaches the others, but they cannot send it a snapshot.
        const edit = `s|(--listen-peer-urls=.*):[0-9]+|\\1:${await freePort()}|`;
        cluster().host("cp3").run(`sed -i -E '${edit}' /etc/kubernetes/manifests/etcd.yaml`);
        await startLearner();
        await untilSucceeds("the learner to start", 60_000, async () =>
            assert.doesNotMatch(cluster().etcdctl("cp1", "member", "list"), /unstarted/),
        );
        await assert.rejects(ssh().recovery.memberStatus("cp3"), /endpoint status/);
        loseVoters();

        await assert.rejects(replayLog(), /is a learner/);
    });
});
