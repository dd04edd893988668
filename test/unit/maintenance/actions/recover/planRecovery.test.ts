import assert from "node:assert/strict";
import { planRecovery as planWith, type SurvivingData } from "../../../../../maintenance/actions/recover/planRecovery";

const survivor = (
    host: string,
    last?: readonly [term: number, index: number],
    change: Partial<SurvivingData> = {},
): SurvivingData => ({
    host,
    isGone: false,
    data: { size: 100, free: 1000 },
    last: last && { term: last[0], index: last[1] },
    ...change,
});
const lostHost = (host: string): SurvivingData => ({ host, isGone: true, data: undefined });

const planRecovery = (remnants: readonly SurvivingData[]) => planWith(remnants, "read its log");

describe("the plan of a recovery from quorum loss", () => {
    it("starts from the only survivor", () => {
        const plan = planRecovery([lostHost("cp1"), survivor("cp2"), lostHost("cp3")]);
        assert.deepEqual(plan, { survivor: "cp2", others: [], gone: ["cp1", "cp3"] });
    });

    it("is refused when only a learner is left, which can never be elected", () => {
        const learner = survivor("cp3", undefined, { isLearner: true });
        assert.throws(
            () => planRecovery([lostHost("cp1"), lostHost("cp2"), learner]),
            /cp3 .*learner[^]*restore a snapshot/,
        );
        assert.deepEqual(planRecovery([lostHost("cp1"), survivor("cp2"), learner]).others, ["cp3"]);
    });

    it("does not compare the logs of different clusters, nor count them as one quorum", () => {
        const of = (clusterId) => ({ data: { size: 100, free: 1000, clusterId } });
        const [restored, old] = [survivor("cp1", [2, 5], of("0a")), survivor("cp3", [2, 15], of("0b"))];
        for (const lost of [["cp2"], ["cp2", "cp4", "cp5"]])
            assert.throws(
                () => planRecovery([restored, old, ...lost.map(lostHost)]),
                /different etcd clusters \(cp1; cp3\)[^]*--gone/,
            );
        const plan = planRecovery([restored, lostHost("cp2"), { ...old, data: undefined }]);
        assert.deepEqual(plan, { survivor: "cp1", others: ["cp3"], gone: ["cp2"] });
    });

    it("starts from the newest log, and lets all other survivors join", () => {
        const empty = survivor("cp4", undefined, { data: undefined });
        const plan = planRecovery([
            lostHost("cp1"),
            survivor("cp2", [3, 7]),
            survivor("cp3", [3, 9]),
            empty,
            lostHost("cp5"),
        ]);
        assert.deepEqual(plan, { survivor: "cp3", others: ["cp2", "cp4"], gone: ["cp1", "cp5"], hasAlternative: true });
    });

    it("treats a log with a later term as newer, as etcd does", () => {
        const plan = planRecovery([
            survivor("cp1", [3, 9]),
            survivor("cp2", [4, 8]),
            lostHost("cp3"),
            lostHost("cp4"),
            lostHost("cp5"),
        ]);
        assert.equal(plan.survivor, "cp2");
    });

    it("is refused while enough members could come back, or none is left", () => {
        assert.throws(
            () => planRecovery([lostHost("cp1"), survivor("cp2"), survivor("cp3")]),
            /which is enough for quorum.*to see why etcd is not running, read its log/s,
        );
        assert.throws(() => planRecovery([lostHost("cp1"), lostHost("cp2"), lostHost("cp3")]), /restore a snapshot/);
    });

    it("is refused if the newest log cannot be determined", () => {
        const all = [survivor("cp1", [3, 7]), survivor("cp2"), lostHost("cp3"), lostHost("cp4"), lostHost("cp5")];
        assert.throws(() => planRecovery(all), /it is unknown how new the data of cp2 is/);
    });

    it("is refused without disk space for its temporary data", () => {
        const full = survivor("cp1", undefined, { data: { size: 2 ** 30, free: 2 ** 30 } });
        assert.throws(() => planRecovery([full, lostHost("cp2"), lostHost("cp3")]), /free up 3072 MiB/);
    });
});
