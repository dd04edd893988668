import assert from "node:assert/strict";
import type { MemberHash } from "../../../../maintenance/cluster/etcdMaintenance";
import { compareData } from "../../../../maintenance/facts/compareData";
import { fakeClock } from "../../../fakes/fakeClock";

const THREE = ["cp1", "cp2", "cp3"];
type Answer = MemberHash | undefined | "silent";
const said = (hash: number, compactedTo = 5): Answer => ({ hash, compactedTo, revision: 9 });

/** Compares three members. Each argument lists their responses in one round. */
function compare(...rounds: readonly (readonly Answer[])[]) {
    return compareOn(THREE, rounds);
}

function compareOn(hosts: readonly string[], rounds: readonly (readonly Answer[])[]) {
    let asked = 0;
    const database = () => Promise.resolve({ revision: 9, bytes: 0, bytesInUse: 0, quotaBytes: 0 });
    const hash = (host: string) => {
        const answer = rounds[Math.floor(asked++ / hosts.length)]?.[hosts.indexOf(host)];
        return answer === "silent" ? Promise.reject(new Error("no SSH")) : Promise.resolve(answer);
    };
    const etcdMaintenance = { database, hash } as unknown as Parameters<typeof compareData>[1]["etcdMaintenance"];
    return compareData(hosts, { etcdMaintenance, clock: fakeClock(), report: () => undefined });
}

describe("comparing the database hashes of etcd members", () => {
    it("retries if a compaction intervened, or a member is behind", async () => {
        const found = await compare(
            [said(1), said(2, 7), said(1)],
            [said(2), said(2), undefined],
            [said(3), said(3), said(3)],
        );
        assert.deepEqual(found, { revision: 9, different: [], silent: {} });
    });

    it("blames the host that differs from the majority", async () => {
        assert.deepEqual((await compare([said(1), said(1), said(2)])).different, ["cp3"]);
    });

    it("blames no host without a majority", async () => {
        assert.deepEqual((await compare([said(1), said(2), "silent"])).different, ["cp1", "cp2"]);
        assert.deepEqual((await compare([said(1), said(2), said(3)])).different, THREE);
    });

    it("blames no host if the unreachable members could side with the minority", async () => {
        const five = [...THREE, "cp4", "cp5"];
        const found = await compareOn(five, [[said(1), said(1), said(2), "silent", "silent"]]);
        assert.deepEqual(found.different, THREE);
        assert.deepEqual((await compareOn(five, [[said(1), said(1), "silent", "silent", "silent"]])).different, []);
    });

    it("continues without an unreachable member, and reports it", async () => {
        assert.deepEqual(await compare([said(1), "silent", said(1)]), {
            revision: 9,
            different: [],
            silent: { cp2: "no SSH" },
        });
    });
});
