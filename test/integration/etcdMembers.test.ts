import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { removeJob } from "../../maintenance/actions/etcd/members";
import { openRecoveryPorts } from "../../maintenance/adapters/open/openRecoveryPorts";
import { machineName } from "../../maintenance/base/machineName";
import { listMembers } from "../../maintenance/cli/commands/runEtcdMembers";
import { Duration } from "../../model/duration";
import { etcdCluster } from "../contract/steps/etcdCluster";
import { runJob, sshCluster } from "../contract/steps/runOnHosts";
import { fakeIo } from "../fakes/fakeIo";
import { leaseServer } from "../fakes/leaseServer";

describe("etcd member operations", function () {
    this.timeout(20 * 60_000);
    const cluster = etcdCluster();

    async function runList() {
        const { io, printed } = fakeIo();
        const code = await listMembers(cluster(), { timeout: Duration.seconds(60), json: false }, io);
        return { code, text: printed().out };
    }

    it("move leadership to the named member, and remove a dead one on request", async () => {
        const { etcd, membership } = sshCluster(cluster().remote, cluster().inventory).recovery;
        const allMembers = await runList();
        assert.equal(allMembers.code, 0, allMembers.text);
        for (const host of ["cp1", "cp2"]) {
            await membership.moveLeaderTo(host);
            assert.equal((await etcd.view()).leader, host);
        }
        cluster().kill("cp3");
        const dead = (await etcd.view()).members.find(({ host }) => host === "cp3");
        assert.ok(dead?.unhealthy);
        await membership.remove(dead);
        assert.deepEqual((await etcd.view()).members.map(({ host }) => host).sort(), ["cp1", "cp2"]);
    });

    it("move leadership while one is dead, wherever it is in etcd's list", async () => {
        const { etcd, membership } = sshCluster(cluster().remote, cluster().inventory).recovery;
        const [first, leader, next] = (await etcd.view()).members.map(({ host }) => host);
        assert.ok(first && leader && next);
        await membership.moveLeaderTo(leader);
        cluster().kill(first);
        await membership.moveLeaderTo(next);
        assert.equal((await etcd.view()).leader, next);
        await etcd.moveLeaderAway(next);
        assert.equal((await etcd.view()).leader, leader);
    });

    it("can be removed while a run is stopped because of them, and that run gets its lock back", async () => {
        const stopped = `ann@${machineName()} pid 999999999 run 20261121-220000-9f3a`;
        const api = await leaseServer(stopped);
        try {
            const { remote, inventory } = cluster();
            await cluster().lead("cp1");
            cluster().kill("cp3");
            for (const name of ["cp1", "cp2"]) {
                cluster().host(name).fake("curl", "printf '\\n200'");
                cluster().host(name).write("/etc/kubernetes/admin.conf", api.kubeconfig);
            }
            const tunnelled = { ...remote, connect: () => Promise.resolve(connect(api.port, "127.0.0.1")) };
            const directory = mkdtempSync(path.join(tmpdir(), "quorate-test-"));
            const recovery = openRecoveryPorts(tunnelled, inventory, Duration.seconds(60));
            const { err } = await runJob(
                removeJob({ inventory, recovery }, "cp3"),
                {},
                { environment: { XDG_STATE_HOME: directory } },
            );
            rmSync(directory, { recursive: true });
            assert.match(err, /of cp3 is removed/);
            assert.match(api.holders.join(), new RegExp(`pid ${process.pid} run`));
            assert.equal(api.holders.at(-1), stopped);
        } finally {
            await api.close();
        }
    });

    it("are listed without quorum, too", async () => {
        for (const name of ["cp2", "cp3"]) cluster().kill(name);
        const { code, text } = await runList();
        assert.equal(code, 4);
        for (const name of ["cp1", "cp2", "cp3"]) assert.match(text, new RegExp(`NOT HEALTHY ${name}: `));
    });
});
