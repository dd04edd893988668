import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { replaceJob } from "../../maintenance/actions/etcd/members";
import { type Remote, UnreachableError } from "../../maintenance/adapters/ssh/remote";
import { bootstrappedMembers } from "../contract/steps/externalMembers";
import { runJob, sshCluster } from "../contract/steps/runOnHosts";
import { DetachedHost } from "../fakes/detachedHost";
import { KillableRemote } from "../fakes/killableRemote";

const voters = ["e1 started false", "e2 started false", "e3 started false"].join("\n");

describe("a member of external etcd", function () {
    this.timeout(20 * 60_000);
    const members = bootstrappedMembers();

    /** @param dies the number of the call before which the process is killed */
    function replace(dies = Infinity) {
        const { remote, inventory } = members();
        const killable = new DetachedHost(new KillableRemote(withoutControlPlanes(remote), dies));
        return runJob(replaceJob(sshCluster(killable, inventory), "e2", { evenHealthy: false }));
    }

    it("gets all data back after losing it, wherever the replacement was killed", async () => {
        members().etcdctl("e1", "put", "key", "value");
        members().kill("e2");
        rmSync(members().host("e2").at("/var/lib/etcd/member"), { recursive: true });
        // Each attempt is killed later, and starts from the state that the previous one left.
        for (const dies of [22, 26, 30, 34]) {
            await replace(dies).catch(() => undefined);
            // Starts the member, as a boot would.
            members().host("e2").run("systemctl start --no-block quorate-etcd");
        }
        await replace();
        assert.equal(members().list("e2"), voters);
        assert.equal(members().etcdctl("e2", "get", "key", "--print-value-only"), "value");
        assert.match(members().host("e2").run("ls /var/lib/etcd/").stdout, /^member\nreplaced-\w+\n$/);
        for (const name of ["etcd-held", "etcd-beginning"])
            assert.ok(!members().host("e2").exists(`/etc/kubernetes/quorate/${name}`), name);
    });
});

function withoutControlPlanes(remote: Remote): Remote {
    const exec: Remote["exec"] = (host, ...rest) =>
        host.name.startsWith("e")
            ? remote.exec(host, ...rest)
            : Promise.reject(new UnreachableError(host.name, "no SSH"));
    return { ...remote, exec };
}
