import assert from "node:assert/strict";
import { MEMBERSHIP } from "../../../../maintenance/checks/checks";
import { reasons } from "../../../../maintenance/checks/evaluate";
import type { EtcdMemberView, EtcdView } from "../../../../maintenance/ports/etcd";
import { sampleInventory } from "../../../fakes/sampleCluster";

/** The members on cp1, cp2 and so on, with changes for single hosts. */
function etcd(count: number, change: Readonly<Record<string, Partial<EtcdMemberView>>> = {}): EtcdView {
    const members = Array.from({ length: count }, (_, index) => {
        const host = `cp${index + 1}`;
        return { host, id: `id-${host}`, started: true, learner: false, unhealthy: undefined, ...change[host] };
    });
    return { members, leader: "cp1", alarms: [] };
}

/** The findings that block a host's removal from the sample cluster, which declares cp1, cp2 and cp3. */
function against(view: EtcdView | string, host: string): string[] {
    const facts = { inventory: sampleInventory(), etcd: view };
    return reasons(MEMBERSHIP, { ...facts, runId: "r", goingDown: [host], forGood: true });
}

const DEAD = { unhealthy: "no route to host" };

describe("the removal of an etcd member", () => {
    it("is allowed if all others are healthy, whatever the member's own state", () => {
        assert.deepEqual(against(etcd(3), "cp3"), []);
        const unhealthy = { ...etcd(3, { cp3: DEAD }), alarms: [{ host: "cp3", alarm: "CORRUPT" }] };
        assert.deepEqual(against(unhealthy, "cp3"), []);
        assert.deepEqual(against(etcd(3, { cp3: { started: false, learner: true } }), "cp3"), []);
    });

    it("is allowed while there are members that are not in the inventory", () => {
        assert.deepEqual(against(etcd(2), "cp2"), []);
        assert.deepEqual(against(etcd(5, { cp4: { host: "" } }), "cp5"), []);
    });

    it("is allowed while it and another member are dead, if the rest have quorum before and after", () => {
        assert.deepEqual(against(etcd(5, { cp3: DEAD, cp5: DEAD }), "cp3"), []);
        const [first, second, quorum, ...more] = against(etcd(5, { cp2: DEAD, cp3: DEAD, cp5: DEAD }), "cp3");
        assert.deepEqual([first?.slice(0, 4), second?.slice(0, 4), more], ["cp2:", "cp5:", []]);
        assert.match(quorum ?? "", /without cp3, 2 of 5 voters are healthy and quorum needs 3/);
        assert.match(against(etcd(5, { cp5: DEAD }), "cp3").join("; "), /^cp5: .*\(no route to host\): [^;]*$/);
    });

    const refusals: readonly [string, EtcdView | string, RegExp][] = [
        ["another member is unhealthy", etcd(3, { cp2: DEAD }), /^cp2: its etcd member fails .*\(no route to host\)/],
        [
            "a member on no known host is unhealthy",
            etcd(4, { cp4: { ...DEAD, host: "" } }),
            /^unknown host of member id-cp4: its etcd member fails/,
        ],
        ["another member is a learner", etcd(4, { cp4: { learner: true } }), /^cp4: its etcd member is a learner/],
        [
            "a member on no known host never started",
            etcd(4, { cp4: { host: "", started: false } }),
            /member id-cp4: its etcd member was added/,
        ],
        [
            "another member has an alarm",
            { ...etcd(3), alarms: [{ host: "cp2", alarm: "NOSPACE" }] },
            /^cp2: etcd alarm NOSPACE/,
        ],
        ["nobody leads", { ...etcd(3), leader: undefined }, /no leader/],
        ["etcd does not respond", "no quorum", /^etcd: no member returns the member list \(no quorum\)/],
    ];
    for (const [reason, view, expected] of refusals)
        it(`is refused while ${reason}`, () => assert.match(against(view, "cp3").join("; "), expected));

    it("is refused for the last member", () =>
        assert.match(
            against(etcd(1), "cp1").join(),
            /^etcd: without cp1, 0 of 1 voters are healthy and quorum needs 1/,
        ));
});
