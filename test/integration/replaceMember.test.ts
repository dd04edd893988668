import assert from "node:assert/strict";
import { rmSync, readdirSync, truncateSync } from "node:fs";
import path from "node:path";
import { replaceJob } from "../../maintenance/actions/etcd/members";
import { openEtcdControl } from "../../maintenance/adapters/etcd/etcdControl";
import { openEtcd } from "../../maintenance/adapters/etcd/etcdctl";
import { systemClock } from "../../maintenance/base/clock";
import { etcdCluster } from "../contract/steps/etcdCluster";
import { runJob, sshCluster } from "../contract/steps/runOnHosts";
import { KillableRemote } from "../fakes/killableRemote";

describe("a member on a running host", function () {
    this.timeout(20 * 60_000);
    const cluster = etcdCluster();

    /** @param dies the number of the call before which the process is killed */
    function replace(dies = Infinity) {
        const { remote, inventory } = cluster();
        const killable = new KillableRemote(remote, dies);
        const servers = {
            stop: (host: string) => Promise.resolve(cluster().kill(host)),
            start: (host: string) => Promise.resolve(cluster().startKubelet(host)),
        };
        return runJob(replaceJob(sshCluster(killable, inventory, servers), "cp2", { evenHealthy: false }));
    }

    const hasLock = () => cluster().host("cp2").exists("/var/lib/quorate/restore");

    /** Stops the member as a follower, because elections are slow here. */
    async function endMember(): Promise<void> {
        await cluster().lead("cp1");
        cluster().kill("cp2");
    }
    async function isWhole(): Promise<void> {
        await cluster().answers("cp2");
        const members = cluster().etcdctl("cp2", "member", "list").trim().split("\n");
        assert.deepEqual(members.map((line) => line.split(", ")[1] + " " + line.split(", ")[5]).sort(), [
            "started false",
            "started false",
            "started false",
        ]);
        assert.equal(cluster().etcdctl("cp2", "get", "key", "--print-value-only").trim(), "value");
    }

    it("is the only one that is unhealthy while it does not run", async () => {
        const { remote, inventory } = cluster();
        await endMember();
        const { members } = await openEtcdControl(openEtcd(remote), inventory, systemClock).view();
        cluster().startKubelet("cp2");
        await cluster().answers("cp2");
        const health = Object.fromEntries(members.map(({ host, unhealthy }) => [host, unhealthy === undefined]));
        assert.deepEqual(health, { cp1: true, cp2: false, cp3: true });
    });

    it("gets all data back after losing it", async () => {
        cluster().etcdctl("cp1", "put", "key", "value");
        await endMember();
        rmSync(cluster().host("cp2").at("/var/lib/etcd/member"), { recursive: true });
        await replace();
        await isWhole();
    });

    it("gets all data back after its log was truncated, wherever the replacement was killed", async () => {
        cluster().etcdctl("cp1", "put", "key", "value");
        await endMember();
        const directory = cluster().host("cp2").at("/var/lib/etcd/member/wal");
        const [log = ""] = readdirSync(directory).filter((name) => name.endsWith(".wal"));
        truncateSync(path.join(directory, log), 100);
        // Each attempt is killed later, and starts from the state that the previous one left.
        let isDone = false;
        for (const dies of [24, 32, 38, 42, 46, Infinity])
            isDone ||=
                (await replace(dies).then(
                    () => true,
                    () => false,
                )) && !hasLock();
        assert.ok(isDone);
        await isWhole();
        const kept = readdirSync(cluster().host("cp2").at("/var/lib/etcd")).filter((name) =>
            name.startsWith("replaced-"),
        );
        assert.deepEqual(
            kept.map((name) => cluster().host("cp2").exists(`/var/lib/etcd/${name}/wal`)),
            [true],
        );
    });
});
