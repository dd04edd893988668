import { Duration } from "../../../model/duration";
import { balancerUnits, type InventoryLoadBalancer } from "../../../model/inventory";
import { balancerStatesScript } from "../../../steps/loadBalancer/balancerQueries";
import { type BalancerReadings, type BalancerServer, CHECKED, isAmong, type ServerName } from "../../ports/balancers";
import type { ClusterPorts } from "../../ports/clusterPorts";
import { inventoryHost } from "../ssh/inventoryHost";
import { controlAll, type EndpointContext } from "./balancer";
import { traitsOf, vipOf } from "./design";
import { withForwarding } from "./forwarding";
import { availabilityGaps } from "./gaps/availabilityGaps";
import { openHaproxy } from "./haproxy/haproxy";
import { openHook } from "./hook/hook";
import { openExistingKeepalived } from "./keepalived/existingKeepalived";
import { openManagedKeepalived } from "./keepalived/managedKeepalived";
import { whyNotServing } from "./keepalived/withoutHaproxy";
import { openKubeVip } from "./kubeVip/kubeVip";
import { moveServiceAddresses } from "./kubeVip/serviceLeases";
import { openPound } from "./pound/pound";

const TIMEOUT = Duration.seconds(10);

/** Everything between clients and the cluster's servers, as checks and phases use it. */
export function endpointPorts(context: EndpointContext): Pick<ClusterPorts, "balancers" | "virtualAddress"> {
    const { remote, inventory, clock } = context;
    const { loadBalancers, balancerHook } = inventory;
    const onHosts = loadBalancers
        .filter((each) => each.kind !== "keepalived")
        .map((each) => (each.kind === "pound" ? openPound(context, each) : openHaproxy(context, each)));
    const isExisting = loadBalancers.some(({ kind }) => kind === "hand-written" || kind === "keepalived");
    const openKeepalived = isExisting ? openExistingKeepalived : openManagedKeepalived;
    const vip = vipOf(inventory) && (inventory.endpoint.kind === "kube-vip" ? openKubeVip : openKeepalived)(context);
    const control = controlAll([...onHosts, ...(balancerHook ? [openHook(balancerHook, { clock })] : [])]);
    const gaps = () => availabilityGaps(remote, inventory);
    return {
        balancers: { ...control, gaps, unserved: (host, down) => unservedByBalancer(context, control, host, down) },
        virtualAddress: {
            ...withForwarding(vip, context),
            moveServices: (host, report) => moveServiceAddresses(context, host, report),
        },
    };
}

/** What is not ready on a load balancer: units, ports, and backends in which no server has passed a check yet. */
async function unservedByBalancer(
    { remote, inventory }: EndpointContext,
    balancers: Pick<BalancerReadings, "servers">,
    host: string,
    down?: readonly ServerName[],
): Promise<string[]> {
    const balancer = inventory.loadBalancers.find((candidate) => candidate.host === host);
    if (balancer === undefined) throw new Error(`${host} is not a load balancer`);
    const on = inventoryHost(inventory, host);
    const { stdout } = await remote.exec(on, balancerStatesScript(balancer), { timeout: TIMEOUT });
    const local = unservedLocally(stdout, balancer);
    if (local.length > 0) return local;
    if (balancer.kind === "keepalived") return whyNotServing(remote, inventory, balancer);
    const servers = await balancers.servers(host);
    return traitsOf(balancer).alwaysListsServers || servers.length > 0 ? unservedBackends(balancer, servers, down) : [];
}

/** Finds inactive units and ports without a listener in a host's output. Pure. */
export function unservedLocally(output: string, balancer: InventoryLoadBalancer): string[] {
    const units = balancerUnits(balancer);
    const lines = output.split("\n");
    const ports = new Set(lines.slice(units.length).map((address) => Number(/:(\d+)$/.exec(address.trim())?.[1])));
    return [
        ...units.flatMap((unit, index) =>
            lines[index] === "active" ? [] : [`${unit} is ${lines[index] || "in an unknown state"}`],
        ),
        ...balancer.frontends
            .filter(({ port }) => !ports.has(port))
            .map(({ name, port }) => `nothing listens for ${name} on port ${port}`),
    ];
}

/** The backends in which no server is known to be up. HAProxy treats every server as up until its first check. Pure. */
export function unservedBackends(
    { backends }: InventoryLoadBalancer,
    servers: readonly BalancerServer[],
    down?: readonly ServerName[],
): string[] {
    return backends.flatMap(({ name }) => {
        const own = servers.filter(({ backend }) => backend === name);
        const waiting = own.filter(({ operational, lastCheck }) => operational === "up" && !CHECKED.test(lastCheck));
        if (waiting.length > 0)
            return [`${waiting.map((server) => `${name}/${server.name}`).join(", ")} not checked yet`];
        const wasDown = own.length > 0 && own.every((server) => isAmong(down, { backend: name, host: server.name }));
        return wasDown || own.some(({ operational }) => operational === "up" || operational === "starting")
            ? []
            : [`no server of ${name} is up`];
    });
}
