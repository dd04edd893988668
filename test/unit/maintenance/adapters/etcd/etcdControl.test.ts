import assert from "node:assert/strict";
import { openEtcdControl } from "../../../../../maintenance/adapters/etcd/etcdControl";
import type { Etcd, MoveLeaderOptions } from "../../../../../maintenance/adapters/etcd/etcdctl";
import { UnreachableError, type RemoteHost } from "../../../../../maintenance/adapters/ssh/remote";
import { fakeClock } from "../../../../fakes/fakeClock";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { sampleStatus } from "../../../../fakes/sampleFacts";

const inventory = sampleInventory();
const members = inventory.etcd.members.map(({ name, peerUrl, clientUrl }) => ({
    id: `id-${name}`,
    name,
    peerUrls: [peerUrl],
    clientUrls: [clientUrl],
    learner: false,
    started: true,
}));

/** Three members; asked of hosts that are down it throws. */
class FakeEtcd implements Etcd {
    leader = "id-cp1";
    readonly asked: string[] = [];
    sick = "";
    down: readonly string[] = [];

    members(on: RemoteHost) {
        this.asked.push(on.name);
        if (this.down.includes(on.name)) return Promise.reject(new UnreachableError(on.name, "no SSH"));
        return Promise.resolve(members);
    }
    status(on: RemoteHost) {
        if (on.name === this.sick) return Promise.reject(new Error("too slow"));
        return Promise.resolve(sampleStatus(on.name, { id: `id-${on.name}`, leaderId: this.leader }));
    }
    health() {
        return Promise.reject(new Error("all members are asked by one command"));
    }
    healthAt(_on: RemoteHost, clientUrls: readonly string[]) {
        const sick = members.find(({ name }) => name === this.sick)?.clientUrls[0];
        const answer = (url: string) => ({ healthy: url !== sick, reason: url === sick ? "too slow" : "" });
        return Promise.resolve(new Map(clientUrls.map((url) => [url, answer(url)])));
    }
    alarms() {
        return Promise.resolve([{ memberId: "id-cp3", alarm: "NOSPACE" }]);
    }
    moveLeader(_on: RemoteHost, { clientUrls, to }: MoveLeaderOptions) {
        const isSick = members.some(
            ({ name, clientUrls: [url = ""] }) => name === this.sick && clientUrls.includes(url),
        );
        if (isSick) return Promise.reject(new Error("etcdctl gives up at a member that is silent"));
        this.leader = to;
        return Promise.resolve();
    }
    removeMember() {
        return Promise.reject(new Error("a reboot removes no member"));
    }
    addLearner = this.removeMember;
    promote = this.removeMember;
    disarm = this.removeMember;
}

describe("etcd as a whole", () => {
    const open = (etcd: FakeEtcd) => openEtcdControl(etcd, inventory, fakeClock());

    it("names members, leader and alarms by their hosts", async () => {
        const etcd = new FakeEtcd();
        etcd.sick = "cp2";
        const { members: seen, leader, alarms } = await open(etcd).view();
        assert.deepEqual(
            seen.map(({ host, unhealthy }) => [host, unhealthy]),
            [
                ["cp1", ""],
                ["cp2", "too slow"],
                ["cp3", ""],
            ],
        );
        assert.deepEqual([leader, alarms], ["cp1", [{ host: "cp3", alarm: "NOSPACE" }]]);
    });

    it("is asked at the next member when one does not answer", async () => {
        const etcd = new FakeEtcd();
        etcd.down = ["cp1"];
        assert.equal((await open(etcd).view()).leader, "cp1");
        etcd.down = ["cp1", "cp2", "cp3"];
        await assert.rejects(open(etcd).view(), /no etcd member answers through consensus: cp1: no SSH; cp2: no SSH/);
    });

    it("gives leadership to a voter that answers", async () => {
        const etcd = new FakeEtcd();
        etcd.sick = "cp2";
        await open(etcd).moveLeaderAway("cp1");
        assert.equal(etcd.leader, "id-cp3");
    });

    it("leaves leadership where it is when the host does not lead", async () => {
        const etcd = new FakeEtcd();
        await open(etcd).moveLeaderAway("cp2");
        assert.equal(etcd.leader, "id-cp1");
    });

    it("knows the leader by what others say of it, and says why it does not hand over", async () => {
        const etcd = new FakeEtcd();
        etcd.sick = "cp1";
        await open(etcd).moveLeaderAway("cp2");
        await assert.rejects(
            open(etcd).moveLeaderAway("cp1"),
            /timed out after 10s waiting for an etcd leader other than cp1; last seen: etcdctl gives up/,
        );
    });
});
