import assert from "node:assert/strict";
import { REBOOT } from "../../../../maintenance/actions/reboot/reboot";
import { Interrupts } from "../../../../maintenance/cli/interrupts";
import { leftBehind } from "../../../../maintenance/engine/execution";
import type { JournalEntry } from "../../../../maintenance/engine/journal/journal";

describe("signals to a command", () => {
    function setUp() {
        const told: string[] = [];
        const time = { now: 0 };
        const interrupts = new Interrupts(
            () => told.push("end"),
            () => time.now,
        );
        const handle = () =>
            interrupts.handle(
                () => told.push("stop"),
                () => told.push("warn"),
            );
        const ask = (now: number) => {
            time.now = now;
            interrupts.ask();
        };
        return { told, interrupts, handle, ask };
    }

    it("end it at once while it does nothing that has to be stopped in order", () => {
        const { told, interrupts, ask } = setUp();
        ask(0);
        interrupts.hangUp();
        assert.deepEqual(told, ["end", "end"]);
    });

    it("stop it, then say what ending now would leave behind, then end it", () => {
        const { told, handle, ask } = setUp();
        handle();
        for (const now of [0, 5000, 10_000]) ask(now);
        assert.deepEqual(told, ["stop", "warn", "end"]);
    });

    it("end it the second time when it would leave nothing behind", () => {
        const { told, interrupts, ask } = setUp();
        interrupts.handle(() => told.push("stop"));
        for (const now of [0, 5000]) ask(now);
        assert.deepEqual(told, ["stop", "end"]);
    });

    it("count once when npx passes on what the terminal has sent to both", () => {
        const { told, handle, ask } = setUp();
        handle();
        for (const now of [0, 3, 5000, 5010]) ask(now);
        assert.deepEqual(told, ["stop", "warn"]);
    });

    it("are counted on when a later step of the command takes over", () => {
        const { told, handle, ask } = setUp();
        handle();
        ask(0);
        handle();
        ask(5000);
        assert.deepEqual(told, ["stop", "warn"]);
    });

    it("never insist when the terminal is gone, which shell and kernel both tell", () => {
        const { told, interrupts, handle, ask } = setUp();
        handle();
        for (let times = 0; times < 5; times++) interrupts.hangUp();
        assert.deepEqual(told, ["stop"]);
        ask(5000);
        interrupts.hangUp();
        assert.deepEqual(told, ["stop", "warn"]);
    });
});

describe("what a run would leave behind", () => {
    const time = "2026-11-21T12:00:00Z";
    const phase = (host: string, name: string) =>
        ({ kind: "phase", time, host, phase: name, state: "started" }) as const;

    it("names each host that is under way with its phase, and who goes on", () => {
        const entries: JournalEntry[] = [
            { kind: "host", time, host: "w1", state: "done" },
            { kind: "host", time, host: "w2", state: "away" },
            phase("w2", "evict-rest"),
            { kind: "host", time, host: "w3", state: "back" },
            phase("w3", "node-ready"),
        ];
        assert.match(
            leftBehind({ action: REBOOT, runId: "run-1", journal: { entries: entries } }),
            /leaves behind w2 \(can be rolled back; evict-rest started\), w3 \(past the point of no return; node-ready started\), and the lock of run run-1: `quorate resume` then finishes it/,
        );
    });

    it("says when there is none", () => {
        assert.match(
            leftBehind({ action: REBOOT, runId: "run-1", journal: { entries: [] } }),
            /leaves behind no host half done, and the lock of run run-1/,
        );
    });
});
