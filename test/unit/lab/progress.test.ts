import assert from "node:assert/strict";
import { Progress, formatSeconds, runningLine } from "../../../lab/progress";

describe("lab progress", () => {
    let lines: string[];
    let clock: number;
    let progress: Progress;
    beforeEach(() => {
        lines = [];
        clock = 0;
        progress = new Progress({ write: (line) => lines.push(line), now: () => clock });
    });

    it("prints a step's duration and returns its result", async () => {
        const result = await progress.during("etcd 3.6.16, built", async () => {
            clock = 75_400;
            return 42;
        });
        assert.equal(result, 42);
        assert.deepEqual(lines, ["etcd 3.6.16, built: 1 min 15 s"]);
    });

    it("reports a failed step and rethrows its error", async () => {
        const failing = progress.during("hosts", async () => {
            clock = 1_200;
            throw new Error("no bridge");
        });
        await assert.rejects(failing, /no bridge/);
        assert.deepEqual(lines, ["hosts: failed after 1.2 s"]);
    });

    it("shows the detail and elapsed time of a long step", () => {
        assert.equal(runningLine("kubernetes", "45.0 s", "k8s.io/api"), "kubernetes, 45.0 s so far: k8s.io/api");
        assert.equal(runningLine("kubernetes", "45.0 s", ""), "kubernetes, 45.0 s so far");
    });

    const durations: [number, string][] = [
        [0, "0.0 s"],
        [1_234, "1.2 s"],
        [59_900, "59.9 s"],
        [60_000, "1 min 00 s"],
        [523_400, "8 min 43 s"],
    ];
    for (const [milliseconds, text] of durations) {
        it(`writes ${milliseconds} ms as ${text}`, () => assert.equal(formatSeconds(milliseconds), text));
    }
});
