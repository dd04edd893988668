import type { Random } from "./random";
import type { SimPod, SimVolume, World } from "./world";

/** The namespace of the workloads that have a local volume. */
export const LOCAL = "local";

/** By workload. `disposable` gives up the first two, and the others hold no data. */
const VOLUMES: Record<string, SimVolume> = {
    queue: { kind: "emptyDir", path: "/var/lib/queue", files: 3 },
    builds: { kind: "hostPath", path: "/srv/builds", files: 40 },
    unused: { kind: "emptyDir", path: "/data", files: 0 },
    scratch: { kind: "emptyDir", path: "/tmp", files: 5 },
};
const DISPOSABLE = [`${LOCAL}/queue/files`, `${LOCAL}/builds`];

/** Adds some workloads that are pinned to workers, and some with a local volume. None keeps a host from rebooting. */
export function addLocalWorkloads(world: World, random: Random): void {
    const workers = world.inventory.hosts.filter(({ role }) => role === "worker").map(({ name }) => name);
    if (workers.length < 2) return;
    const add = (owner: string, nodes: readonly string[], fields: (node: string) => Partial<SimPod>) => {
        for (const [index, node] of nodes.entries()) {
            const uid = `${owner}-${index}`;
            world.pods.set(uid, { uid, owner, storage: false, node, readyAt: 0, ...fields(node) });
        }
    };
    const two = () => [random.pick(workers), random.pick(workers)];
    for (const [owner, volume] of Object.entries(VOLUMES))
        if (random.chance(0.25)) add(owner, two(), () => ({ namespace: LOCAL, volume: { ...volume } }));
    Object.assign(world.inventory, { disposable: [...DISPOSABLE] });

    const pinned = (pinnedTo: string) => ({ pinnedTo, isApplication: true });
    const stateful = { kind: "StatefulSet", storage: true } as const;
    if (random.chance(0.2)) add("search", two(), () => stateful);
    if (random.chance(0.25))
        add("ledger", workers.slice(-3), (node) => ({ ...stateful, namespace: "ledger", ...pinned(node) }));
    // It finds its files again, because it returns to its node.
    const volume = { kind: "hostPath", path: "/srv/recordings", files: 9 } as const;
    if (random.chance(0.25))
        add("camera", [random.pick(workers)], (node) => ({ namespace: "camera", ...pinned(node), volume }));
}
