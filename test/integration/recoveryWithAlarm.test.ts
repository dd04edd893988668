import assert from "node:assert/strict";
import { replaceJob } from "../../maintenance/actions/etcd/members";
import { repairJob } from "../../maintenance/actions/etcd/repair";
import { recoverJob } from "../../maintenance/actions/recover/recover";
import { etcdCluster } from "../contract/steps/etcdCluster";
import { fakeEtcdImage } from "../contract/steps/fakeEtcdImage";
import { raiseAlarm } from "../contract/steps/raiseAlarm";
import { runJob, sshCluster } from "../contract/steps/runOnHosts";
import { DetachedHost } from "../fakes/detachedHost";

describe("an etcd cluster that has an alarm", function () {
    this.timeout(5 * 60_000);
    const cluster = etcdCluster();
    beforeEach(() => cluster().etcdctl("cp1", "put", "old", "kept"));

    const ssh = (more = {}) =>
        sshCluster(new DetachedHost(cluster().remote), cluster().inventory, { ...servers, ...more });
    const view = () => ssh().recovery.etcd.view();
    const idOf = async (name: string) => (await view()).members.find(({ host }) => host === name)?.id ?? "";
    const raise = (alarm: "NOSPACE" | "CORRUPT", id: string) =>
        raiseAlarm(cluster().host("cp1"), cluster().member("cp1").clientUrl, alarm, id);
    const servers = {
        stop: (host: string) => Promise.resolve(cluster().kill(host)),
        start: (host: string) => Promise.resolve(cluster().startKubelet(host)),
    };
    function assertWritable(host: string): void {
        assert.equal(cluster().etcdctl(host, "alarm", "list"), "");
        cluster().etcdctl(host, "put", "new", "taken");
        assert.equal(cluster().etcdctl(host, "get", "old", "--print-value-only"), "kept\n");
    }

    function keepOnlyFirst(): void {
        for (const name of ["cp2", "cp3"]) {
            cluster().kill(name);
            cluster().lost.add(name);
        }
        const { tools } = cluster();
        const host = cluster().host("cp1");
        fakeEtcdImage(host, tools.get("etcd")!);
        // The replacement hosts reuse the lost members' addresses, which are free on loopback too.
        host.fake("unshare", 'exec timeout 90 "${@:2}"');
        host.fake("ip");
    }

    /** Replays cp1's log, as a recovery does when there is another survivor. */
    async function replayIntact(): Promise<void> {
        const { recovery } = ssh().recovery;
        await recovery.saveBinary("cp1", "0a");
        cluster().kill("cp1");
        await recovery.makeData("cp1", "0a", () => undefined, { mustBeIntact: true });
    }

    it("is recovered from a survivor whose data contains the alarm", async () => {
        raise("NOSPACE", await idOf("cp1"));
        raise("CORRUPT", await idOf("cp2"));
        keepOnlyFirst();
        // The alarm of another member does not count.
        await replayIntact();
        await runJob(recoverJob(ssh(), { gone: [] }));
        assertWritable("cp1");
    });

    it("is not recovered from a corrupt survivor if there is another, although only its data shows the alarm", async () => {
        raise("CORRUPT", await idOf("cp1"));
        keepOnlyFirst();
        assert.equal((await ssh().recovery.memberStatus("cp1")).isCorrupt, true);
        await assert.rejects(replayIntact(), /its etcd member has the alarm CORRUPT/);
        for (const left of ["restored-0a", ".recovery-0a/own"])
            assert.ok(!cluster().host("cp1").exists(`/var/lib/etcd/${left}`), left);
    });

    it("accepts writes again once its last corrupt member is replaced", async () => {
        // An API server that cannot write may never become ready.
        const start = (host: string) =>
            servers.start(host).then(() => void cluster().etcdctl(host, "put", "api", "up"));
        const replace = (host: string) => runJob(replaceJob(ssh({ start }), host, { evenHealthy: true }));
        await cluster().lead("cp2");
        for (const host of ["cp2", "cp3"]) raise("CORRUPT", await idOf(host));
        await replace("cp3");
        // The new member got its data from the only intact one.
        assert.equal((await view()).leader, "cp1");
        assert.throws(() => cluster().etcdctl("cp1", "put", "new", "refused"), /corrupt cluster/);
        await replace("cp2");
        assertWritable("cp2");
    });

    it("loses the alarm of a removed member by a repair or a removal", async () => {
        await cluster().lead("cp1");
        raise("CORRUPT", "abc");
        assert.deepEqual(JSON.parse((await runJob(repairJob(ssh()), { format: "json" })).out), {
            members: [],
            skipped: [],
        });
        assertWritable("cp1");

        raise("CORRUPT", await idOf("cp3"));
        await assert.rejects(runJob(repairJob(ssh())), /run `quorate etcd replace cp3 --even-healthy`; /);
        cluster().kill("cp3");
        await ssh().recovery.etcd.removeMember("cp3");
        assertWritable("cp1");
    });
});
