import type { Span } from "./impact";
import type { Measurement } from "./measurement";
import { covers, latestOutages, type ServiceOutage } from "./services/outages";
import type { Target } from "./target";
import { RECOVERY } from "./targetTally";

/** Requests can fail for this many milliseconds before an EndpointSlice shows why. */
const LAG = 2000;

/** By target, when the outages of Services excuse its failures. */
export function excusedSpans(
    { targets, tally }: Pick<Measurement, "targets" | "tally">,
    records: readonly ServiceOutage[] | undefined,
): ReadonlyMap<string, readonly Span[]> {
    const outages = latestOutages(records);
    const spanOf = (name: string, { start, milliseconds, state }: ServiceOutage): Span => {
        if (state !== "over") return { start: start - LAG, end: Infinity };
        const over = start + milliseconds;
        const successes = tally.of(name).samples.filter(({ ok, planned }) => ok && planned >= over);
        const firstSuccess = successes.reduce((first, { planned }) => Math.min(first, planned), Infinity);
        return { start: start - LAG, end: Math.min(firstSuccess + RECOVERY.afterSuccess, over + RECOVERY.atMost) };
    };
    return new Map(
        targets.map((target) => [
            target.name,
            outages.filter((outage) => excuses(outage, target)).map((outage) => spanOf(target.name, outage)),
        ]),
    );
}

/**
 * An outage of the route's own Service or ingress controller excuses it if the plan has announced that, or someone else
 * has removed the pod. That of any other Service does only if it {@link covers} the route's Service.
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
