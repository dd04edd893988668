import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { EtcdControl } from "../../ports/etcd";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errors";
import { until } from "../../base/until";
import { inventoryHost } from "../ssh/inventoryHost";
import { EtcdViews, hostOfMember } from "./etcdViews";
import type { Etcd } from "./etcdctl";
import { type EtcdContext, transferLeadershipFrom } from "./leadership";

/** The other members commit a removal immediately. */
const REMOVAL_DEADLINE = Duration.seconds(10);
const POLL = Duration.milliseconds(250);

/** Reads and changes the etcd cluster, through any reachable member. */
export function openEtcdControl(etcd: Etcd, inventory: ClusterInventory, clock: Clock): EtcdControl {
    const views = new EtcdViews(etcd, inventory);
    const at = (host: string) => inventoryHost(inventory, host);
    return {
        members: (host) => etcd.members(at(host), { consistent: false }),
        status: (host) => etcd.status(at(host), { withQuota: true }),
        health: (host) => etcd.health(at(host)),
        alarms: (host) => etcd.alarms(at(host)),
        view: () => views.view(),
        moveLeaderAway: (host) => transferLeadershipFrom(host, { etcd, inventory, clock }),
        async removeMember(host) {
            const { on, members } = await views.list(host);
            const removed = members.find((member) => hostOfMember(inventory, member) === host);
            if (removed === undefined) return clearOrphanedAlarms(etcd, views, host);
            if (on.name === host) throw new Error(`no etcd member is reachable except the one on ${host}`);
            await removeById({ etcd, inventory, clock }, removed.id, host);
        },
    };
}

/**
 * Removes a member, and verifies the removal with a linearizable read.
 * @param host the member's host; empty if it is not in the inventory
 */
export async function removeById({ etcd, inventory, clock }: EtcdContext, id: string, host: string): Promise<void> {
    const views = new EtcdViews(etcd, inventory);
    const { on } = await views.list(host);
    await etcd.removeMember(on, id);
    await until({
        what: `etcd to remove the member of ${host || `unknown host (${id})`}`,
        deadline: REMOVAL_DEADLINE,
        interval: POLL,
        clock,
        observe: () => views.list(host).then((now) => now.members.some((member) => member.id === id), errorLine),
        satisfied: (isListed) => isListed === false,
        describe: (isListed) => (isListed === true ? "it is still listed" : String(isListed)),
    });
    await clearOrphanedAlarms(etcd, views, host);
}

/**
 * Alarms outlive their members. They can only be cleared all at once, so they stay while a remaining member may be corrupt. A member that is
 * full raises NOSPACE again at its next write.
 */
async function clearOrphanedAlarms(etcd: Etcd, views: EtcdViews, queryLast: string): Promise<void> {
    const { on, members } = await views.list(queryLast);
    const alarms = await etcd.alarms(on);
    const current = alarms.filter(({ memberId }) => memberId === "0" || members.some(({ id }) => id === memberId));
    if (current.length < alarms.length && current.every(({ alarm }) => alarm === "NOSPACE")) await etcd.disarm(on);
}
