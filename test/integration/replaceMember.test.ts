import assert from "node:assert/strict";
import { rmSync, readdirSync, truncateSync } from "node:fs";
import path from "node:path";
import { replaceMember } from "../../maintenance/actions/members/replaceMember";
import { openEtcdControl } from "../../maintenance/adapters/etcd/etcdControl";
import { openEtcd } from "../../maintenance/adapters/etcd/etcdctl";
import { openMembership } from "../../maintenance/adapters/etcd/membershipControl";
import { openReplacement } from "../../maintenance/adapters/host/replacementControl";
import { systemClock } from "../../maintenance/base/clock";
import { MortalRemote } from "../fakes/mortalRemote";
import { etcdCluster } from "../contract/steps/etcdCluster";

describe("a member on a host that lives", function () {
    this.timeout(20 * 60_000);
    const cluster = etcdCluster();

    /** @param dies before the call of that number */
    function replace(dies = Infinity) {
        const { remote, inventory } = cluster();
        const mortal = new MortalRemote(remote, dies);
        const etcd = openEtcd(mortal);
        const servers = {
            stop: (host: string) => Promise.resolve(cluster().kill(host)),
            start: (host: string) => Promise.resolve(cluster().startKubelet(host)),
        };
        return replaceMember({
            host: "cp2",
            id: "0a",
            etcd: openEtcdControl(etcd, inventory, systemClock),
            membership: openMembership(etcd, inventory, systemClock),
            replacement: openReplacement(mortal, inventory),
            servers,
            report: () => undefined,
        }).then(() => mortal.sent);
    }
    /** As one that does not lead: members elect slowly here. */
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
        const health = Object.fromEntries(members.map(({ host, unhealthy }) => [host, unhealthy === ""]));
        assert.deepEqual(health, { cp1: true, cp2: false, cp3: true });
    });

    it("has everything again after it had lost its data (F12)", async () => {
        cluster().etcdctl("cp1", "put", "key", "value");
        await endMember();
        rmSync(cluster().host("cp2").at("/var/lib/etcd/member"), { recursive: true });
        await replace();
        await isWhole();
    });

    it("has everything again after its log was cut short (F13), wherever the replacement was killed", async () => {
        cluster().etcdctl("cp1", "put", "key", "value");
        await endMember();
        const folder = cluster().host("cp2").at("/var/lib/etcd/member/wal");
        const [log = ""] = readdirSync(folder).filter((name) => name.endsWith(".wal"));
        truncateSync(path.join(folder, log), 100);
        // Later in each attempt: each begins with what the one before has left.
        for (const dies of [3, 9, 14, 18, 22, 26]) await replace(dies).catch(() => undefined);
        await replace();
        await isWhole();
        assert.ok(cluster().host("cp2").exists("/var/lib/etcd/replaced-0a/wal"));
    });
});
