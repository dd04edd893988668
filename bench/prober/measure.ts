import { devNull } from "node:os";
import { exceededSoFar } from "../../maintenance/probe/interimBudget";
import { keptWrites } from "../../maintenance/probe/keptWrites";
import { probeReport } from "../../maintenance/probe/probeReport";
import { openSampleLog } from "../../maintenance/probe/sampleLog";
import { Tally } from "../../maintenance/probe/tally";
import type { Target } from "../../maintenance/probe/target";
import { Duration } from "../../model/duration";
import { INGRESS, measurement, sample } from "../../test/unit/maintenance/probe/probeSamples";

/** What the prober's bookkeeping costs after a number of requests. */
export interface ProberFigures {
    readonly heldMiB: number;
    readonly peakMiB: number;
    readonly checkMs: number;
    readonly reportMs: number;
}

const START = Date.parse("2027-01-01T00:00:00Z");
const BUDGET = { failed: 0, outage: Duration.seconds(1), minRate: 0.98, maxStall: Duration.seconds(1) };
const WRITES: Target = { ...INGRESS, name: "api-write/new", kind: "api-write" };
const REUSED: Target = { ...INGRESS, name: "ingress/reused", connection: "reused" };
const targets = [INGRESS, REUSED, WRITES];

/** Records 100 requests for each simulated second, as the prober does. One in 25 is a write, and two fail. */
async function main(requests: number): Promise<void> {
    const before = heldMiB();
    const [tally, kept] = [new Tally(targets, START, 5000), keptWrites()];
    let log = openSampleLog(devNull);
    for (let index = 1; index <= requests; index++) {
        const { name: target, kind } = index % 25 === 0 ? WRITES : index % 2 === 0 ? INGRESS : REUSED;
        const planned = START + index * 10;
        const end = planned + 2 + 1000 / (1 + ((index * 7919) % 997));
        const one = sample({ target, kind, planned, end, ok: index !== 20_001 && index !== 60_002 });
        tally.add(one);
        log.add(one);
        if (kind === "api-write") kept.acknowledge({ sequence: index / 25, sent: planned, acknowledged: end });
        // Simulated time passes faster than the log's timer.
        if (index % 1000 === 0) log = await log.close().then(() => openSampleLog(devNull));
    }
    await log.close();
    const run = measurement([], { targets, tally, start: START, end: START + requests * 10 });
    const figures: ProberFigures = {
        heldMiB: heldMiB() - before,
        checkMs: cpuMs(() => exceededSoFar({ ...run, phases: [] }, BUDGET)),
        reportMs: cpuMs(() => probeReport(run, BUDGET)),
        peakMiB: process.resourceUsage().maxRSS / 1024,
    };
    if (kept.missing({}, Infinity) === undefined || probeReport(run, BUDGET).failures.length !== 2)
        throw new Error("the measurement has lost its writes or its failures");
    process.stdout.write(JSON.stringify(figures));
}

function heldMiB(): number {
    // The first collection frees buffers only in the background.
    gc?.();
    gc?.();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return (heapUsed + arrayBuffers) / 2 ** 20;
}

/** The fastest of 20 rounds, each the mean of 10 calls. */
function cpuMs(work: () => unknown): number {
    const rounds = Array.from({ length: 20 }, () => {
        const before = process.cpuUsage();
        for (let call = 0; call < 10; call++) work();
        const { user, system } = process.cpuUsage(before);
        return (user + system) / 1000 / 10;
    });
    return Math.min(...rounds);
}

void main(Number(process.argv[2]));
