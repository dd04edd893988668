import { remediesFor } from "../ports/distributions/distribution";
import type { SharedFacts } from "./facts/sharedFacts";
import { blocker, problem, staysUp, warning, type Check, type Finding, type PlannedDisruption } from "../base/check";
import { vipOf } from "../adapters/loadBalancers/design";

/**
 * Exactly one load balancer holds the virtual IP (VIP), and another one could take it over. With two holders, each
 * would receive part of the packets.
 */
export const virtualAddress: Check<SharedFacts> = {
    name: "virtual-address",
    title: "one load balancer has the virtual address, and one stays that could",

    findings: (view) => [...owner(view), ...successor(view), ...obstacles(view)],
};

function owner({ inventory, addressOwners, unreachable }: SharedFacts): Finding[] {
    const vip = vipOf(inventory);
    const hasNoOwner = addressOwners.length === 0;
    // A host that is unreachable may hold the VIP.
    const mayBeElsewhere = hasNoOwner && vip?.candidates.some((host) => host in unreachable);
    if (vip === undefined || addressOwners.length === 1 || mayBeElsewhere) return [];
    const drained = (inventory.drained ?? [])
        .filter(({ duties }) => duties.some((duty) => duty === vip.words.candidate))
        .map(({ host }) => `if the drained ${host} has taken it, run \`quorate drain ${host}\` again; otherwise `);
    return [
        problem({
            subject: `address ${inventory.endpoint.address}`,
            found: hasNoOwner ? `no ${vip.words.candidate} owns it` : `${addressOwners.join(" and ")} own it at once`,
            expected: "one owner",
            next: hasNoOwner ? `${drained.join("")}${vip.words.withoutOwner}` : vip.words.withTwoOwners,
        }),
    ];
}

/** Reasons why the VIP cannot move. They block only the maintenance of its current owner. */
function obstacles({
    inventory,
    addressOwners,
    vipObstacles = [],
    goingDown,
    runId,
}: SharedFacts & PlannedDisruption): Finding[] {
    if (addressOwners.some((host) => goingDown.includes(host)))
        return vipObstacles.map(({ found, next }) => blocker(found, next));
    if (runId !== "" || goingDown.length > 0) return [];
    return vipObstacles.map((each) =>
        warning({ ...each, subject: `address ${inventory.endpoint.address}`, expected: "" }),
    );
}

function successor(view: SharedFacts & PlannedDisruption): Finding[] {
    if (view.allowsDowntime && view.inventory.loadBalancers.length === 1) return [];
    const out = view.inventory.loadBalancers.filter(({ host }) => !staysUp(view, host)).map(({ host }) => host);
    const isServing = view.balancers.some(({ balancer, unreachable }) => staysUp(view, balancer) && !unreachable);
    // A load balancer without backends cannot be queried here. It is checked when the VIP moves.
    const hasOther = view.inventory.loadBalancers.some(
        ({ host, backends }) => backends.length === 0 && staysUp(view, host) && !(host in view.unreachable),
    );
    if (out.length === 0 || isServing || hasOther) return [];
    const next = remediesFor(view.inventory).addBalancer;
    return [blocker(`${out.join(", ")} is the only load balancer that serves`, next)];
}
