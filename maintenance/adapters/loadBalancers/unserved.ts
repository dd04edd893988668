import { Duration } from "../../../model/duration";
import { balancerUnits, type InventoryLoadBalancer } from "../../../model/inventory";
import { balancerStatesScript } from "../../../steps/loadBalancer/balancerQueries";
import { inventoryHost } from "../ssh/inventoryHost";
import type { BalancerReadings, BalancerServer } from "../../ports/balancers";
import { isAmong, type ServerName } from "../../ports/downServers";
import type { EndpointContext } from "./context";
import { traitsOf } from "./design";
import { whyNotServing } from "./keepalived/withoutHaproxy";

const TIMEOUT = Duration.seconds(10);
/** Matches a passed health check, also while the next one runs, and the empty status of a server without checks. */
const CHECKED = /^(\* )?(L[467]OK)?$/;

/** What is not ready on a load balancer: units, ports, and backends in which no server has passed a check yet. */
export async function unservedByBalancer(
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
