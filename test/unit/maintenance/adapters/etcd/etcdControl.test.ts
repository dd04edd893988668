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

/** Three members. A query to a host that is down throws. */
class FakeEtcd implements Etcd {
    leader = "id-cp1";
    readonly requests: string[] = [];
    slowMember = "";
    down: readonly string[] = [];

    members(on: RemoteHost) {
        this.requests.push(on.name);
        if (this.down.includes(on.name)) return Promise.reject(new UnreachableError(on.name, "no SSH"));
        return Promise.resolve(members);
    }
    status(on: RemoteHost) {
        if (on.name === this.slowMember) return Promise.reject(new Error("too slow"));
        return Promise.resolve(sampleStatus(on.name, { id: `id-${on.name}`, leaderId: this.leader }));
    }
    health() {
        return Promise.reject(new Error("all members are asked by one command"));
    }
    healthAt(_on: RemoteHost, clientUrls: readonly string[]) {
        const unhealthy = members.find(({ name }) => name === this.slowMember)?.clientUrls[0];
        const healthOf = (url: string) => ({ healthy: url !== unhealthy, reason: url === unhealthy ? "too slow" : "" });
        return Promise.resolve(new Map(clientUrls.map((url) => [url, healthOf(url)])));
    }
    alarms() {
        return Promise.resolve([{ memberId: "id-cp3", alarm: "NOSPACE" }]);
    }
    moveLeader(_on: RemoteHost, { clientUrls, to }: MoveLeaderOptions) {
        const isSick = members.some(
            ({ name, clientUrls: [url = ""] }) => name === this.slowMember && clientUrls.includes(url),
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

describe("controlling etcd", () => {
    const open = (etcd: FakeEtcd) => openEtcdControl(etcd, inventory, fakeClock());

    it("names members, leader and alarms by their hosts", async () => {
        const etcd = new FakeEtcd();
        etcd.slowMember = "cp2";
        const { members: seen, leader, alarms } = await open(etcd).view();
        assert.deepEqual(
            seen.map(({ host, unhealthy }) => [host, unhealthy]),
            [
                ["cp1", undefined],
                ["cp2", "too slow"],
                ["cp3", undefined],
            ],
        );
        assert.deepEqual([leader, alarms], ["cp1", [{ host: "cp3", alarm: "NOSPACE" }]]);
    });

    it("queries the next member if one is unreachable", async () => {
        const etcd = new FakeEtcd();
        etcd.down = ["cp1"];
        assert.equal((await open(etcd).view()).leader, "cp1");
        etcd.down = ["cp1", "cp2", "cp3"];
        await assert.rejects(open(etcd).view(), /no etcd member answers through consensus: cp1: no SSH; cp2: no SSH/);
    });

    it("transfers leadership to a reachable voter", async () => {
        const etcd = new FakeEtcd();
        etcd.slowMember = "cp2";
        await open(etcd).moveLeaderAway("cp1");
        assert.equal(etcd.leader, "id-cp3");
    });

    it("leaves leadership alone if the host is not the leader", async () => {
        const etcd = new FakeEtcd();
        await open(etcd).moveLeaderAway("cp2");
        assert.equal(etcd.leader, "id-cp1");
    });

    it("learns the leader from other members, and reports why a transfer fails", async () => {
        const etcd = new FakeEtcd();
        etcd.slowMember = "cp1";
        await open(etcd).moveLeaderAway("cp2");
        await assert.rejects(
            open(etcd).moveLeaderAway("cp1"),
            /timed out after 10s waiting for an etcd leader other than cp1; last seen: etcdctl gives up/,
        );
    });
});
