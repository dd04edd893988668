import assert from "node:assert/strict";
import fc from "fast-check";
import { TICK } from "../../../../maintenance/probe/stallWatch";
import { INTERVAL, TIMEOUT, type Span, starvedProber } from "./starvedProber";

/** Stalls of up to `longest` milliseconds, at least `apart` milliseconds apart. */
function stallsUpTo(longest: number, apart = 100): fc.Arbitrary<readonly Span[]> {
    const lengths = fc.array(fc.record({ awake: fc.integer({ min: apart, max: 4000 }), still: fc.nat(longest) }));
    return lengths.map((parts) => {
        let at = 0;
        return parts.map(({ awake, still }): Span => {
            const from = at + awake;
            at = from + still;
            return [from, at];
        });
    });
}

const NEVER: Span = [0, 0];
const failures = ({ samples }: ReturnType<typeof starvedProber>) =>
    samples.filter(({ judged, ok }) => judged && !ok).length;

describe("a prober that is starved of CPU", () => {
    it("never blames the cluster for its own stalls, however slow the responses within the limit", async () => {
        await fc.assert(
            fc.property(stallsUpTo(3000), fc.integer({ min: 1, max: TIMEOUT - 200 }), (stalls, latency) => {
                assert.equal(failures(starvedProber({ stalls, latency, outage: NEVER })), 0);
            }),
        );
    });

    it("counts every request that got no response, despite its own stalls", async () => {
        const outages = fc.tuple(fc.nat(15_000), fc.nat(5000)).map(([from, length]): Span => [from, from + length]);
        await fc.assert(
            fc.property(stallsUpTo(TIMEOUT / 10), outages, (stalls, outage) => {
                const found = starvedProber({ stalls, outage, latency: 20 });
                assert.equal(failures(found), found.unanswered);
            }),
        );
    });

    it("always detects an outage longer than its stalls, if no request spans two of them", async () => {
        const apart = stallsUpTo(900, TIMEOUT + 2 * TICK);
        await fc.assert(
            fc.property(apart, fc.nat(12_000), fc.nat(2000), (stalls, from, more) => {
                const longest = Math.max(0, ...stalls.map(([start, end]) => end - start));
                const outage: Span = [from, from + longest + 2 * INTERVAL + more];
                assert.ok(failures(starvedProber({ stalls, outage, latency: 20 })) > 0);
            }),
        );
    });

    it("treats a request as inconclusive if its stalls add up to the timeout", () => {
        const outage: Span = [1750, 2400];
        const failuresSeen = (stalls: readonly Span[]) => failures(starvedProber({ stalls, outage, latency: 20 }));
        assert.ok(failuresSeen([[2640, 3100]]) > 0);
        const both: readonly Span[] = [
            [2640, 3150],
            [3250, 3790],
        ];
        assert.equal(failuresSeen(both), 0);
    });

    it("reports what it could not observe as inconclusive", () => {
        const found = starvedProber({ stalls: [[5000, 7000]], outage: [5100, 6900], latency: 20 });
        assert.equal(failures(found), 0);
        assert.equal(found.missed, 30);
    });
});
