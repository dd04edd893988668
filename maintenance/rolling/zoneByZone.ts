import { byZone, hostZones, type ZoneFacts } from "../ports/disruptionFacts";
import type { Step } from "../engine/plan";

/** Gives the steps of one role their zones, and orders them so that a zone is finished before the next one starts. Pure. */
export function zoneByZone<S extends Step>(steps: readonly S[], facts: ZoneFacts): S[] {
    const zones = hostZones(facts);
    const zoned = steps.map((step) => {
        const zone = zones.get(step.hosts[0] ?? "");
        return zone === undefined ? step : { ...step, zone };
    });
    return byZone(zoned, ({ zone }) => zone).flat();
}
