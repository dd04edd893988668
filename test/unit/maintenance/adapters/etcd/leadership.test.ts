import assert from "node:assert/strict";
import { leadershipOf, memberStatuses } from "../../../../../maintenance/adapters/etcd/leadership";
import type { EtcdStatus } from "../../../../../maintenance/ports/etcd";
import { sampleInventory } from "../../../../fakes/sampleCluster";

const memberStatus = (id: string, leaderId: string | undefined, raftIndex: number, learner = false): EtcdStatus => ({
    ...{ id, leaderId, raftIndex, learner, revision: 1, version: "3.6.10", errors: [] },
    ...{ databaseBytes: 0, databaseBytesInUse: 0, databaseQuotaBytes: 0 },
});

/** The leadership according to each host's status. A host without one is unreachable. */
async function leadership(answers: Readonly<Record<string, EtcdStatus>>) {
    const status = ({ name }: { name: string }) => {
        const answer = answers[name];
        return answer === undefined ? Promise.reject(new Error("context deadline exceeded")) : Promise.resolve(answer);
    };
    return leadershipOf(await memberStatuses({ status }, sampleInventory()));
}

describe("etcd's leadership, from each member's own status", () => {
    it("lists the candidates, the one with the newest data first", async () => {
        assert.deepEqual(
            await leadership({
                cp1: memberStatus("a", "a", 9),
                cp2: memberStatus("b", "a", 7),
                cp3: memberStatus("c", "a", 8),
            }),
            {
                leader: "cp1",
                successors: ["cp3", "cp2"],
            },
        );
    });

    it("excludes members that are unreachable, are learners or have no leader", async () => {
        const two = { cp1: memberStatus("a", "a", 9), cp2: memberStatus("b", "a", 9, true) };
        assert.deepEqual(await leadership(two), { leader: "cp1", successors: [] });
        const cutOff = { cp1: memberStatus("a", "a", 9), cp2: memberStatus("b", undefined, 9) };
        assert.deepEqual(await leadership(cutOff), { leader: "cp1", successors: [] });
    });

    it("has no leader while no member reports itself as the leader", async () => {
        assert.equal((await leadership({ cp2: memberStatus("b", "a", 9) })).leader, undefined);
    });
});
