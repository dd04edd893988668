import type { SimHost, SimPod, World } from "./world";
import { isReady } from "./worldRules";

const POD_START_MILLISECONDS = 3000;

/** The UID of a replica's present pod. */
export function uidOf({ uid, replaced }: SimPod): string {
    return replaced ? `${uid}~${replaced}` : uid;
}

/** The name of a replica's present pod. A StatefulSet gives each replacement the same name. */
export function nameOf({ uid, replaced, kind }: SimPod): string {
    return replaced && kind !== "StatefulSet" ? `${uid}-r${replaced}` : uid;
}

/** The replica that has or had the pod with this UID. */
export function replicaOf(world: World, uid: string): SimPod | undefined {
    return world.pods.get(uid.split("~")[0]!);
}

/** The replica whose present pod has this UID; undefined if that pod is gone. */
export function presentPod(world: World, uid: string): SimPod | undefined {
    const pod = world.pods.get(releasedKey(uid)) ?? replicaOf(world, uid);
    return pod && uidOf(pod) === uid ? pod : undefined;
}

/** Where the world keeps a released pod. */
export function releasedKey(uid: string): string {
    return `${uid} released`;
}

/** The pods of a workload. */
export function podsOf(world: World, owner: string): SimPod[] {
    return [...world.pods.values()].filter((pod) => pod.owner === owner);
}

/** Whether a node has the taint of a control plane, which a cluster without workers removes. */
export function isReserved({ inventory }: World, { host }: SimHost): boolean {
    return host.role === "control-plane" && inventory.hosts.some(({ role }) => role === "worker");
}

/** The scheduler. A pod stays pending while every node that it may run on is cordoned or not ready. */
export function schedule(world: World, pod: SimPod): void {
    const open = (pod.pinnedTo ? [world.hosts.get(pod.pinnedTo)!] : [...world.hosts.values()]).filter(
        (node) => node.hasNode && !isReserved(world, node) && node.cordonedBy === undefined && isReady(world, node),
    );
    const siblings = ({ host }) =>
        podsOf(world, pod.owner).filter((one) => one !== pod && one.node === host.name).length;
    if (world.spread?.get(pod.owner)) open.sort((one, other) => siblings(one) - siblings(other));
    pod.node = (open.find(({ avoided }) => !avoided) ?? open[0])?.host.name;
    if (pod.node !== undefined) pod.readyAt = world.now + POD_START_MILLISECONDS;
}

/** Deletes a pod. Unless it was released, its ReplicaSet or StatefulSet creates the next one at once. */
export function replace(world: World, pod: SimPod): void {
    if (pod.isReleased) {
        world.pods.delete(releasedKey(uidOf(pod)));
        return void Object.assign(world.pods.get(pod.uid) ?? {}, { evictedFrom: pod.node });
    }
    pod.evictedFrom = pod.node;
    pod.replaced = (pod.replaced ?? 0) + 1;
    schedule(world, pod);
}

/** Runs the scheduler up to now. */
export function settle(world: World): void {
    for (const pod of world.pods.values()) if (pod.node === undefined) schedule(world, pod);
}
