import assert from "node:assert/strict";
import { DeadlineError, until, untilOrLast } from "../../../../maintenance/base/until";
import { Duration } from "../../../../model/duration";
import { fakeClock } from "../../../fakes/fakeClock";

describe("waiting", () => {
    const wait = (values: readonly number[], lines: string[] = [], waitWith = until) => {
        let index = 0;
        return waitWith({
            what: "three",
            deadline: Duration.seconds(5),
            clock: fakeClock(),
            observe: () => Promise.resolve(values[Math.min(index++, values.length - 1)] ?? 0),
            satisfied: (value) => value === 3,
            describe: (value) => `seen ${value}`,
            report: (line) => lines.push(line),
        });
    };

    it("returns the satisfying observation, and reports each new one once", async () => {
        const lines: string[] = [];
        assert.equal(await wait([1, 1, 2, 3], lines), 3);
        assert.deepEqual(lines, ["seen 1", "seen 2"]);
    });

    it("reports an observation again while it lasts", async () => {
        const lines: string[] = [];
        const endless = { observe: async () => "same", satisfied: () => false, describe: String, clock: fakeClock() };
        await assert.rejects(
            until({ ...endless, what: "", deadline: Duration.seconds(50), report: lines.push.bind(lines) }),
        );
        assert.deepEqual(lines, ["same", "same", "same"]);
    });

    it("fails at the deadline with the last observation", async () => {
        await assert.rejects(wait([1, 2]), (error: Error) => {
            assert.ok(error instanceof DeadlineError);
            assert.equal(error.message, "timed out after 5s waiting for three; last seen: seen 2");
            return true;
        });
    });

    it("can return the last observation at the deadline instead", async () => {
        assert.equal(await wait([1, 2], [], untilOrLast), 2);
        assert.equal(await wait([1, 3, 2], [], untilOrLast), 3);
    });

    it("polls again if its process was stopped past the deadline, and fails soon if that does not help", async () => {
        const waitWithStall = (pollsUntilDone: number) => {
            const clock = fakeClock();
            let [polls, after] = [0, 0];
            const observe = async () => {
                if (++polls === 2) await clock.pause(120_000);
                if (polls > 2) after++;
                return after;
            };
            const deadline = Duration.seconds(5);
            const satisfied = (seen: number) => seen === pollsUntilDone;
            const waiting = until({ what: "it", deadline, clock, observe, satisfied, describe: String });
            return { waiting, waited: () => clock.monotonic() };
        };
        assert.equal(await waitWithStall(3).waiting, 3);
        const { waiting, waited } = waitWithStall(Infinity);
        await assert.rejects(waiting, DeadlineError);
        assert.equal(waited(), 1000 + 120_000 + 10_000);
    });

    it("keeps its timeout if the wall clock is corrected, or the machine is suspended", async () => {
        for (const hours of [8, -8]) {
            const clock = fakeClock();
            const startedAt = clock.monotonic();
            const observe = () => {
                if (clock.monotonic() - startedAt === 2000) clock.correct(hours * 3_600_000);
                return Promise.resolve("nothing");
            };
            const deadline = Duration.seconds(5);
            const wait = {
                what: "it",
                deadline,
                clock,
                observe,
                satisfied: () => false,
                describe: (seen: string) => seen,
            };
            await assert.rejects(until(wait), DeadlineError);
            assert.equal(clock.monotonic() - startedAt, 5000);
        }
    });
});
