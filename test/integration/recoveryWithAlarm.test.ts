import assert from "node:assert/strict";
import { openMembers } from "../../maintenance/actions/members/membersOfCluster";
import { replaceMember } from "../../maintenance/actions/members/replaceMember";
import { recover } from "../../maintenance/actions/recover/recover";
import { repairSpace } from "../../maintenance/actions/upkeep/repair";
import { openKeeping } from "../../maintenance/actions/upkeep/keepingEtcd";
import { openRecovery } from "../../maintenance/adapters/host/recoveryControl";
import { openReplacement } from "../../maintenance/adapters/host/replacementControl";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { DetachedHost } from "../fakes/detachedHost";
import { fakeIo } from "../fakes/fakeIo";
import { etcdCluster } from "../contract/steps/etcdCluster";
import { raiseAlarm } from "../contract/steps/raiseAlarm";

const ignore = () => undefined;

describe("an etcd cluster that has an alarm", function () {
    this.timeout(5 * 60_000);
    const cluster = etcdCluster();
    beforeEach(() => cluster().etcdctl("cp1", "put", "old", "kept"));

    const view = () => openMembers(cluster()).etcd.view();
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

    it("is recovered from a survivor whose data has it", async () => {
        raise("NOSPACE", await idOf("cp1"));
        raise("CORRUPT", await idOf("cp2"));
        for (const name of ["cp2", "cp3"]) cluster().kill(name);
        const { inventory, tools } = cluster();
        const host = cluster().host("cp1");
        host.write("/var/lib/etcd/.recovery-0a/etcd", `#!/bin/sh\nexec ${tools.get("etcd")} "$@"\n`, 0o700);
        // The stand-ins take the lost members' addresses, which are free on loopback too.
        host.fake("unshare", 'exec timeout 90 "${@:2}"');
        host.fake("ip");
        const remote = new DetachedHost(cluster().remote);
        const restore = openRestoreControl(remote, { inventory, clock: systemClock, timeout: Duration.seconds(60) });
        await recover({
            ...{ survivor: "cp1", others: [], gone: ["cp2", "cp3"], apiServers: [], id: "0a" },
            recovery: openRecovery(remote, inventory),
            servers: { ...restore, ...servers },
            balancers: { setApi: () => Promise.resolve() },
            replace: () => assert.fail("no other member is left"),
            report: ignore,
        });
        assertWritable("cp1");
    });

    it("accepts writes again once its last corrupt member is replaced", async () => {
        const replacement = openReplacement(cluster().remote, cluster().inventory);
        // An API server that cannot write may never become ready.
        const start = (host: string) =>
            servers.start(host).then(() => void cluster().etcdctl(host, "put", "api", "up"));
        const ports = { ...openMembers(cluster()), replacement, servers: { ...servers, start } };
        const replace = (host: string) => replaceMember({ host, id: "0a", ...ports, report: ignore });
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
        const { inventory, remote } = cluster();
        const connect = () => Promise.reject(new Error("no API server"));
        const keeping = openKeeping({ inventory, remote: { ...remote, connect } }, fakeIo().io);
        raise("CORRUPT", "abc");
        assert.deepEqual(await repairSpace(keeping, ignore), { members: [], skipped: [] });
        assertWritable("cp1");

        raise("CORRUPT", await idOf("cp3"));
        await assert.rejects(repairSpace(keeping, ignore), /run `quorate etcd replace cp3 --even-healthy`: /);
        cluster().kill("cp3");
        await keeping.etcd.removeMember("cp3");
        assertWritable("cp1");
    });
});
