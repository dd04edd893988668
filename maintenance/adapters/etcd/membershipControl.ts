import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { SYNC_DEADLINE } from "../../../steps/members/memberScripts";
import type { MembershipChanges, MembershipReadings } from "../../ports/etcd";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errors";
import { until } from "../../base/until";
import { removeById } from "./etcdControl";
import { EtcdViews, hostOfMember } from "./etcdViews";
import type { Etcd } from "./etcdctl";
import { transferLeadershipTo, leadershipOf, memberStatuses } from "./leadership";

/** etcd accepts a membership change only if all voting members have been connected for 5 s (its HealthInterval). */
const ADD_DEADLINE = Duration.seconds(30);

/** Changes etcd's membership, through any reachable member. */
export function openMembership(
    etcd: Etcd,
    inventory: ClusterInventory,
    clock: Clock,
): MembershipReadings & MembershipChanges {
    const views = new EtcdViews(etcd, inventory);
    const ownOf = async (host: string) => {
        const { on, members } = await views.list(host);
        return { on, members, own: members.find((member) => hostOfMember(inventory, member) === host) };
    };
    return {
        leadership: async () => leadershipOf(await memberStatuses(etcd, inventory)),
        moveLeaderTo: (host) => transferLeadershipTo(host, { etcd, inventory, clock }),
        remove: ({ id, host }) => removeById({ etcd, inventory, clock }, id, host),
        async expect(host) {
            const declared = inventory.etcd.members.find((member) => member.host === host);
            if (declared === undefined) throw new Error(`${host} has no etcd member in the inventory`);
            const { members } = await until({
                what: `etcd to add a learner on ${host}`,
                deadline: ADD_DEADLINE,
                clock,
                async observe() {
                    const { on, members, own } = await ownOf(host);
                    if (own !== undefined) return { members, why: "" };
                    const why = await etcd.addLearner(on, declared).then(() => "it was added", errorLine);
                    return { members, why };
                },
                satisfied: ({ why }) => why === "",
                describe: ({ why }) => why,
            });
            // A member that has not started yet has no name.
            return members.map(({ name, peerUrls: [url] }) => `${name || declared.name}=${url}`).join(",");
        },
        async promote(host, report) {
            await until({
                what: `the new etcd member on ${host} to catch up`,
                deadline: SYNC_DEADLINE,
                clock,
                async observe() {
                    const { on, own } = await ownOf(host);
                    if (own === undefined) throw new Error(`etcd no longer has a member on ${host}; rerun the command`);
                    if (!own.learner && own.started) return "";
                    if (!own.started) return "it has not started yet";
                    return etcd.promote(on, own.id).then(() => "it is being promoted to voting member", errorLine);
                },
                satisfied: (why) => why === "",
                describe: (why) => why,
                report,
            });
        },
    };
}
