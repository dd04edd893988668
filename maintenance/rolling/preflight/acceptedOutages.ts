import { blocker } from "../../base/check";
import { remediesFor } from "../../ports/distributions/distribution";
import { ingressBackendsOf, type Outage } from "../../ports/outages";
import { acceptsOutage } from "../../phases/acceptedDowntime";
import { plannedHosts } from "../../engine/plan";
import { plannedOutages } from "../../engine/plannedOutages";
import type { PlannedRun, PreflightCheck } from "./check";

/** The operator has accepted every outage that the plan is certain to cause. */
export const downtime: PreflightCheck = {
    name: "the plan's downtime",
    evaluate(run) {
        const otherwise = plannedHosts(run.plan).length > 1 ? ", or select other hosts with --host" : "";
        return unacceptedOutages(run).map((outage) =>
            blocker(
                outage.detail,
                `${peerAdvice(run, outage)}pass --accept-downtime to accept this${keyAdvice(run, outage)}${otherwise}`,
            ),
        );
    },
};

/** The outages for which a plan is refused. */
export function unacceptedOutages(run: PlannedRun): Outage[] {
    return plannedOutages(run).filter(
        (outage) => !acceptsOutage(run.settings, outage) && isServing(run, outage) === true,
    );
}

/** The outages that a plan announces: all but those of ingress servers that are known to be down already. */
export function announcedOutages(run: PlannedRun): Outage[] {
    return plannedOutages(run).filter((outage) => isServing(run, outage) !== false);
}

/** Empty for an outage that may be due to a host that is down, which the key does not cover. */
function keyAdvice({ inventory }: PlannedRun, { part }: Outage): string {
    if (part === "ingress" || inventory.outOfService?.length) return "";
    return ` (for every run, ${remediesFor(inventory).editKey("set `acceptDowntime: true`")})`;
}

/** Names a worker that would serve the ingress if it were not down; empty if there is none. Fencing it would not help. */
function peerAdvice({ inventory, declared }: PlannedRun, { part, host }: Outage): string {
    if (part !== "ingress") return "";
    const backendsOf = (name: string) => ingressBackendsOf(declared.inventory, name).map((backend) => backend.name);
    const own = backendsOf(host);
    const peer = declared.inventory.hosts.find(
        ({ name }) => inventory.outOfService?.includes(name) && backendsOf(name).some((each) => own.includes(each)),
    );
    if (peer === undefined) return "";
    const repair = peer.power === undefined ? "" : ` (if it is dead, run \`quorate repair ${peer.name}\`)`;
    return `bring ${peer.name} back first${repair}, or `;
}

/** Undefined for an ingress server whose state no load balancer reports, as without an admin socket. */
function isServing({ facts }: PlannedRun, { part, host }: Outage): boolean | undefined {
    if (part !== "ingress") return true;
    const servers = facts.balancers
        .flatMap((view) => view.servers)
        .filter((server) => server.purpose === "ingress" && server.host === host);
    return servers.length === 0 ? undefined : servers.some(({ up }) => up);
}
