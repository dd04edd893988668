import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import type { World } from "./world";
import { isMemberUp, isOnly, isReady, isUp } from "./worldRules";

const API_PORTS = ["reads", "nodes", "pods", "services", "health", "leaders", "lease", "mirror", "faultRecord"];

function hasQuorum(world: World): boolean {
    const members = [...world.hosts.values()].filter(({ isMember }) => isMember);
    return members.filter((host) => isMemberUp(world, host)).length * 2 > members.length;
}

/** Whether a host's API server responds. A cluster's only API server keeps running while its kubelet is stopped. */
function serves(world: World, name: string): boolean {
    const host = world.hosts.get(name)!;
    return (
        hasQuorum(world) &&
        (isOnly(world, "control-plane") ? isUp(world, host) && world.now >= host.readyAt : isReady(world, host))
    );
}

/** Whether no API server responds. */
export function isApiDown(world: World): boolean {
    return !world.inventory.hosts.some(({ name, role }) => role === "control-plane" && serves(world, name));
}

/** Wraps the ports so that API requests fail while no API server is up or etcd has no quorum. */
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
        hosts: {
            ...ports.hosts,
            unreadyApiServer: async (name) => (serves(world, name) ? undefined : "connection refused"),
            stopApiServer(name, options) {
                if ((options.keepsServing ?? false) !== isOnly(world, "control-plane"))
                    world.violations.push(
                        `the API server of ${name} must keep serving if, and only if, it is the only one`,
                    );
                return ports.hosts.stopApiServer(name, options);
            },
        },
    };
}
