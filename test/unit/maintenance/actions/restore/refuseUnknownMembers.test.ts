import assert from "node:assert/strict";
import { refuseUnknownMembers } from "../../../../../maintenance/actions/restore/restore";
import { QUORATE_REMEDIES } from "../../../../../model/remedies";

const member = (host: string, id: string) => ({ host, id, started: true, learner: false, unhealthy: undefined });
const refuse = (...members: readonly ReturnType<typeof member>[]) =>
    refuseUnknownMembers(
        "restore of x",
        { view: () => Promise.resolve({ members, leader: "cp1", alarms: [] }) },
        QUORATE_REMEDIES,
    );

describe("a restore of a cluster whose etcd has additional members", () => {
    it("is refused while a member is on no host of the inventory, because it would keep the old data", async () => {
        await refuse(member("cp1", "a1"));
        await assert.rejects(refuse(member("cp1", "a1"), member("", "b2")), /member b2 .*quorate etcd remove b2/s);
    });

    it("starts if etcd is unreachable", () =>
        refuseUnknownMembers("restore of x", { view: () => Promise.reject(new Error("no quorum")) }, QUORATE_REMEDIES));
});
