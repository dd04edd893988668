import assert from "node:assert/strict";
import { planRemoval, replaceJob } from "../../../../../maintenance/actions/etcd/members";
import type { EtcdMemberView, EtcdView } from "../../../../../maintenance/ports/etcd";
import { alarmAdvice } from "../../../../../maintenance/phases/etcd/preflight";
import { checkReplacement, type ReplacementOptions } from "../../../../../maintenance/phases/etcd/replaceMember";
import { inventoryWithExternalEtcd } from "../../../../fakes/sampleCluster";
import { EtcdWorld, killAt } from "../../engine/simulation/etcdWorld";

const member = (host: string, change: Partial<EtcdMemberView> = {}): EtcdMemberView => ({
    host,
    id: `id-${host}`,
    started: true,
    learner: false,
    unhealthy: undefined,
    ...change,
});
const dead = { unhealthy: "no answer" };
const view = (...members: readonly EtcdMemberView[]): EtcdView => ({ members, leader: "cp1", alarms: [] });

describe("the removal of an etcd member", () => {
    it("removes a dead member while the others have quorum", () => {
        const three = view(member("cp1"), member("cp2"), member("cp3", dead));
        assert.equal(planRemoval(three, "cp3").id, "id-cp3");
        assert.equal(planRemoval(three, "ID-CP3").host, "cp3");
    });

    it("removes a member that is on no configured host", () => {
        const four = view(member("cp1"), member("cp2"), member("cp3"), member("", { id: "f00d" }));
        assert.equal(planRemoval(four, "f00d").id, "f00d");
    });

    it("matches no member for an empty argument", () => {
        const four = view(member("cp1"), member("cp2"), member("cp3"), member("", { id: "f00d" }));
        assert.throws(() => planRemoval(four, ""), /no member with that host or ID/);
    });

    it("leaves a reachable member to pulumi up", () => {
        const three = view(member("cp1"), member("cp2"), member("cp3"));
        assert.throws(() => planRemoval(three, "cp3"), /remove the host from `hosts` and run `pulumi up`/);
    });

    it("is refused if the others would have no quorum", () => {
        const five = view(member("cp1"), member("cp2"), member("cp3", dead), member("cp4", dead), member("cp5", dead));
        assert.throws(() => planRemoval(five, "cp5"), /without it 2 of 5 voters are healthy, and quorum needs 3/);
    });

    it("names all members when there is none of that name", () => {
        assert.throws(() => planRemoval(view(member("cp1")), "cp9"), /it has cp1 \(id-cp1\)/);
    });
});

describe("the replacement of an etcd member", () => {
    const plan =
        (all: EtcdView, change: Partial<ReplacementOptions> = {}) =>
        () => {
            checkReplacement(all, {
                host: "cp3",
                hasNewMember: false,
                evenHealthy: false,
                ...change,
            });
        };

    it("is allowed for a member that is unreachable or already removed", () => {
        plan(view(member("cp1"), member("cp2"), member("cp3", dead)))();
        plan(view(member("cp1"), member("cp2")))();
    });

    it("of a reachable member must be requested explicitly", () => {
        const healthy = view(member("cp1"), member("cp2"), member("cp3"));
        assert.throws(plan(healthy), /its member is healthy; nothing was changed/);
        plan(healthy, { evenHealthy: true })();
    });

    it("never stops one of two members, because the other could not remove it alone", () => {
        const two = view(member("cp1"), member("cp3"));
        assert.throws(plan(two, { evenHealthy: true }), /without it 1 of 2 voters are healthy, and quorum needs 2/);
        plan(two, { evenHealthy: true, hasNewMember: true })();
        plan(view(member("cp1"), member("cp3", { learner: true, unhealthy: "no reads" })), { evenHealthy: true })();
    });

    it("waits for all others to be healthy", () => {
        const two = view(member("cp1"), member("cp2", dead), member("cp3", dead));
        assert.throws(plan(two), /member cp2 is not a healthy voter; without it 1 of 3 voters are healthy/);
        const joining = view(member("cp1"), member("cp2"), member("cp3", dead), member("cp4", { learner: true }));
        assert.throws(plan(joining), /member cp4 is not a healthy voter/);
    });
});

describe("quorate etcd replace", () => {
    const replace = (host: string) => (cluster) => replaceJob(cluster, host, { evenHealthy: true });

    for (const corrupt of [
        ["cp1", "cp2"],
        ["cp1", "cp2", "cp3"],
    ])
        it(`is refused before any change when no other member is intact: ${corrupt.length} are corrupt`, async () => {
            const world = new EtcdWorld();
            world.host("cp3").etcdRuns = corrupt.includes("cp3");
            world.serving!.alarms = corrupt.map((host) => ({ host, alarm: "CORRUPT" }));
            const { code, error } = await world.run(replace("cp3"));
            assert.deepEqual([code, world.changes, world.locks], [4, [], []]);
            assert.match(error, /restore a snapshot with `quorate restore`/);
        });

    it("starts the last API server of external etcd, which it had stopped when it was killed", async () => {
        const world = new EtcdWorld(inventoryWithExternalEtcd());
        const servers = [...world.hosts.values()].filter(({ hasApi }) => hasApi);
        for (const server of servers) server.endpoints = ["e1", "e3"];
        await killAt(world, replace("e2"), new RegExp(`^start ${servers.at(-1)!.name}`));
        assert.equal((await world.continue("resume")).error, "");
        world.assertHealthy("own");
    });
});

describe("the advice for the alarm CORRUPT", () => {
    const advice = (corrupt: string[], ...members: EtcdMemberView[]) =>
        alarmAdvice({ ...view(...members), alarms: corrupt.map((host) => ({ host, alarm: "CORRUPT" })) });
    const three = ["cp1", "cp2", "cp3"].map((host) => member(host));

    it("is a restore where no member can be replaced", () => {
        assert.match(advice(["cp1"], member("cp1"))!, /quorate restore/);
        assert.match(advice(["cp1", "cp2", "cp3"], ...three)!, /quorate restore/);
    });

    it("is the removal of a member that is on no configured host", () => {
        assert.equal(advice(["member f00d"], ...three, member("", { id: "f00d" })), "run `quorate etcd remove f00d`");
    });
});
