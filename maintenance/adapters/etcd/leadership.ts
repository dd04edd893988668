import { Duration } from "../../../model/duration";
import { inventoryHosts, inventoryMembers, type ClusterInventory, type InventoryHost } from "../../../model/inventory";
import type { EtcdStatus } from "../../cluster/etcd";
import type { Leadership } from "../../cluster/membership";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { until } from "../../base/until";
import { hostOfMember } from "./etcdViews";
import type { Etcd } from "./etcdctl";

/** An election takes one to two and a half seconds; a hand-over far less. */
const LEADER_DEADLINE = Duration.seconds(10);

interface Voice extends EtcdStatus {
    readonly on: InventoryHost;
}

/** What every member that answers says of itself, without consensus: a leader with a slow disk holds all of that up (FAILURES F18). */
export async function voices(etcd: Pick<Etcd, "status">, inventory: ClusterInventory): Promise<readonly Voice[]> {
    const answers = await Promise.allSettled(
        inventoryMembers(inventory).map(async (host) => ({ ...(await etcd.status(host)), on: host })),
    );
    return answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
}

/** Who leads, and who could. */
export function leadershipOf(heard: readonly Voice[]): Leadership {
    return { leader: leaderOf(heard)?.on.name, successors: successorsOf(heard).map(({ on }) => on.name) };
}

function leaderOf(heard: readonly Voice[]): Voice | undefined {
    return heard.find(({ id, leaderId }) => id === leaderId);
}

function successorsOf(heard: readonly Voice[]): readonly Voice[] {
    const leader = leaderOf(heard);
    const others = heard.filter((voice) => voice !== leader && !voice.learner && voice.leaderId !== undefined);
    return others.toSorted((a, b) => b.raftIndex - a.raftIndex);
}

/** Whom a change of leader asks. */
export interface Leading {
    readonly etcd: Etcd;
    readonly inventory: ClusterInventory;
    readonly clock: Clock;
}

/** Has another voter lead when this host's member does. Waits for the end of an election first. */
export async function leadElsewhere(host: string, leading: Leading): Promise<void> {
    const led = (what: string, satisfied: (leader?: string) => boolean, why = "") =>
        until({
            what: `an etcd leader${what}`,
            deadline: LEADER_DEADLINE,
            clock: leading.clock,
            observe: () => whoLeads(leading),
            satisfied: ({ leader }) => satisfied(leader),
            describe: ({ leader }) => why || (leader === undefined ? "no leader" : `${leader} is the leader`),
        });
    const { heard, leader } = await led("", (now) => now !== undefined);
    if (leader !== host) return;
    const [successor] = successorsOf(heard);
    if (successor === undefined) throw new Error(`no healthy voter can take etcd's leadership from ${host}`);
    const refusal = await order(successor, leading);
    // Another one than the successor may have been faster.
    await led(` other than ${host}`, (now) => now !== undefined && now !== host, refusal);
}

/** Has this host's member lead; nothing when it does. @throws RemoteError when it does not answer, DeadlineError when it does not lead then */
export async function leadAt(host: string, leading: Leading): Promise<void> {
    const { etcd, inventory, clock } = leading;
    const on = inventoryMembers(inventory).find(({ name }) => name === host);
    if (on === undefined) throw new Error(`${host} has no etcd member in the inventory`);
    const own = await etcd.status(on);
    if (own.leaderId === own.id) return;
    const refusal = await order({ ...own, on }, leading);
    await until({
        what: `${host} to become the etcd leader`,
        deadline: LEADER_DEADLINE,
        clock,
        observe: () => etcd.status(on).then((now) => now.leaderId === own.id, errorLine),
        satisfied: (answer) => answer === true,
        describe: (answer) => (answer === false ? refusal || "another member is the leader" : String(answer)),
    });
}

/** Host of the leader, by what any member says of it: the leader itself may be silent. Undefined while there is none. */
async function whoLeads({ etcd, inventory }: Leading) {
    const heard = await voices(etcd, inventory);
    const voice = heard.find(({ leaderId }) => leaderId !== undefined);
    const leading = heard.find(({ id }) => id === voice?.leaderId);
    if (voice === undefined || leading !== undefined) return { heard, leader: leading?.on.name };
    const members = await etcd.members(voice.on, { consistent: false });
    const leader = members.find(({ id }) => id === voice.leaderId);
    return { heard, leader: leader && hostOfMember(inventory, leader) };
}

/** Tells the leader to hand over to this member. Returns its refusal: one with a slow disk may do it and say so too late. */
async function order(to: Voice, { etcd, inventory }: Leading): Promise<string> {
    const members = await etcd.members(to.on, { consistent: false });
    const clientUrls = members.find(({ id }) => id === to.leaderId)?.clientUrls ?? [];
    const writers = inventoryHosts(inventory, "control-plane");
    return etcd.moveLeader(to.on, { clientUrls, to: to.id, writers }).then(() => "", errorLine);
}
