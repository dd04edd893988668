import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import type { EvictablePod, EvictedPod } from "../../../../../maintenance/ports/pods";
import type { Request } from "./simPorts";
import type { SimPod, World } from "./world";
import { healthyPods, isReady } from "./worldRules";

const POD_START_MILLISECONDS = 3000;
const HOLD_MILLISECONDS = 120_000;

/** Schedules a pod. It stays pending while every node is cordoned. */
export function schedule(world: World, pod: SimPod): void {
    const open = (pod.pinnedTo ? [world.hosts.get(pod.pinnedTo)!] : [...world.hosts.values()]).filter(
        (node) => node.host.role === "worker" && node.cordonedBy === undefined && isReady(world, node),
    );
    const siblings = ({ host }) =>
        podsOf(world, pod.owner).filter((one) => one !== pod && one.node === host.name).length;
    if (world.spread?.get(pod.owner)) open.sort((one, other) => siblings(one) - siblings(other));
    pod.node = (open.find(({ avoided }) => !avoided) ?? open[0])?.host.name;
    pod.readyAt = world.now + POD_START_MILLISECONDS;
}

/** Runs the controllers up to now: pending pods are scheduled, and old pods stop once their replacements are ready. */
export function settle(world: World): void {
    for (const pod of world.pods.values()) if (pod.node === undefined) schedule(world, pod);
    for (const owner of world.singles) {
        const pods = podsOf(world, owner);
        const isHeld = pods[0]?.isHeld && world.now < (pods[1]?.readyAt ?? 0) + HOLD_MILLISECONDS;
        if (pods.length > 1 && healthyPods(world, owner) === pods.length && !isHeld) world.pods.delete(pods[0]!.uid);
    }
}

/** The simulated port for surging single-replica Deployments with a rollout restart. */
export function rollouts(world: World, request: Request): ClusterPorts["rollouts"] {
    const orders = new Set<string>();
    return {
        singles: request((pods: readonly EvictablePod[]) => {
            settle(world);
            return pods
                .filter(({ uid, owner }) => world.singles.has(nameOf(owner)) && world.pods.has(uid))
                .map(({ namespace, name, uid, owner, node }) => ({ namespace, name, uid, owner, node, obstacle: "" }));
        }),
        unfinished: request((pods: readonly EvictedPod[]) => {
            settle(world);
            return pods.map(({ owner }) => nameOf(owner)).filter((owner) => isInProgress(world, owner));
        }),
        starting: request((pods: readonly EvictablePod[]) => {
            settle(world);
            return pods
                .filter(({ uid, owner }) => world.pods.get(uid)?.isHeld && healthyPods(world, nameOf(owner)) < 2)
                .map(({ uid }) => uid);
        }),
        held: request(() =>
            [...world.pods.values()].filter((pod) => pod.isHeld).map(({ owner }) => `default/${owner}`),
        ),
        release: request((node, pods) => {
            for (const pod of world.pods.values())
                if (pod.node === (node ?? pod.node) && (pods?.some(({ uid }) => uid === pod.uid) ?? true))
                    delete pod.isHeld;
        }),
        revert: request(({ uid, owner, at }) => {
            settle(world);
            if (!world.pods.has(uid) || !orders.delete(`${nameOf(owner)} ${at}`)) return;
            delete world.pods.get(uid).isHeld;
            for (const pod of podsOf(world, nameOf(owner))) if (pod.uid !== uid) world.pods.delete(pod.uid);
        }),
        abandoned: request((pods: readonly EvictablePod[]) => {
            settle(world);
            return pods
                .filter(({ uid, owner }) => world.pods.has(uid) && !isInProgress(world, nameOf(owner)))
                .map(({ uid }) => ({ uid, reason: "was reverted" }));
        }),
        restart: request(({ at, ...pod }) => {
            settle(world);
            const owner = nameOf(pod.owner);
            if (isInProgress(world, owner) || orders.has(`${owner} ${at}`)) return;
            orders.add(`${owner} ${at}`);
            podsOf(world, owner)[0].isHeld = true;
            const cordoned = [...world.hosts.values()].filter(({ cordonedBy }) => cordonedBy !== undefined);
            world.restarts.push({ owner, cordoned: cordoned.map(({ host }) => host.name) });
            const uid = `${owner}-${world.restarts.length}`;
            const newPod = { uid, owner, storage: false, node: undefined, readyAt: 0 };
            schedule(world, newPod);
            world.pods.set(uid, newPod);
        }),
    };
}

function isInProgress(world: World, owner: string): boolean {
    return podsOf(world, owner).length > 1 || healthyPods(world, owner) === 0;
}

function podsOf(world: World, owner: string): SimPod[] {
    return [...world.pods.values()].filter((pod) => pod.owner === owner);
}

function nameOf(owner: string): string {
    return owner.slice("Deployment/".length);
}
