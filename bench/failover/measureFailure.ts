import type { HostImage } from "../../lab/image/hostImage";
import type { Detail } from "../../lab/progress";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { abortableClock } from "../reboot/abortableClock";
import { withLabCluster } from "../reboot/labCluster";
import { again } from "../reboot/putBack";
import { awaitHealthy } from "../reboot/whole";
import { type Breakage, breakageOf } from "./breakage";
import { FAILURES, type FailureName } from "./failures";
import { type Figures, type Span, figures } from "./figures";
import { hostAt, rolesNow } from "./place";
import { readSeen, startProber } from "./prober";

/** Requests before anything fails: kept connections are spread over the servers by then. */
const LEAD_IN = Duration.seconds(5);
/** Longer than anything that is meant to take over may take. */
const BROKEN = Duration.seconds(20);
/** Measured from the failure on: a client may hold a dead watch for 45 s. */
const MEASURED = Duration.seconds(55);

export interface FailureRun {
    readonly name: FailureName;
    /** What the lab's hosts run on. */
    readonly image: HostImage;
    /** Made for what the prober writes. */
    readonly folder: string;
    /** Ends the measurement; what is broken is put right all the same. */
    readonly stop: AbortSignal;
    readonly detail: Detail;
}

/**
 * Breaks something under load, from a healthy cluster to one that is healthy again, also after an interruption. Connections to
 * the hosts are new each time: one to a host without power would hang.
 */
export function measureFailure({ name, image, folder, stop, detail }: FailureRun): Promise<Figures> {
    const failure = FAILURES[name];
    const clock = abortableClock(stop);
    return withLabCluster(async (cluster) => {
        await awaitHealthy(clock);
        const host = hostAt(failure.place, cluster.inventory, await rolesNow(cluster.ports));
        const prober = await startProber(folder);
        let broken: Span;
        try {
            await clock.pause(LEAD_IN.milliseconds);
            detail(`${host}: ${failure.title}`);
            broken = await whileBroken(breakageOf(failure, host, cluster, image), stop, detail);
            await clock.pause(broken.start + MEASURED.milliseconds - Date.now());
        } finally {
            await prober.stop();
        }
        const { samples, report } = readSeen(folder);
        return figures(samples, report, broken);
    });
}

/** @returns from just before it broke until it was about to be put right */
async function whileBroken(breakage: Breakage, stop: AbortSignal, detail: Detail): Promise<Span> {
    const start = Date.now();
    let end = start;
    try {
        await breakage.begin();
        await abortableClock(stop).pause(BROKEN.milliseconds);
    } finally {
        end = Date.now();
        detail("putting it right");
        await again("what was broken to be put right", systemClock, () => breakage.end());
        await awaitHealthy(systemClock);
    }
    return { start, end };
}
