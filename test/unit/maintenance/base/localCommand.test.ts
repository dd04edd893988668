import assert from "node:assert/strict";
import { InterruptedError } from "../../../../maintenance/base/errors";
import { runLocally } from "../../../../maintenance/base/localCommand";

describe("an operator's hook command", () => {
    const output: string[] = [];
    const runIt = runLocally((line) => output.push(line));

    it("gets its context in the environment", async () => {
        await runIt('test "$HOST" = w1', { HOST: "w1" });
    });

    it("reports how it exited without quoting the command, which may contain a password", async () => {
        await assert.rejects(runIt("token=secret; exit 3", {}), {
            message: "the command exited with exit status 3; expected 0",
        });
        await assert.rejects(runIt("kill -KILL $$", {}), {
            message: "the command exited with SIGKILL; expected 0",
        });
    });

    for (const [signal, status] of [
        ["INT", 130],
        ["HUP", 129],
        ["TERM", 143],
    ] as const) {
        it(`does not count as failed if SIG${signal} stops both it and quorate`, async () => {
            await assert.rejects(runIt(`kill -${signal} $$`, {}), InterruptedError);
            await assert.rejects(runIt(`exit ${status}`, {}), InterruptedError, "as shells say it of their programs");
        });
    }

    it("has its output shown, and is not awaited for a background process that keeps the output open", async () => {
        await runIt("echo one; echo two >&2; sleep 600 & echo $!", {});
        while (output.length < 3) await new Promise(setImmediate);
        process.kill(Number(output.find((line) => /^\d+$/.test(line))));
        assert.deepEqual(output.filter((line) => !/^\d+$/.test(line)).sort(), ["one", "two"]);
    });
});
