import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import type { EvictablePod, EvictedPod } from "../../../../../maintenance/ports/pods";
import { podsOf, presentPod, schedule, settle, uidOf } from "./simControllers";
import type { Request } from "./simPorts";
import type { World } from "./world";
import { healthyPods } from "./worldRules";

/** The simulated port for surging single-replica Deployments with a rollout restart. */
export function rollouts(world: World, request: Request): ClusterPorts["rollouts"] {
    const orders = new Set<string>();
    return {
        singles: request((pods: readonly EvictablePod[]) => {
            settle(world);
            return pods
                .filter(({ uid, owner }) => world.singles.has(nameOf(owner)) && presentPod(world, uid))
                .map(({ namespace, name, uid, owner, node }) => ({ namespace, name, uid, owner, node, obstacle: "" }));
        }),
        unfinished: request((pods: readonly EvictedPod[]) => {
            settle(world);
            return pods.map(({ owner }) => nameOf(owner)).filter((owner) => isInProgress(world, owner));
        }),
        starting: request((pods: readonly EvictablePod[]) => {
            settle(world);
            return pods
                .filter(({ uid, owner }) => presentPod(world, uid)?.isHeld && healthyPods(world, nameOf(owner)) < 2)
                .map(({ uid }) => uid);
        }),
        held: request(() =>
            [...world.pods.values()].filter((pod) => pod.isHeld).map(({ owner }) => `default/${owner}`),
        ),
        release: request((node, pods) => {
            for (const pod of world.pods.values())
                if (pod.node === (node ?? pod.node) && (pods?.some(({ uid }) => uid === uidOf(pod)) ?? true))
                    delete pod.isHeld;
        }),
        revert: request(({ uid, owner, at }) => {
            settle(world);
            if (!presentPod(world, uid) || !orders.delete(`${nameOf(owner)} ${at}`)) return;
            delete presentPod(world, uid).isHeld;
            for (const pod of podsOf(world, nameOf(owner))) if (uidOf(pod) !== uid) world.pods.delete(pod.uid);
        }),
        abandoned: request((pods: readonly EvictablePod[]) => {
            settle(world);
            return pods
                .filter(({ uid, owner }) => presentPod(world, uid) && !isInProgress(world, nameOf(owner)))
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

function nameOf(owner: string): string {
    return owner.slice("Deployment/".length);
}
