import assert from "node:assert/strict";
import type { Keeping } from "../../../../../maintenance/actions/upkeep/keeping";
import { repairSpace } from "../../../../../maintenance/actions/upkeep/repair";
import { fakeClock } from "../../../../fakes/fakeClock";

const HOSTS = ["cp1", "cp2", "cp3"];
const QUOTA = 100 * 2 ** 20;

/** Members that call all of their quota used until they are defragmented. @param share of it that their data takes */
function full(share: number) {
    const done: string[] = [];
    const members = HOSTS.map((host) => ({ host, id: host, started: true, learner: false, unhealthy: "" }));
    const nothing = () => Promise.resolve();
    const etcd = {
        view: () => Promise.resolve({ members, leader: "cp3", alarms: [{ host: "cp1", alarm: "NOSPACE" }] }),
        moveLeaderAway: nothing,
    };
    const upkeep = {
        database(host: string) {
            const bytes = done.includes(host) ? QUOTA * share : QUOTA;
            return Promise.resolve({ bytes, bytesInUse: bytes, quotaBytes: QUOTA, revision: 9 });
        },
        defragment: (host: string) => Promise.resolve(done.push(host)),
        disarm: () => Promise.resolve(done.push("disarmed")),
        fill: () => Promise.resolve([]),
        compact: nothing,
        proveWrite: nothing,
    };
    const keeping = { etcd, upkeep, clock: fakeClock(), report: () => undefined } as unknown as Keeping;
    return { done, repaired: repairSpace(keeping, () => undefined) };
}

describe("the repair of full databases", () => {
    it("goes on although etcd still counts what it has forgotten", async () => {
        const { done, repaired } = full(0.1);
        await repaired;
        assert.deepEqual(done, [...HOSTS, "disarmed"]);
    });

    it("ends at the first member that stays full, and leaves the alarm", async () => {
        const { done, repaired } = full(0.99);
        await assert.rejects(repaired, /would be full again at once/);
        assert.deepEqual(done, ["cp1"]);
    });
});
