import type { LaneSources } from "../../../../../maintenance/ports/laneSources";
import type { World } from "../../engine/simulation/world";
import { isReady } from "../../engine/simulation/worldRules";

/**
 * Answers the queries behind the report's timeline (load balancer servers, VIP owner, etcd leader and node states) from a
 * simulated cluster. They take no time and change nothing.
 */
export function simLaneSources(world: World): LaneSources {
    const { hosts, inventory } = world;
    const ready = (name: string) => isReady(world, hosts.get(name)!);
    const servers = (balancer: string) =>
        inventory.loadBalancers.flatMap(({ backends }) =>
            backends.flatMap(({ name: backend, purpose, servers: list }) =>
                list.map(({ name: host }) => ({
                    balancer,
                    purpose,
                    backend,
                    host,
                    administrative: (purpose === "ingress" && world.ingress.get(`${balancer}/${host}`)) || "ready",
                    up: ready(host),
                    sessions: 0,
                })),
            ),
        );
    return {
        balancers: () =>
            Promise.resolve(
                inventory.loadBalancers.map(({ host: balancer }) => ({
                    balancer,
                    unreachable: ready(balancer) ? undefined : "no answer",
                    servers: servers(balancer),
                })),
            ),
        addressOwner: () => Promise.resolve(world.addressOwner),
        etcdLeader: () => Promise.resolve(world.leader),
        nodeStates: () =>
            Promise.resolve(
                inventory.hosts.map(({ name }) => ({
                    name,
                    condition: ready(name) ? "Ready" : "NotReady",
                    cordoned: hosts.get(name)!.cordonedBy !== undefined,
                })),
            ),
    };
}

const unreachable = () => Promise.reject(new Error("no answer"));

/** Lane sources whose queries all fail. */
export const failingLaneSources: LaneSources = {
    balancers: unreachable,
    addressOwner: unreachable,
    etcdLeader: unreachable,
    nodeStates: unreachable,
};
