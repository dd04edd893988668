import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseJournal, type JournalEntry } from "../../../../../maintenance/engine/journal/journal";
import { openJournalFile } from "../../../../../maintenance/engine/journal/journalFile";
import { journalPath, makeRunFolder, readRun } from "../../../../../maintenance/engine/journal/runFolder";
import { hostsIn, runState } from "../../../../../maintenance/engine/journal/runState";
import { fakeClock } from "../../../../fakes/fakeClock";

const phase = (name: string, state: "started" | "finished" | "undone"): JournalEntry => ({
    kind: "phase",
    time: "",
    host: "w1",
    phase: name,
    state,
});
const host = (state: "away" | "back" | "done" | "put-back", name = "w1"): JournalEntry => ({
    kind: "host",
    time: "",
    host: name,
    state,
});

describe("a journal", () => {
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "journal-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    it("is appended to, and is readable only by its owner", async () => {
        const path = join(directory, "journal.ndjson");
        const first = openJournalFile(path, fakeClock());
        await first.append({ kind: "host", host: "w1", state: "away" });
        first.close();
        const second = openJournalFile(path, fakeClock());
        await second.append({ kind: "host", host: "w1", state: "back" });
        second.close();
        assert.deepEqual(
            parseJournal(readFileSync(path, "utf8")).map((entry) => "state" in entry && entry.state),
            ["away", "back"],
        );
        assert.equal(statSync(path).mode & 0o777, 0o600);
    });

    it("accepts no more entries from a process whose run another has resumed", async () => {
        const path = join(directory, "journal.ndjson");
        const stopped = openJournalFile(path, fakeClock());
        await stopped.append({ kind: "host", host: "wörker", state: "away" });
        const resumed = openJournalFile(path, fakeClock());
        await resumed.append({ kind: "host", host: "wörker", state: "back" });
        await assert.rejects(stopped.append({ kind: "host", host: "wörker", state: "put-back" }), {
            name: "LockLostError",
        });
        await resumed.append({ kind: "host", host: "wörker", state: "done" });
        for (const journal of [stopped, resumed]) journal.close();
        assert.deepEqual(parseJournal(readFileSync(path, "utf8")), resumed.entries);
    });

    it("drops an unfinished last line, and continues cleanly after it", async () => {
        const path = join(directory, "journal.ndjson");
        const first = openJournalFile(path, fakeClock());
        await first.append({ kind: "host", host: "wörker", state: "away" });
        first.close();
        appendFileSync(path, '{"kind":"host","ti');
        const second = openJournalFile(path, fakeClock());
        assert.equal(second.entries.length, 1);
        await second.append({ kind: "end", outcome: "finished" });
        second.close();
        assert.equal(parseJournal(readFileSync(path, "utf8")).length, 2);
    });

    it("opens if an earlier release has appended to an entry that a full disk had cut at any byte", async () => {
        const path = join(directory, "journal.ndjson");
        const line = (state) => Buffer.from(`${JSON.stringify({ time: "", kind: "host", host: "wörker", state })}\n`);
        const cut = line("back");
        for (let length = 1; length < cut.length; length++) {
            const bytes = Buffer.concat([line("away"), cut.subarray(0, length), line("done")]);
            const states = parseJournal(bytes.toString()).map(({ state }) => state);
            assert.deepEqual(states, length === cut.length - 1 ? ["away", "back", "done"] : ["away", "done"]);
        }
        appendFileSync(path, Buffer.concat([line("away"), cut.subarray(0, cut.indexOf("ö") + 1), line("done")]));
        const journal = openJournalFile(path, fakeClock());
        await journal.append({ kind: "end", outcome: "finished" });
        journal.close();
        assert.equal(parseJournal(readFileSync(path, "utf8")).length, 3);
    });

    it("can be read while it is being written, without changing it", async () => {
        const path = journalPath(directory, "run-1");
        const writer = openJournalFile(join(makeRunFolder(directory, "run-1"), "journal.ndjson"), fakeClock());
        await writer.append({ kind: "host", host: "w1", state: "away" });
        appendFileSync(path, '{"kind":"host","ti');
        const before = readFileSync(path, "utf8");
        assert.equal(readRun(directory, "run-1").length, 1);
        assert.equal(readFileSync(path, "utf8"), before);
        assert.deepEqual(readRun(directory, "run-2"), []);
        writer.close();
    });

    it("is refused, with the line number, if it has an invalid entry", () => {
        assert.throws(
            () => parseJournal('{"kind":"host"}\n'),
            /journal line 1 is .*expected an entry of quorate's own/,
        );
    });
});

describe("a host's state from its journal", () => {
    it("lists the phases that were started and not undone", () => {
        const entries = [
            host("away"),
            phase("a", "started"),
            phase("a", "finished"),
            phase("b", "started"),
            phase("b", "undone"),
        ];
        assert.deepEqual(runState(entries).w1?.begun, ["a"]);
        assert.equal(runState(entries).w1?.stage, "away");
    });

    it("keeps a phase finished while a resumed run repeats it, until it is undone", () => {
        const entries = [host("away")];
        const finished = ["started", "finished", "started", "failed", "undone", "started"].map((state) => {
            entries.push(phase("a", state));
            return runState(entries).w1.finished.includes("a");
        });
        assert.deepEqual(finished, [false, true, true, true, false, false]);
    });

    it("forgets the phases and notes of a host that was rolled back", () => {
        const note: JournalEntry = { kind: "note", time: "", host: "w1", key: "boot-id", value: "x" };
        const entries = [host("away"), note, phase("a", "started"), host("put-back")];
        assert.deepEqual(runState(entries).w1, { stage: "put-back", begun: [], finished: [], last: "", notes: {} });
    });

    it("follows a journal that grows", () => {
        const entries = [host("away")];
        assert.deepEqual(hostsIn(entries, ["away"]), ["w1"]);
        entries.push(host("back"), host("away", "w2"));
        assert.deepEqual(hostsIn(entries, ["away"]), ["w2"]);
        assert.deepEqual(hostsIn(entries, ["back", "away"]), ["w1", "w2"]);
    });
});
