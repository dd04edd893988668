import assert from "node:assert/strict";
import { REBOOT } from "../../../../maintenance/actions/reboot/reboot";
import { Interrupts } from "../../../../maintenance/cli/interrupts";
import { leftBehind } from "../../../../maintenance/engine/execution";
import type { JournalEntry } from "../../../../maintenance/engine/journal/journal";

describe("signals to a command", () => {
    function setUp() {
        const reported: string[] = [];
        const time = { now: 0 };
        const interrupts = new Interrupts(
            () => reported.push("end"),
            () => time.now,
        );
        const handle = () =>
            interrupts.handle(
                () => reported.push("stop"),
                () => reported.push("warn"),
            );
        const signalAt = (now: number) => {
            time.now = now;
            interrupts.ask();
        };
        return { reported, interrupts, handle, signalAt };
    }

    it("exit immediately while nothing needs a graceful stop", () => {
        const { reported, interrupts, signalAt } = setUp();
        signalAt(0);
        interrupts.hangUp();
        assert.deepEqual(reported, ["end", "end"]);
    });

    it("first stop it gracefully, then report what an exit would leave behind, then exit", () => {
        const { reported, handle, signalAt } = setUp();
        handle();
        for (const now of [0, 5000, 10_000]) signalAt(now);
        assert.deepEqual(reported, ["stop", "warn", "end"]);
    });

    it("exit at the second signal if nothing would be left behind", () => {
        const { reported, interrupts, signalAt } = setUp();
        interrupts.handle(() => reported.push("stop"));
        for (const now of [0, 5000]) signalAt(now);
        assert.deepEqual(reported, ["stop", "end"]);
    });

    it("count once if npx forwards what the terminal sent to both", () => {
        const { reported, handle, signalAt } = setUp();
        handle();
        for (const now of [0, 3, 5000, 5010]) signalAt(now);
        assert.deepEqual(reported, ["stop", "warn"]);
    });

    it("keep their count when a later step of the command takes over", () => {
        const { reported, handle, signalAt } = setUp();
        handle();
        signalAt(0);
        handle();
        signalAt(5000);
        assert.deepEqual(reported, ["stop", "warn"]);
    });

    it("never escalate for a lost terminal, which both the shell and the kernel signal", () => {
        const { reported, interrupts, handle, signalAt } = setUp();
        handle();
        for (let times = 0; times < 5; times++) interrupts.hangUp();
        assert.deepEqual(reported, ["stop"]);
        signalAt(5000);
        interrupts.hangUp();
        assert.deepEqual(reported, ["stop", "warn"]);
    });
});

describe("what a run would leave behind", () => {
    const time = "2026-11-21T12:00:00Z";
    const phase = (host: string, name: string) =>
        ({ kind: "phase", time, host, phase: name, state: "started" }) as const;

    it("names each host in progress with its phase, and the command that resumes", () => {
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

    it("reports when no host is in progress", () => {
        assert.match(
            leftBehind({ action: REBOOT, runId: "run-1", journal: { entries: [] } }),
            /leaves behind no host half done, and the lock of run run-1/,
        );
    });
});
