import type { ClusterInventory, DrainedHost } from "../../../model/inventory";
import { drainedText, drainOf, dutiesOf } from "../../cluster/drains";
import type { SharedFacts } from "../../facts/sharedFacts";
import { blocker, type Check } from "../check";

/** For control planes and etcd members, it applies even if enough would remain: the cluster must also survive a failure meanwhile. */
export const drainedPeers: Check<Pick<SharedFacts, "inventory">> = {
    name: "drained-peers",
    title: "only one control plane and one etcd member are out of service at a time, and never the last load balancer",

    findings: ({ inventory, going }) =>
        (inventory.drained ?? []).flatMap((drained) => {
            const [found] = drained.duties
                .filter((duty) => going.some((host) => dutiesOf(inventory, host).includes(duty)))
                .flatMap((duty) => shortage(duty, inventory));
            if (found === undefined) return [];
            return blocker(
                `${found}, because ${drained.host} was ${drainedText(drained)}`,
                `run \`quorate undrain ${drained.host}\` first${drained.fence ? ", or replace it" : ""}`,
            );
        }),
};

/** Why no other host with a drained host's duty can be taken down; empty if one can. */
function shortage(duty: DrainedHost["duties"][number], inventory: ClusterInventory): string[] {
    if (duty !== "load balancer") return [`no second ${duty} can be taken out of service`];
    const [last, ...others] = inventory.loadBalancers.filter(({ host }) => !drainOf(inventory, host));
    return last === undefined || others.length > 0 ? [] : [`${last.host} is the last load balancer in service`];
}
