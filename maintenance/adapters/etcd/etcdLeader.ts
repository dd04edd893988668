import { inventoryMembers, type ClusterInventory } from "../../../model/inventory";
import { errorLine } from "../../base/errors";
import { hostOfMember } from "./etcdViews";
import type { Etcd } from "./etcdctl";

/**
 * Returns a function that finds the leader's host, or undefined if there is no leader. A call normally costs one
 * command, on the host that responded last. The member list is read only when an unknown member leads.
 * @throws from that function, if no member is reachable
 */
export function openEtcdLeader(etcd: Etcd, inventory: ClusterInventory): () => Promise<string | undefined> {
    const names = new Map<string, string>();
    let order = inventoryMembers(inventory);
    return async () => {
        const failures: string[] = [];
        for (const on of order) {
            try {
                const { leaderId } = await etcd.status(on);
                if (leaderId !== undefined && !names.has(leaderId)) {
                    const members = await etcd.members(on, { consistent: false });
                    members.forEach((member) => names.set(member.id, hostOfMember(inventory, member)));
                }
                order = [on, ...order.filter((other) => other !== on)];
                return leaderId === undefined ? undefined : names.get(leaderId) || `member ${leaderId}`;
            } catch (error) {
                failures.push(errorLine(error));
            }
        }
        throw new Error(`no etcd member is reachable: ${failures.join("; ")}`);
    };
}
