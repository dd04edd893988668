import assert from "node:assert/strict";
import { LockLostError } from "../../../../maintenance/base/lockErrors";
import { RefusedError } from "../../../../maintenance/base/refusedError";
import { tellAll } from "../../../../maintenance/base/runReporter";
import { StopRequest } from "../../../../maintenance/base/stopRequest";
import { memoryJournal } from "../../../../maintenance/engine/journal/journalFile";
import { runPlan } from "../../../../maintenance/engine/runPlan";
import { fakeClock } from "../../../fakes/fakeClock";

/** Runs a sequence of the phases a, b, change and verify on a lockstep step. Returns what was done. */
async function runWith(changes: Record<string, object>, more: object = {}, entries: object[] = []) {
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
    const end = await runPlan({ ...run, plan, reporter: tellAll([]), stop: new StopRequest() } as never).then(
        ({ kind }) => kind,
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

    it("stays as it is after a failure, unless it rolls failures back", async () => {
        assert.deepEqual((await runWith({ b: fails() })).log, ["a"]);
        assert.deepEqual((await runWith({ b: fails() }, { rollback: "before-change" })).log, ["a", "undo b", "undo a"]);
        const late = await runWith({ verify: fails() }, { rollback: "before-change" });
        assert.deepEqual(
            [late.log, late.end],
            [["a", "b", "change"], "TurnFailed: cluster failed in phase verify: broken"],
        );
    });

    it("rolls back a change whose verification fails", async () => {
        const { log, end } = await runWith({ verify: fails() }, { rollback: "always" });
        assert.deepEqual([log, end], [["a", "b", "change", "undo change", "undo b", "undo a"], "failed"]);
    });

    it("starts over when it is resumed in the middle of that rollback", async () => {
        const stuck = await runWith({ verify: fails(), b: { undo: fails().run } }, { rollback: "always" });
        assert.match(stuck.end, /failed in phase undo-b/);
        assert.deepEqual((await runWith({}, { rollback: "always" }, stuck.entries)).log, [
            "a",
            "b",
            "change",
            "verify",
        ]);
    });

    it("rolls nothing back without its lock", async () => {
        const { log } = await runWith({ verify: fails(new LockLostError("it was deleted")) }, { rollback: "always" });
        assert.deepEqual(log, ["a", "b", "change"]);
    });
});
