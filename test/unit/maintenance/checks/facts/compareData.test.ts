import assert from "node:assert/strict";
import type { MemberHash } from "../../../../../maintenance/ports/etcdMaintenance";
import { compareData } from "../../../../../maintenance/checks/facts/compareData";
import { fakeClock } from "../../../../fakes/fakeClock";

const THREE_MEMBERS = ["cp1", "cp2", "cp3"];
type HashResponse = MemberHash | undefined | "silent";
const hashResult = (hash: number, compactedTo = 5): HashResponse => ({ hash, compactedTo, revision: 9 });

/** Compares three members. Each argument lists their responses in one round. */
function compare(...rounds: readonly (readonly HashResponse[])[]) {
    return compareOn(THREE_MEMBERS, rounds);
}

function compareOn(hosts: readonly string[], rounds: readonly (readonly HashResponse[])[]) {
    let calls = 0;
    const database = () => Promise.resolve({ revision: 9, bytes: 0, bytesInUse: 0, quotaBytes: 0 });
    const hash = (host: string) => {
        const response = rounds[Math.floor(calls++ / hosts.length)]?.[hosts.indexOf(host)];
        return response === "silent" ? Promise.reject(new Error("no SSH")) : Promise.resolve(response);
    };
    const etcdMaintenance = { database, hash } as unknown as Parameters<typeof compareData>[1]["etcdMaintenance"];
    return compareData(hosts, { etcdMaintenance, clock: fakeClock(), report: () => undefined });
}

describe("comparing the database hashes of etcd members", () => {
    it("retries if a compaction intervened, or a member is behind", async () => {
        const result = await compare(
            [hashResult(1), hashResult(2, 7), hashResult(1)],
            [hashResult(2), hashResult(2), undefined],
            [hashResult(3), hashResult(3), hashResult(3)],
        );
        assert.deepEqual(result, { revision: 9, different: [], silent: {} });
    });

    it("blames the host that differs from the majority", async () => {
        assert.deepEqual((await compare([hashResult(1), hashResult(1), hashResult(2)])).different, ["cp3"]);
    });

    it("blames no host without a majority", async () => {
        assert.deepEqual((await compare([hashResult(1), hashResult(2), "silent"])).different, ["cp1", "cp2"]);
        assert.deepEqual((await compare([hashResult(1), hashResult(2), hashResult(3)])).different, THREE_MEMBERS);
    });

    it("blames no host if the unreachable members could side with the minority", async () => {
        const five = [...THREE_MEMBERS, "cp4", "cp5"];
        const result = await compareOn(five, [[hashResult(1), hashResult(1), hashResult(2), "silent", "silent"]]);
        assert.deepEqual(result.different, THREE_MEMBERS);
        assert.deepEqual(
            (await compareOn(five, [[hashResult(1), hashResult(1), "silent", "silent", "silent"]])).different,
            [],
        );
    });

    it("continues without an unreachable member, and reports it", async () => {
        assert.deepEqual(await compare([hashResult(1), "silent", hashResult(1)]), {
            revision: 9,
            different: [],
            silent: { cp2: "no SSH" },
        });
    });
});
