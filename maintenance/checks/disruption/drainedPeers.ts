import {
    balancerUnits,
    type ClusterInventory,
    type DrainedHost,
    type InventoryLoadBalancer,
} from "../../../model/inventory";
import { drainedText, drainOf, dutiesOf } from "../../ports/drains";
import type { SharedFacts } from "../facts/sharedFacts";
import { blocker, type Check } from "../../base/check";

/**
 * A host may go down only if no drained host has the same role. For control planes and etcd members, this applies even
 * if enough would remain, because the cluster must also survive a failure meanwhile.
 */
export const drainedPeers: Check<Pick<SharedFacts, "inventory">> = {
    name: "drained-peers",
    title: "only one control plane and one etcd member are out of service at a time, and never the last load balancer",

    findings: ({ inventory, goingDown }) =>
        (inventory.drained ?? []).flatMap((drained) => {
            const [found] = drained.duties
                .filter((duty) => goingDown.some((host) => dutiesOf(inventory, host).includes(duty)))
                .flatMap((duty) => shortage(duty, inventory, goingDown));
            if (found === undefined) return [];
            return blocker(
                `${found}, because ${drained.host} was ${drainedText(drained)}`,
                `run \`quorate undrain ${drained.host}\` first${drained.fence ? ", or replace it" : ""}`,
            );
        }),
};

/** Why no other host with a drained host's duty can be taken down; empty if one can. */
function shortage(
    duty: DrainedHost["duties"][number],
    inventory: ClusterInventory,
    goingDown: readonly string[],
): string[] {
    if (duty !== "load balancer") return [`no second ${duty} can be taken out of service`];
    const serving = inventory.loadBalancers.filter(({ host }) => !drainOf(inventory, host));
    return serving
        .filter((own) => goingDown.includes(own.host) && !serving.some((other) => canReplace(other, own)))
        .map(
            ({ host }) => `${host} is the last load balancer in service${serving.length > 1 ? " with its setup" : ""}`,
        );
}

/** A cluster file may have several setups, such as one for the API and one for ingress. */
export function canReplace(other: InventoryLoadBalancer, own: InventoryLoadBalancer): boolean {
    return (
        other !== own &&
        own.backends.every(({ name }) => other.backends.some((backend) => backend.name === name)) &&
        balancerUnits(own).every((unit) => balancerUnits(other).includes(unit))
    );
}
