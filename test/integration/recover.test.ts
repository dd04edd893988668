import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { recoverJob } from "../../maintenance/actions/recover/recover";
import type { SshCluster } from "../../maintenance/engine/session";
import { etcdCluster } from "../contract/steps/etcdCluster";
import { runJob, sshCluster } from "../contract/steps/runOnHosts";
import { DetachedHost } from "../fakes/detachedHost";

describe("a cluster that has permanently lost most of its members", function () {
    this.timeout(20 * 60_000);
    const cluster = etcdCluster();

    beforeEach(() => {
        const host = cluster().host("cp1");
        host.fake(
            "ctr",
            `[ "$4" != mount ] || { mkdir -p "$6/usr/local/bin"; cp ${cluster().tools.get("etcd")} "$6/usr/local/bin/"; }
            [ "$4" != unmount ] || rm -rf "$6/usr"`,
        );
        // The replacement hosts reuse the lost members' addresses, which are free on loopback too.
        host.fake("unshare", 'exec "${@:2}"');
        host.fake("ip");
    });

    function recoveryCluster(): SshCluster {
        const { inventory, remote } = cluster();
        return sshCluster(new DetachedHost(remote), inventory, {
            stop: (host) => Promise.resolve(cluster().kill(host)),
            start: (host) => {
                cluster().startKubelet(host);
                return cluster().answers(host);
            },
        });
    }
    const recover = (dryRun = false, ports = recoveryCluster()) =>
        runJob(recoverJob(ports, { gone: [] }), { dryRun, takeOver: true });

    const get = (key: string, host = "cp1") => cluster().etcdctl(host, "get", key, "--print-value-only").trim();

    it("recovers all of the survivor's data, including log entries that it did not know were committed", async () => {
        cluster().etcdctl("cp1", "put", "old", "kept");
        await cluster().lead("cp1");
        await assert.rejects(recover(), /recovery of etcd refused: it has quorum/);
        for (const name of ["cp2", "cp3"]) cluster().kill(name);
        cluster().lost.add("cp2");
        rmSync(cluster().host("cp3").at("/var/lib/etcd/member"), { recursive: true });
        assert.throws(() => cluster().etcdctl("cp1", "--command-timeout=4s", "put", "last", "accepted"));
        cluster().host("cp1").write("/var/lib/etcd/before-09/snap/db", "of a restore");
        const last = await recoveryCluster().recovery.recovery.lastEntry("cp1");
        assert.ok((last?.index ?? 0) > 3, `the last entry is ${JSON.stringify(last)}`);
        const dying = recoveryCluster();
        const swapOnly = { ...dying.recovery.restore, startEtcd: () => Promise.reject(new Error("killed")) };
        await assert.rejects(
            recover(false, { ...dying, recovery: { ...dying.recovery, restore: swapOnly } }),
            /killed/,
        );
        assert.match((await recover(true)).out, /from the data of cp1\.\ncp3 would join it.*\ncp2 would be given up/);
        const [, id] = /before-(\w+)/.exec((await recover()).err)!;

        for (const host of ["cp1", "cp3"])
            assert.deepEqual([get("old", host), get("last", host)], ["kept", "accepted"]);
        const members = (await recoveryCluster().recovery.etcd.view()).members;
        assert.deepEqual(members.map(({ host, learner }) => [host, learner]).sort(), [
            ["cp1", false],
            ["cp3", false],
        ]);
        const status = JSON.parse(cluster().etcdctl("cp1", "endpoint", "status", "-w", "json")) as [
            { Status: { header: { revision: number } } },
        ];
        const { revision } = status[0].Status.header;
        assert.ok(revision > 1_000_000_000, `the revision is only ${revision}`);
        assert.ok(cluster().host("cp1").exists(`/var/lib/etcd/before-${id}/snap/db`), "the previous data is not kept");
        assert.ok(!cluster().host("cp1").exists(`/var/lib/etcd/.recovery-${id}`), "the work directory is left");
    });

    it("continues unchanged if the lost members return first", async () => {
        cluster().etcdctl("cp1", "put", "old", "kept");
        const claim = { id: "0a", snapshot: "quorate recover", holder: "", since: "2026-01-01T00:00:00.000Z" };
        const { restore: control, recovery } = recoveryCluster().recovery;
        await control.claim("cp1", claim);
        await recovery.saveBinary("cp1", claim.id);
        // An election may take these members longer than the recovery waits for a quorum.
        await cluster().lead("cp2");
        cluster().kill("cp1");
        assert.match((await recover()).err, /the recovery is rolled back/);
        assert.equal(get("old"), "kept");
        assert.deepEqual(await control.storedState("cp1"), { claim: undefined, made: [], kept: [] });
        assert.ok(!cluster().host("cp1").exists("/var/lib/etcd/.recovery-0a"), "the work directory is left");
    });
});
