import { setTimeout } from "node:timers/promises";
import { inventoryMembers, type ClusterInventory, type InventoryHost } from "../../../model/inventory";
import { drainOf } from "../../ports/drains";
import type { EtcdView, EtcdMember, EtcdHealth, EtcdAlarm } from "../../ports/etcd";
import { errorLine } from "../../base/errors";
import type { Etcd } from "./etcdctl";

/** How long the first host is queried alone. It usually responds sooner, so a poll costs one command. */
const HEAD_START_MS = 500;

/** Reads the state of the whole etcd cluster, through any member that serves a linearizable read. */
export class EtcdViews {
    constructor(
        private readonly etcd: Etcd,
        private readonly inventory: ClusterInventory,
    ) {}

    /**
     * The member list, and the host that responded. Unreachable hosts are queried concurrently, so together they cost one timeout.
     * @param queryLast a host whose response is used only if all others fail
     * @throws if no host responds
     */
    async list(queryLast?: string): Promise<{ readonly on: InventoryHost; readonly members: readonly EtcdMember[] }> {
        const all = inventoryMembers(this.inventory);
        const preferred = all.filter(({ name }) => name !== queryLast);
        const hosts = [...preferred, ...all.filter(({ name }) => name === queryLast)];
        const query = async (on: InventoryHost) => ({ on, members: await this.etcd.members(on, { consistent: true }) });
        const queries = hosts.slice(0, 1).map(query);
        const headStart = setTimeout(HEAD_START_MS, undefined, { ref: false });
        const early = await Promise.race([...queries, headStart]).catch(() => undefined);
        if (early !== undefined) return early;
        queries.push(...hosts.slice(1).map(query));
        const anyHost = Promise.any(queries).catch(errorLine);
        const result = await Promise.any(queries.slice(0, preferred.length)).catch(() => anyHost);
        if (typeof result === "string") throw new Error(`no etcd member answers through consensus: ${result}`);
        return result;
    }

    /** The member list with each member's health, the leader and the alarms. */
    async view(): Promise<EtcdView> {
        const { on, members } = await this.list();
        // A drained member may be off, and would cost every poll a timeout.
        const inService = members.filter((member) => !drainOf(this.inventory, hostOfMember(this.inventory, member)));
        const addresses = inService.flatMap(({ clientUrls }) => clientUrls.slice(0, 1));
        const [health, { leaderId }, alarms] = await Promise.all([
            this.etcd.healthAt(on, addresses).catch(errorLine),
            this.etcd.status(on),
            this.etcd.alarms(on),
        ]);
        const healthOf = ({ clientUrls: [url] }: EtcdMember) =>
            url === undefined ? "it has no client address" : typeof health === "string" ? health : health.get(url);
        return etcdView(this.inventory, { members, leaderId, alarms }, healthOf);
    }
}

/** Names members by their hosts. @param healthOf a member's own response, or why there is none */
export function etcdView(
    inventory: ClusterInventory,
    found: { members: readonly EtcdMember[]; leaderId: string | undefined; alarms: readonly EtcdAlarm[] },
    healthOf: (member: EtcdMember, host: string) => EtcdHealth | string | undefined,
): EtcdView {
    const members = found.members.map((member) => {
        const { id, name, started, learner } = member;
        const host = hostOfMember(inventory, member);
        return { host, id, ...(name && { name }), started, learner, unhealthy: whyUnhealthy(healthOf(member, host)) };
    });
    const nameOf = (id: string) => members.find((member) => member.id === id)?.host || `member ${id}`;
    const alarms = found.alarms.map(({ memberId, alarm }) => ({ host: nameOf(memberId), alarm }));
    return { members, leader: found.leaderId && nameOf(found.leaderId), alarms };
}

/** The inventory host at a member's address; empty if there is none. */
export function hostOfMember(inventory: ClusterInventory, { peerUrls, started }: EtcdMember): string {
    const at = (address: string) => peerUrls.some((url) => new URL(url).hostname === address);
    const declared = inventory.etcd.members.find(({ peerUrl }) => peerUrls.includes(peerUrl));
    if (declared !== undefined) return declared.host;
    // An unstarted member at a host's address was added with a wrong port, and is not that host's real member.
    if (!started && inventory.etcd.members.some(({ peerUrl }) => at(new URL(peerUrl).hostname))) return "";
    return inventoryMembers(inventory).find(({ address }) => at(address))?.name ?? "";
}

function whyUnhealthy(health: EtcdHealth | string | undefined): string | undefined {
    if (typeof health === "string") return health;
    return health?.healthy ? undefined : health?.reason || "no linearizable read";
}
