import assert from "node:assert/strict";
import { planRecovery as planWith, type SurvivingData } from "../../../../../maintenance/actions/recover/planRecovery";

const left = (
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
const gone = (host: string): SurvivingData => ({ host, isGone: true, data: undefined });

const planRecovery = (remnants: readonly SurvivingData[]) => planWith(remnants, "read its log");

describe("the plan of a recovery from quorum loss", () => {
    it("starts from the only survivor", () => {
        const plan = planRecovery([gone("cp1"), left("cp2"), gone("cp3")]);
        assert.deepEqual(plan, { survivor: "cp2", others: [], gone: ["cp1", "cp3"] });
    });

    it("is refused when only a learner is left, which can never be elected", () => {
        const learner = left("cp3", undefined, { isLearner: true });
        assert.throws(() => planRecovery([gone("cp1"), gone("cp2"), learner]), /cp3 .*learner[^]*restore a snapshot/);
        assert.deepEqual(planRecovery([gone("cp1"), left("cp2"), learner]).others, ["cp3"]);
    });

    it("starts from the newest log, and lets all other survivors join", () => {
        const empty = left("cp4", undefined, { data: undefined });
        const plan = planRecovery([gone("cp1"), left("cp2", [3, 7]), left("cp3", [3, 9]), empty, gone("cp5")]);
        assert.deepEqual(plan, { survivor: "cp3", others: ["cp2", "cp4"], gone: ["cp1", "cp5"], hasAlternative: true });
    });

    it("treats a log with a later term as newer, as etcd does", () => {
        const plan = planRecovery([left("cp1", [3, 9]), left("cp2", [4, 8]), gone("cp3"), gone("cp4"), gone("cp5")]);
        assert.equal(plan.survivor, "cp2");
    });

    it("is refused while enough members could come back, or none is left", () => {
        assert.throws(
            () => planRecovery([gone("cp1"), left("cp2"), left("cp3")]),
            /which is enough for quorum.*to see why etcd is not running, read its log/s,
        );
        assert.throws(() => planRecovery([gone("cp1"), gone("cp2"), gone("cp3")]), /restore a snapshot/);
    });

    it("is refused if the newest log cannot be determined", () => {
        const all = [left("cp1", [3, 7]), left("cp2"), gone("cp3"), gone("cp4"), gone("cp5")];
        assert.throws(() => planRecovery(all), /it is unknown how new the data of cp2 is/);
    });

    it("is refused without disk space for its temporary data", () => {
        const full = left("cp1", undefined, { data: { size: 2 ** 30, free: 2 ** 30 } });
        assert.throws(() => planRecovery([full, gone("cp2"), gone("cp3")]), /free up 3072 MiB/);
    });
});
