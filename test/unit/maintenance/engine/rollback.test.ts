import assert from "node:assert/strict";
import { LockLostError, RefusedError, RollbackError } from "../../../../maintenance/base/errors";
import { combineReporters } from "../../../../maintenance/base/runReporter";
import { StopRequest } from "../../../../maintenance/base/stopRequest";
import { memoryJournal } from "../../../../maintenance/engine/journal/journalFile";
import { runState } from "../../../../maintenance/engine/journal/runState";
import { abortRun, runPlan } from "../../../../maintenance/engine/runPlan";
import { fakeClock } from "../../../fakes/fakeClock";

/** Runs a sequence of the phases a, b, change and verify on a lockstep step. Returns what was done. */
async function runWith(
    changes: Record<string, object>,
    more: object = {},
    entries: object[] = [],
    work: typeof runPlan | typeof abortRun = runPlan,
) {
    const log: string[] = [];
    const phase = (name: string) => ({
        ...{ name, purpose: "change", title: () => name },
        run: async () => void log.push(name),
        undo: async () => void log.push(`undo ${name}`),
        ...changes[name],
    });
    const sequence = {
        lockstep: true,
        away: [[phase("a")], [phase("b")]],
        change: phase("change"),
        back: [[{ ...phase("verify"), undo: undefined }]],
        ...more,
    };
    const journal = memoryJournal();
    (journal.entries as object[]).push(...entries);
    const run = {
        inventory: { hosts: [] },
        ports: { clock: fakeClock() },
        action: {},
        sequences: { test: sequence },
        journal,
    };
    const plan = { steps: [{ sequence: "test", hosts: [] }] };
    const end = await work({ ...run, plan, reporter: combineReporters([]), stop: new StopRequest() } as never).then(
        (outcome) => ("kind" in outcome ? outcome.kind : outcome),
        String,
    );
    return { log, end, entries: [...journal.entries] };
}

const fails = (error = new Error("broken")) => ({ run: () => Promise.reject(error) });

describe("a sequence", () => {
    it("runs its phases in order, without those that are not needed", async () => {
        const { log, end } = await runWith({ b: { shouldRun: () => false } });
        assert.deepEqual([log, end], [["a", "change", "verify"], "finished"]);
    });

    it("is undone, the last phase first, when a phase before the change refuses", async () => {
        const { log, end } = await runWith({ b: fails(new RefusedError("test", ["a reason"], "do this")) });
        assert.deepEqual([log, end], [["a", "undo b", "undo a"], "refused"]);
    });

    it("is not rolled back after a failure, unless it is configured to be", async () => {
        assert.deepEqual((await runWith({ b: fails() })).log, ["a"]);
        assert.deepEqual((await runWith({ b: fails() }, { rollback: "before-change" })).log, ["a", "undo b", "undo a"]);
        const late = await runWith({ verify: fails() }, { rollback: "before-change" });
        assert.deepEqual(
            [late.log, late.end],
            [["a", "b", "change"], "HostRunFailed: cluster failed in phase verify: broken"],
        );
    });

    it("rolls back a change whose verification fails", async () => {
        const { log, end } = await runWith({ verify: fails() }, { rollback: "always" });
        assert.deepEqual([log, end], [["a", "b", "change", "undo change", "undo b", "undo a"], "failed"]);
    });

    it("finishes that rollback and starts over when it is resumed in the middle of it", async () => {
        const stuck = await runWith({ verify: fails(), b: { undo: fails().run } }, { rollback: "always" });
        assert.match(stuck.end, /failed in phase undo-b/);
        assert.deepEqual((await runWith({}, { rollback: "always" }, stuck.entries)).log, [
            "undo b",
            "undo a",
            "a",
            "b",
            "change",
            "verify",
        ]);
    });

    for (const [phase, expected] of [
        ["b", ["a", "undo b", "undo a"]],
        ["change", ["a", "b", "undo change", "undo b", "undo a"]],
        ["verify", ["a", "b", "change", "undo change", "undo b", "undo a"]],
    ] as const)
        it(`is rolled back when ${phase} throws RollbackError`, async () => {
            const { log, end } = await runWith({ [phase]: fails(new RollbackError("broken")) });
            assert.deepEqual([log, end], [expected, "failed"]);
        });

    it("records an unfinished rollback, which abort finishes without repeating the change", async () => {
        const stuck = await runWith({ verify: fails(new RollbackError("crashed")), b: { undo: fails().run } });
        assert.match(stuck.end, /undo-b: broken; it was being rolled back, because crashed/);
        assert.equal(runState(stuck.entries)["@test"].isRollingBack, true);
        const { log, end, entries } = await runWith({}, {}, stuck.entries, abortRun);
        assert.deepEqual([log, end], [["undo b", "undo a"], { finished: [], putBack: ["@test"] }]);
        assert.equal(runState(entries)["@test"].isRollingBack, undefined);
    });

    it("is reported as rolled back when abort has to finish it and its verification fails", async () => {
        const stuck = await runWith({ verify: fails() });
        const { log, end } = await runWith({ verify: fails(new RollbackError("broken")) }, {}, stuck.entries, abortRun);
        assert.deepEqual(
            [log.slice(-3), end],
            [["undo change", "undo b", "undo a"], { finished: [], putBack: ["@test"] }],
        );
    });

    it("rolls nothing back without its lock", async () => {
        const { log } = await runWith({ verify: fails(new LockLostError("it was deleted")) }, { rollback: "always" });
        assert.deepEqual(log, ["a", "b", "change"]);
    });
});
