import type { ClusterInventory } from "../../model/inventory";
import { RefusedError } from "../base/refusedError";
import type { Outage } from "../cluster/outages";
import { hostLocks, lockableHosts, servingHosts } from "../cluster/recoveryPorts";
import type { Action, Downtime } from "../engine/action";
import { plannedOutages } from "../engine/downtime";
import { type Plan, plannedHosts } from "../engine/plan";
import type { DisruptionFacts } from "../facts/disruption/disruptionFacts";
import type { RollingContext } from "../phases/hostScope";

/** Completes the {@link Downtime} of a rolling action. */
export function rollingDowntime(outages: Downtime["outages"]): Downtime {
    return {
        outages,
        isAccepted: ({ settings }) => settings.acceptDowntime === true,
        async isApiDown({ inventory, ports: { hosts } }) {
            const [serving, locks, isConnected] = await Promise.all([
                servingHosts(inventory, hosts),
                hostLocks(lockableHosts(inventory), (name) => hosts.hostLock(name)),
                reachesCluster(inventory, hosts),
            ]);
            // With a host lock, the outage is that of a restore or a recovery.
            return isConnected && serving.length === 0 && locks.length === 0;
        },
    };
}

/** Enough that some are up. */
const WITNESSES = 5;

/** Tells a host that is down from an operator who is cut off. With a single host, nothing can. */
async function reachesCluster(
    { hosts }: ClusterInventory,
    control: RollingContext["ports"]["hosts"],
): Promise<boolean> {
    if (hosts.length === 1) return true;
    return Promise.any(hosts.slice(0, WITNESSES).map(async ({ name }) => control.bootId(name))).then(
        () => true,
        () => false,
    );
}

/**
 * The outages that a new plan announces. An ingress server that is known to be down is left out. One whose state no load balancer
 * reports, as without an admin socket, needs no consent.
 * @throws RefusedError unless the operator has accepted them
 */
export function acceptedOutages(
    run: RollingContext & { readonly action: Action; readonly plan: Plan },
    facts: DisruptionFacts | undefined,
): Outage[] {
    const { action, settings } = run;
    const servers = facts?.balancers.flatMap((view) => view.servers.filter(({ purpose }) => purpose === "ingress"));
    const isCertain = ({ part, host }: Outage) =>
        part !== "ingress" || servers?.some((each) => each.host === host && each.up);
    const outages = plannedOutages(run).filter(
        (outage) => isCertain(outage) || servers?.every(({ host }) => host !== outage.host),
    );
    const unaccepted = outages
        .filter(isCertain)
        .filter(({ part }) => !settings.acceptDowntime && part !== action.downtime?.implied);
    if (unaccepted.length === 0) return outages;
    const otherwise = plannedHosts(run.plan).length > 1 ? ", or select other hosts with --host" : "";
    throw new RefusedError(
        action.noun,
        unaccepted.map(({ detail }) => detail),
        `nothing was changed; pass --accept-downtime to accept this${otherwise}`,
    );
}
