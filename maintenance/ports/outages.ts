import { type ClusterInventory, hasApiServer, hasMember, inventoryHosts, inventoryNodes } from "../../model/inventory";
import { isAmong, type ServerName, settableBalancers } from "./balancers";

/** The parts of a host that maintenance can stop. */
export const HOST_PARTS = ["api-server", "etcd", "load-balancer", "ingress", "pods"] as const;
export type HostPart = (typeof HOST_PARTS)[number];

/** Downtime that the cluster's declared shape makes unavoidable: no other host can take over this part. */
export interface Outage {
    readonly host: string;
    readonly part: HostPart;
    /** Whose requests fail. */
    readonly affects: readonly ("api" | "ingress")[];
    /** What is down, and why. */
    readonly detail: string;
}

/** Whether no other control plane is declared. */
export function isOnlyControlPlane(inventory: ClusterInventory, host: string): boolean {
    return hasApiServer(inventory, host) && inventoryHosts(inventory, "control-plane").length === 1;
}

/** Whether etcd needs every member for quorum. */
export function needsEveryMember({ etcd }: Pick<ClusterInventory, "etcd">): boolean {
    return etcd.members.length < 3;
}

/** Such a node is not drained: its pods have nowhere to go, and its verification needs the cluster's DNS. */
export function isSingleNode(inventory: Pick<ClusterInventory, "hosts">): boolean {
    return inventoryNodes(inventory).length === 1;
}

/** The ingress backends that list a host, and whether it is their only server, apart from those that are `down`. */
export function ingressBackendsOf(
    inventory: ClusterInventory,
    host: string,
    down?: readonly ServerName[],
): { name: string; isOnly: boolean }[] {
    return settableBalancers(inventory)
        .flatMap(({ backends }) => backends)
        .filter(({ purpose, servers }) => purpose === "ingress" && servers.some(({ name }) => name === host))
        .map(({ name, servers }) => ({
            name,
            isOnly: servers.every(
                (server) => (server.name === host) !== isAmong(down, { backend: name, host: server.name }),
            ),
        }));
}

/** What is down while these parts of a host are stopped, even though all other hosts are healthy. Pure. */
export function outagesOf(
    inventory: ClusterInventory,
    host: string,
    parts: readonly HostPart[] = HOST_PARTS,
    down?: readonly ServerName[],
): Outage[] {
    const { etcd, endpoint, loadBalancers } = inventory;
    const found: Outage[] = [];
    const add = (part: HostPart, affects: Outage["affects"], what: string, why: string): void => {
        const detail = `${what} is down while ${host} restarts, because ${why}`;
        if (parts.includes(part)) found.push({ host, part, affects, detail });
    };
    if (isOnlyControlPlane(inventory, host))
        add("api-server", ["api"], "the Kubernetes API", "it is the only control plane");
    if (hasMember(inventory, host) && needsEveryMember(inventory)) {
        const why = etcd.members.length === 1 ? "it has the only etcd member" : "etcd needs both members for quorum";
        if (found.length === 0) add("etcd", ["api"], "the Kubernetes API", why);
    }
    if (loadBalancers.length === 1 && loadBalancers[0]?.host === host)
        add(
            "load-balancer",
            ["api", "ingress"],
            `all traffic through ${endpoint.address}`,
            "it is the only load balancer",
        );
    const backends = new Set(
        ingressBackendsOf(inventory, host, down).flatMap(({ name, isOnly }) => (isOnly ? name : [])),
    );
    if (backends.size > 0)
        add(
            "ingress",
            ["ingress"],
            `ingress through ${[...backends].join(", ")}`,
            `it is the only server${down?.length ? " that is up" : ""}`,
        );
    if (isSingleNode(inventory) && hasApiServer(inventory, host))
        add("pods", ["ingress"], "every pod", "it is the only node; pods are not evicted, and PDBs do not apply");
    return found;
}

/** The outages that these hosts cause even if all others are in service. */
export function unavoidableOutages(inventory: ClusterInventory): Pick<Outage, "host" | "part">[] {
    return inventory.hosts.flatMap(({ name }) => outagesOf(inventory, name)).map(({ host, part }) => ({ host, part }));
}

/** Whether no API server works meanwhile, so that the Lease cannot be renewed. */
export function stopsApi({ part }: Outage): boolean {
    return part === "api-server" || part === "etcd";
}
