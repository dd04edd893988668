import { drainedText, dutiesOf } from "../../cluster/drains";
import type { SharedFacts } from "../../facts/sharedFacts";
import { blocker, type Check } from "../check";

/** Applies even if enough hosts would remain, because the cluster must also survive a failure meanwhile. */
export const drainedPeers: Check<Pick<SharedFacts, "inventory">> = {
    name: "drained-peers",
    title: "only one control plane, one etcd member and one load balancer are out of service at a time",

    findings: ({ inventory, going }) =>
        (inventory.drained ?? []).flatMap((drained) => {
            const duty = drained.duties.find((each) => going.some((host) => dutiesOf(inventory, host).includes(each)));
            if (duty === undefined) return [];
            return blocker(
                `no second ${duty} can be taken out of service, because ${drained.host} was ${drainedText(drained)}`,
                `run \`quorate undrain ${drained.host}\` first, or select only other kinds of hosts`,
            );
        }),
};
