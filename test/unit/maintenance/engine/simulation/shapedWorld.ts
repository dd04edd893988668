import type { InventoryHost } from "../../../../../model/inventory";
import { memberOn } from "../../../../../steps/cluster/inventory";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { idleWorld, type World } from "./world";

const ROLES: Record<string, InventoryHost["role"]> = {
    lb: "load-balancer",
    cp: "control-plane",
    w: "worker",
    e: "etcd",
};

/**
 * A healthy cluster with an application of two pods. Without `lb` hosts, the control planes are the load balancers.
 * @param shape its hosts, as in `lb1 cp1* w1+`: `*` marks an etcd member, and `+` an ingress server
 */
export function shapedWorld(shape: string): World {
    const sample = sampleInventory();
    const words = shape.split(" ");
    const hosts = words.map((word) => {
        const [name, prefix] = /^([a-z]+)\d+/.exec(word)!;
        return { ...sample.hosts[0]!, name, role: ROLES[prefix!]!, ingress: word.includes("+") };
    });
    const hostsOrControlPlanes = (preferredRole: string) =>
        hosts.filter(
            ({ role }) =>
                role === (hosts.some((host) => host.role === preferredRole) ? preferredRole : "control-plane"),
        );
    const backends = sample.loadBalancers[0]!.backends.map((backend) => ({
        ...backend,
        servers: hosts
            .filter(({ role, ingress }) => (backend.purpose === "api" ? role === "control-plane" : ingress))
            .map(({ name, address }) => ({ name, address, port: 0 })),
    }));
    const world = idleWorld({
        ...sample,
        hosts,
        loadBalancers: hostsOrControlPlanes("load-balancer").map(({ name }) => ({
            ...sample.loadBalancers[0]!,
            host: name,
            backends,
        })),
        etcd: { topology: "stacked", members: hosts.filter((_, index) => words[index]!.includes("*")).map(memberOn) },
    });
    for (const index of [0, -1]) {
        const [uid, node] = [`app${index}`, hostsOrControlPlanes("worker").at(index)!.name];
        world.pods.set(uid, { uid, owner: "app", storage: false, node, readyAt: 0 });
    }
    return { ...world, hasOutages: true };
}
