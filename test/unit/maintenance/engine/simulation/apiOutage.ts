import type { ClusterPorts } from "../../../../../maintenance/cluster/clusterPorts";
import type { World } from "./world";
import { isMemberUp, isReady, isUp } from "./worldRules";

const API_PORTS = [
    "nodes",
    "pods",
    "replacementPods",
    "rollouts",
    "services",
    "health",
    "leaders",
    "lease",
    "mirror",
    "faultRecord",
];

function hasQuorum(world: World): boolean {
    const members = [...world.hosts.values()].filter(({ isMember }) => isMember);
    return members.filter((host) => isMemberUp(world, host)).length * 2 > members.length;
}

/** The only API server keeps running while its kubelet is stopped. */
function serves(world: World, name: string): boolean {
    const host = world.hosts.get(name)!;
    const isOnly = world.inventory.hosts.filter(({ role }) => role === "control-plane").length === 1;
    return hasQuorum(world) && (isOnly ? isUp(world, host) && world.now >= host.readyAt : isReady(world, host));
}

/** Whether no API server responds. */
export function isApiDown(world: World): boolean {
    return !world.inventory.hosts.some(({ name, role }) => role === "control-plane" && serves(world, name));
}

/** The same ports, which fail without an API server or without quorum. */
export function withApiOutages(world: World, ports: ClusterPorts, alive: () => void): ClusterPorts {
    const failing = (name: string, isDown: () => boolean) => {
        const methods = Object.entries(ports[name]).map(([method, work]) => [
            method,
            (...args: unknown[]) => {
                alive();
                return isDown() ? Promise.reject(new Error(`${name}.${method}: the API is down`)) : work(...args);
            },
        ]);
        return Object.fromEntries(methods);
    };
    return {
        ...ports,
        ...Object.fromEntries(API_PORTS.map((name) => [name, failing(name, () => isApiDown(world))])),
        etcd: failing("etcd", () => !hasQuorum(world)),
        hosts: { ...ports.hosts, unreadyApiServer: async (name) => (serves(world, name) ? "" : "connection refused") },
    };
}
