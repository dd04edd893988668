import type { Outage } from "../ports/outages";
import type { DisruptionSettings, HostScope } from "./hostScope";

/** Whether the operator has accepted an outage, with `--accept-downtime` or the key `acceptDowntime`. */
export function acceptsOutage({ acceptDowntime, acceptedOutages = [] }: DisruptionSettings, outage: Outage): boolean {
    return (
        acceptDowntime === true ||
        acceptedOutages.some(({ host, part }) => host === outage.host && part === outage.part)
    );
}

/** Whether the API's endpoint may be down with this host. */
export function acceptsApiDowntime({ settings, outages = [] }: HostScope): boolean {
    return (
        settings.acceptDowntime === true ||
        outages.some((outage) => outage.affects.includes("api") && acceptsOutage(settings, outage))
    );
}
