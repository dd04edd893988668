import { Duration } from "../../../model/duration";
import { inventoryHosts, inventoryMembers, type ClusterInventory, type InventoryHost } from "../../../model/inventory";
import type { EtcdStatus, Leadership } from "../../ports/etcd";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errors";
import { until } from "../../base/until";
import { hostOfMember } from "./etcdViews";
import type { Etcd } from "./etcdctl";

/** An election takes 1 to 2.5 s, and a leadership transfer far less. */
const LEADER_DEADLINE = Duration.seconds(10);

interface MemberStatus extends EtcdStatus {
    readonly on: InventoryHost;
}

/** The own status of every reachable member. It needs no quorum, so a leader with a slow disk cannot delay it. */
export async function memberStatuses(
    etcd: Pick<Etcd, "status">,
    inventory: ClusterInventory,
): Promise<readonly MemberStatus[]> {
    const results = await Promise.allSettled(
        inventoryMembers(inventory).map(async (host) => ({ ...(await etcd.status(host)), on: host })),
    );
    return results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
}

/** The leader, and the members that could succeed it. */
export function leadershipOf(responses: readonly MemberStatus[]): Leadership {
    return { leader: leaderOf(responses)?.on.name, successors: successorsOf(responses).map(({ on }) => on.name) };
}

function leaderOf(responses: readonly MemberStatus[]): MemberStatus | undefined {
    return responses.find(({ id, leaderId }) => id === leaderId);
}

function successorsOf(responses: readonly MemberStatus[]): readonly MemberStatus[] {
    const leader = leaderOf(responses);
    const others = responses.filter((status) => status !== leader && !status.learner && status.leaderId !== undefined);
    return others.toSorted((a, b) => b.raftIndex - a.raftIndex);
}

/** The dependencies of a leadership transfer or a member's removal. */
export interface EtcdContext {
    readonly etcd: Etcd;
    readonly inventory: ClusterInventory;
    readonly clock: Clock;
}

/** Transfers leadership away from this host's member, if it is the leader. Waits for a running election first. */
export async function transferLeadershipFrom(host: string, context: EtcdContext): Promise<void> {
    const waitForLeader = (what: string, satisfied: (leader?: string) => boolean, why = "") =>
        until({
            what: `an etcd leader${what}`,
            deadline: LEADER_DEADLINE,
            clock: context.clock,
            observe: () => findLeader(context),
            satisfied: ({ leader }) => satisfied(leader),
            describe: ({ leader }) => why || (leader === undefined ? "no leader" : `${leader} is the leader`),
        });
    const { responses, leader } = await waitForLeader("", (now) => now !== undefined);
    if (leader !== host) return;
    const [successor] = successorsOf(responses);
    if (successor === undefined) throw new Error(`no healthy voter can take etcd's leadership from ${host}`);
    const refusal = await requestTransfer(successor, context);
    // A member other than the chosen successor may win the election.
    await waitForLeader(` other than ${host}`, (now) => now !== undefined && now !== host, refusal);
}

/**
 * Makes this host's member the leader, unless it already is.
 * @throws RemoteError if the member is unreachable
 * @throws DeadlineError if it does not become the leader
 */
export async function transferLeadershipTo(host: string, context: EtcdContext): Promise<void> {
    const { etcd, inventory, clock } = context;
    const on = inventoryMembers(inventory).find(({ name }) => name === host);
    if (on === undefined) throw new Error(`${host} has no etcd member in the inventory`);
    const own = await etcd.status(on);
    if (own.leaderId === own.id) return;
    const refusal = await requestTransfer({ ...own, on }, context);
    await until({
        what: `${host} to become the etcd leader`,
        deadline: LEADER_DEADLINE,
        clock,
        observe: () => etcd.status(on).then((now) => now.leaderId === own.id, errorLine),
        satisfied: (result) => result === true,
        describe: (result) => (result === false ? refusal || "another member is the leader" : String(result)),
    });
}

/**
 * The leader's host according to any member, because the leader itself may be unreachable. Undefined if there is none.
 */
async function findLeader({ etcd, inventory }: EtcdContext) {
    const responses = await memberStatuses(etcd, inventory);
    const status = responses.find(({ leaderId }) => leaderId !== undefined);
    const leaderStatus = responses.find(({ id }) => id === status?.leaderId);
    if (status === undefined || leaderStatus !== undefined) return { responses, leader: leaderStatus?.on.name };
    const members = await etcd.members(status.on, { consistent: false });
    const leader = members.find(({ id }) => id === status.leaderId);
    return { responses, leader: leader && hostOfMember(inventory, leader) };
}

/**
 * Asks the leader to transfer leadership to this member. Returns any error instead of throwing it: a leader with a slow
 * disk may complete the transfer and still respond too late.
 */
async function requestTransfer(to: MemberStatus, { etcd, inventory }: EtcdContext): Promise<string> {
    const members = await etcd.members(to.on, { consistent: false });
    const clientUrls = members.find(({ id }) => id === to.leaderId)?.clientUrls ?? [];
    const writers = inventoryHosts(inventory, "control-plane");
    return etcd.moveLeader(to.on, { clientUrls, to: to.id, writers }).then(() => "", errorLine);
}
