import { ConfigError } from "../../model/configError";
import { type ClusterInventory, inService, inventoryHosts } from "../../model/inventory";
import { ApiError } from "../ports/apiErrors";
import { errorLine } from "../base/errors";
import { shortList } from "../base/shortList";
import { markDrained } from "../ports/drains";
import { knownDrains } from "../rolling/drained";
import { selects } from "../rolling/draining";
import type { Tolerance } from "../rolling/outOfService";
import { refuseUnknownHosts } from "../rolling/rolling";
import type { MaintenanceCluster } from "../engine/session";
import { usageError } from "./usageError";

const BAD_REQUEST = 400;

/** The options that select hosts. A host has to match each one that is given. */
export interface HostSelection extends Tolerance {
    readonly host: readonly string[];
    readonly role?: readonly string[];
    readonly pool?: readonly string[];
    readonly selector?: string | undefined;
}

/**
 * The options with `host` narrowed to the hosts in service that `--pool` and `--selector` select.
 * @throws ConfigError for an unknown host or pool, for an invalid selector, and if no host is left: an empty `host` would mean all hosts
 */
export async function resolveHosts<T extends HostSelection>(options: T, cluster: MaintenanceCluster): Promise<T> {
    const { host: named, role: roles = [], pool: pools = [], selector, outOfService } = options;
    if (pools.length === 0 && selector === undefined) return options;
    const serving = inService(markDrained(cluster.inventory, await knownDrains(cluster)), outOfService);
    refuseUnknownHosts(named, serving);
    const wanted = pools.length === 0 ? named : poolWorkers(pools, named, serving);
    if (selector === undefined) return { ...options, host: wanted };
    const nodes = await matchingNodes(selector, cluster);
    const matching = serving.hosts.filter(({ name }) => nodes.includes(name));
    if (matching.length === 0)
        throw selectorError(selector, `matches no host in service, only ${shortList(nodes)}; see \`quorate status\``);
    const host = matching
        .filter(({ name, role }) => selects(wanted, name) && selects(roles, role))
        .map(({ name }) => name);
    if (host.length > 0) return { ...options, host };
    const names = shortList(matching.map(({ name }) => name));
    throw selectorError(selector, `matches only ${names}, which the host names, --role or --pool exclude; omit one`);
}

/**
 * The host of a command that takes exactly one. It may be drained or out of service.
 * @param named must match too, if it is given
 * @throws ConfigError for an invalid selector, and unless exactly one node matches
 */
export async function resolveOneHost(
    named: string | undefined,
    selector: string,
    cluster: MaintenanceCluster,
): Promise<string> {
    const nodes = await matchingNodes(selector, cluster);
    const [host, ...others] = nodes.filter((name) => name === (named ?? name));
    if (host === undefined)
        throw selectorError(selector, `matches ${shortList(nodes)}, but not ${named}; omit the host or the selector`);
    if (others.length === 0) return host;
    const found = `matches ${nodes.length} nodes (${shortList(nodes)})`;
    throw selectorError(selector, `${found}, but this command takes one host; narrow the selector, or name the host`);
}

function poolWorkers(pools: readonly string[], named: readonly string[], serving: ClusterInventory): string[] {
    const workers = inventoryHosts(serving, "worker").map(({ name, pool = "default" }) => ({ name, pool }));
    const known = [...new Set(workers.map(({ pool }) => pool))];
    const remedy = known.length === 0 ? "omit --pool" : `write one of ${known.join(", ")}`;
    const problems = pools
        .filter((pool) => !known.includes(pool))
        .map((pool) => ({ path: `--pool ${pool}`, message: `is not a pool with a worker in service; ${remedy}` }));
    if (problems.length > 0) throw new ConfigError("command line", problems);
    const hosts = workers.filter(({ name, pool }) => pools.includes(pool) && selects(named, name));
    if (hosts.length > 0) return hosts.map(({ name }) => name);
    const message = `selects no host, because none of ${named.join(", ")} is in ${pools.join(" or ")}; omit the hosts or --pool`;
    throw usageError("--pool", message);
}

/** The nodes that match a label selector; never empty. @throws ConfigError */
async function matchingNodes(selector: string, cluster: MaintenanceCluster): Promise<readonly string[]> {
    const { nodes } = cluster.ports(undefined, () => undefined);
    const names = await nodes.matching(selector).catch((error: unknown) => {
        if (error instanceof ApiError && error.code === BAD_REQUEST)
            throw selectorError(selector, `is not a label selector: ${error.reason}`);
        const next = "--selector needs the Kubernetes API, so name the hosts while it is unavailable";
        throw new Error(`cannot list the nodes (${errorLine(error)}); ${next}`, { cause: error });
    });
    if (names.length > 0) return names;
    throw selectorError(selector, "matches no node; see `kubectl get nodes --show-labels`");
}

function selectorError(selector: string, message: string): ConfigError {
    return usageError(`--selector ${JSON.stringify(selector)}`, message);
}
