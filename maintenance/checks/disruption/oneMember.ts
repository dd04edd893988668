import { hasMember } from "../../../model/inventory";
import type { MemberFacts } from "../facts/sharedFacts";
import { blocker, type Check } from "../../base/check";

/**
 * At most one etcd member goes down at a time. This applies even if a quorum would remain, because etcd must also
 * survive a failure meanwhile.
 */
export const oneMember: Check<Pick<MemberFacts, "inventory">> = {
    name: "one-member",
    title: "hosts with an etcd member go one at a time",

    findings({ inventory, goingDown }) {
        const names = goingDown.filter((host) => hasMember(inventory, host));
        if (names.length < 2) return [];
        return [
            blocker(`${names.join(" and ")} would be down at the same time`, "take etcd members down one at a time"),
        ];
    },
};
