import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { recoverJob } from "../../maintenance/actions/recover/recover";
import { type Remote, UnreachableError } from "../../maintenance/adapters/ssh/remote";
import type { RestoreChanges } from "../../maintenance/ports/restore";
import type { SshCluster } from "../../maintenance/engine/session";
import { bootstrappedMembers } from "../contract/steps/externalMembers";
import { runJob, sshCluster } from "../contract/steps/runOnHosts";
import { DetachedHost } from "../fakes/detachedHost";
import { bashHost } from "../unit/steps/bashHost";

const SERVER = "/etc/kubernetes/manifests/kube-apiserver.yaml";
const isMember = (host: string) => host.startsWith("e");

describe("a cluster that has permanently lost most of its etcd hosts", function () {
    this.timeout(20 * 60_000);
    const members = bootstrappedMembers();
    const controlPlane = bashHost();
    const lost = new Set<string>();

    beforeEach(() => {
        lost.clear();
        const urls = members().inventory.etcd.members.map(({ clientUrl }) => clientUrl);
        controlPlane().write("/etc/kubernetes/quorate/applied", "");
        controlPlane().write(SERVER, `    - --etcd-servers=${urls.join(",")}\n    - --secure-port=6443\n`);
        // The stand-ins take the lost members' addresses, which are free on loopback too.
        members().host("e1").fake("unshare", 'exec "${@:2}"');
        members().host("e1").fake("ip");
    });

    const remote: Remote = {
        exec(host, command, options) {
            if (lost.has(host.name)) return Promise.reject(new UnreachableError(host.name, "no SSH"));
            if (isMember(host.name)) return members().remote.exec(host, command, options);
            const { code, ...output } = controlPlane().run(command);
            return Promise.resolve({ code: code ?? 255, ...output });
        },
        close: () => undefined,
    };
    const key = (host: string) => members().etcdctl(host, "get", "key", "--print-value-only");

    function recovering(calls: string[] = []): SshCluster {
        const { inventory } = members();
        const mortal = new DetachedHost(remote);
        const { restore } = sshCluster(mortal, inventory).recovery;
        const recorded =
            (what: "stop" | "start"): RestoreChanges["stop"] =>
            async (host, report) => {
                calls.push(`${what} ${host}`);
                if (isMember(host)) await restore[what](host, report);
            };
        return sshCluster(mortal, inventory, { stop: recorded("stop"), start: recorded("start") });
    }
    const recover = (cluster = recovering()) => runJob(recoverJob(cluster, { gone: [] }), { takeOver: true });

    it("recovers from the survivor's data, also after an interruption, while the API servers are stopped", async () => {
        members().etcdctl("e1", "put", "key", "kept");
        await assert.rejects(recover(), /recovery of etcd refused: it has quorum/);
        for (const name of ["e2", "e3"]) members().kill(name);
        for (const name of ["cp2", "e2"]) lost.add(name);
        rmSync(members().host("e3").at("/var/lib/etcd/member"), { recursive: true });
        const last = await recovering().recovery.recovery.lastEntry("e1");
        assert.ok((last?.index ?? 0) > 3, `the last entry is ${JSON.stringify(last)}`);
        const calls: string[] = [];
        const dying = recovering(calls);
        const swapOnly = { ...dying.recovery.restore, startEtcd: () => Promise.reject(new Error("killed")) };
        await assert.rejects(recover({ ...dying, recovery: { ...dying.recovery, restore: swapOnly } }), /killed/);
        const [, id] = /before-(\w+)/.exec((await recover(recovering(calls))).err)!;

        assert.ok(calls.indexOf("stop cp1") < calls.indexOf("stop e1"), calls.join());
        assert.ok(calls.lastIndexOf("start e1") < calls.lastIndexOf("start cp1"), calls.join());
        assert.deepEqual([key("e1"), key("e3")], ["kept", "kept"]);
        assert.equal(members().list("e1"), "e1 started false\ne3 started false");
        // The old data of e2 could form a second cluster.
        assert.deepEqual(await recovering().recovery.recovery.etcdServers("cp1"), ["e1", "e3"]);
        assert.ok(members().host("e1").exists(`/var/lib/etcd/before-${id}/snap/db`), "the previous data is not kept");
        assert.ok(!members().host("e1").exists(`/var/lib/etcd/.recovery-${id}`), "the work directory is left");
    });

    it("continues unchanged if an interrupted recovery had only stopped members", async () => {
        members().etcdctl("e1", "put", "key", "kept");
        const claim = { id: "0a", snapshot: "quorate recover", holder: "", since: "2026-01-01T00:00:00.000Z" };
        lost.add("e3").add("cp2");
        members().kill("e3");
        for (const host of ["e1", "e2"]) {
            await recovering().recovery.restore.claim(host, claim);
            members().host(host).run("systemctl stop quorate-etcd");
        }
        assert.match((await recover()).err, /the recovery is rolled back/);
        assert.equal(key("e2"), "kept");
    });
});
