import type { Span } from "./impact";
import type { Measurement } from "./measurement";
import { covers, latestOutages, type ServiceOutage } from "./services/outages";
import type { Target } from "./target";
import { RECOVERY } from "./targetTally";

/** Requests can fail for this many milliseconds before an EndpointSlice shows why. */
const LAG = 2000;

/** For each target's name, the time spans in which a Service's outage excuses the target's failed requests. */
export function excusedSpans(
    { targets, tally }: Pick<Measurement, "targets" | "tally">,
    records: readonly ServiceOutage[] | undefined,
): ReadonlyMap<string, readonly Span[]> {
    const outages = latestOutages(records);
    // A span ends only once its outage is over: soon after the next success, at the latest `RECOVERY.atMost` later.
    const spanOf = (name: string, { start, milliseconds, state }: ServiceOutage): Span => {
        if (state !== "over") return { start: start - LAG, end: Infinity };
        const over = start + milliseconds;
        const successes = tally.of(name).samples.filter(({ ok, planned }) => ok && planned >= over);
        const firstSuccess = successes.reduce((first, { planned }) => Math.min(first, planned), Infinity);
        return { start: start - LAG, end: Math.min(firstSuccess + RECOVERY.afterSuccess, over + RECOVERY.atMost) };
    };
    const spansOf = (target: Target): Span[] =>
        outages.filter((outage) => excuses(outage, target)).map((outage) => spanOf(target.name, outage));
    return new Map(targets.map((target) => [target.name, spansOf(target)]));
}

/**
 * The route's own Service or ingress controller excuses it if the outage was announced, or someone else removed the pod.
 * Another Service, such as a database, must "cover" it: same namespace, an announced outage, and a pod that is replaced.
 */
function excuses(outage: ServiceOutage, { behind }: Target): boolean {
    if (behind === undefined) return false;
    const isOwn = [behind.service, behind.controller].includes(outage.service);
    return isOwn ? ["announced", "removed"].includes(outage.cause) : covers(outage, behind.service);
}

/** Whether an outage is over, but still excuses failures, so that it is too early to say that all is well. */
export function isRecovering(
    run: Pick<Measurement, "targets" | "tally">,
    records: readonly ServiceOutage[] | undefined,
    now: number,
): boolean {
    return [...excusedSpans(run, records).values()].flat().some(({ end }) => end > now && end < Infinity);
}
