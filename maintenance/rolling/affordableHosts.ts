import type { ClusterInventory } from "../../model/inventory";
import { joinWithAnd } from "../base/check";
import { drainedPeers } from "../checks/disruption/drainedPeers";
import { plannedHosts } from "../engine/plan";
import type { PlannedRun } from "./preflight/check";
import { unacceptedOutages } from "./preflight/acceptedOutages";

/**
 * The selected hosts that can be maintained while others are out of service.
 * @param inventory without the hosts that are out of service
 * @returns undefined if that is all of them, or none
 */
export function affordableHosts(
    inventory: ClusterInventory,
    selected: readonly string[],
    causesOutage: (host: string) => boolean,
): string[] | undefined {
    if (!inventory.outOfService?.length) return undefined;
    const hosts = selected.filter(
        (host) =>
            !causesOutage(host) && drainedPeers.findings({ inventory, goingDown: [host], runId: "" }).length === 0,
    );
    return hosts.length > 0 && hosts.length < selected.length ? hosts : undefined;
}

/**
 * Advice to append to a refusal: the option that selects the hosts that can be maintained; empty if there are none.
 * @param byRole whether `--role` can replace the operator's selection
 */
export function selectionAdvice(run: PlannedRun, byRole: boolean): string {
    const { inventory, plan } = run;
    // A step without hosts belongs to a cluster-wide change, from which no control plane may be left out.
    if (plan.steps.some(({ hosts }) => hosts.length === 0)) return "";
    const [planned, outages] = [plannedHosts(plan), unacceptedOutages(run)];
    const hosts = affordableHosts(inventory, planned, (name) => outages.some(({ host }) => host === name));
    if (hosts === undefined) return "";
    const rolesOf = (isAffordable: boolean) =>
        inventory.hosts
            .filter(({ name }) => planned.includes(name) && hosts.includes(name) === isAffordable)
            .map(({ role }) => role);
    const roles = new Set(rolesOf(true));
    const option =
        byRole && !rolesOf(false).some((role) => roles.has(role))
            ? `--role ${[...roles].join()}`
            : `--host ${hosts.join()}`;
    const absent = joinWithAnd(inventory.outOfService ?? []);
    return `; to maintain the hosts that are safe without ${absent}, select only them: ${option}`;
}
