import type { Duration } from "../../model/duration";
import type { Context } from "../phases/hostScope";
import { subjectOf } from "./plan";
import type { PlanRun, Stopped } from "./runPlan";

const SECONDS_BETWEEN_OBJECTIONS = 60;

/**
 * Waits after a host, so that a slow fault shows before the gates of the next one.
 * @param reasonToStop is cheap, and is called every second
 */
export async function delayNextHost<C extends Context>(
    { journal, ports: { clock }, reporter, objection }: PlanRun<C>,
    delay: Duration | undefined,
    reasonToStop: () => Stopped | undefined,
): Promise<Stopped | undefined> {
    const last = journal.entries
        .filter((entry) => entry.kind === "host")
        .findLast(({ host }) => subjectOf(host) === host);
    if (delay === undefined || last?.state !== "done") return undefined;
    reporter.line(`waiting ${delay} before the next host`);
    const end = clock.monotonic() + delay.milliseconds;
    for (let second = 0; clock.monotonic() < end; second++) {
        const stopped = reasonToStop() ?? (second % SECONDS_BETWEEN_OBJECTIONS === 0 ? await objection?.() : undefined);
        if (stopped !== undefined) return stopped;
        await clock.pause(1000);
    }
    return reasonToStop();
}
