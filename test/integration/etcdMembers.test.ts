import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { openMembers } from "../../maintenance/actions/members/membersOfCluster";
import { listMembers } from "../../maintenance/actions/members/runEtcdMembers";
import { removeMember } from "../../maintenance/actions/members/runMemberChanges";
import { machineName } from "../../maintenance/base/machineName";
import { Duration } from "../../model/duration";
import { fakeIo } from "../fakes/fakeIo";
import { leaseServer } from "../fakes/leaseServer";
import { etcdCluster } from "../contract/steps/etcdCluster";

describe("etcd's members", function () {
    this.timeout(20 * 60_000);
    const cluster = etcdCluster();

    async function listed() {
        const { io, printed } = fakeIo();
        const code = await listMembers(cluster(), { timeout: Duration.seconds(60), json: false }, io);
        return { code, text: printed().out };
    }

    it("are led by whom a person names, and forget one that is dead when they are told to", async () => {
        const { etcd, membership } = openMembers(cluster());
        const whole = await listed();
        assert.equal(whole.code, 0, whole.text);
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

    it("change their leader beside a dead one, wherever that is in etcd's list", async () => {
        const { etcd, membership } = openMembers(cluster());
        const [first, leader, next] = (await etcd.view()).members.map(({ host }) => host);
        assert.ok(first && leader && next);
        await membership.moveLeaderTo(leader);
        cluster().kill(first);
        await membership.moveLeaderTo(next);
        assert.equal((await etcd.view()).leader, next);
        await etcd.moveLeaderAway(next);
        assert.equal((await etcd.view()).leader, leader);
    });

    it("are taken out beside a run that has stopped because of them, in spite of a signal, and it has its lock again", async () => {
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
            const folder = mkdtempSync(path.join(tmpdir(), "quorate-test-"));
            const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: folder }, onInterrupt: (stop) => stop() });
            const options = { dryRun: false, yes: true, json: false, timeout: Duration.seconds(60) };
            assert.equal(await removeMember({ inventory, remote: tunnelled }, "cp3", options, io), 0);
            rmSync(folder, { recursive: true });
            assert.match(printed().err, /the change of members goes on to its end/);
            assert.match(api.holders.join(), /run etcd-remove/);
            assert.equal(api.holders.at(-1), stopped);
        } finally {
            await api.close();
        }
    });

    it("are listed without quorum, too", async () => {
        for (const name of ["cp2", "cp3"]) cluster().kill(name);
        const { code, text } = await listed();
        assert.equal(code, 4);
        for (const name of ["cp1", "cp2", "cp3"]) assert.match(text, new RegExp(`NOT HEALTHY ${name}: `));
    });
});
