import type { EvictablePod, EvictionResult } from "../../../../../maintenance/ports/pods";
import type { Random } from "./random";
import { podsOf, presentPod, releasedKey, replace } from "./simControllers";
import { DAEMON } from "./simObjects";
import type { Request } from "./simPorts";
import { isSelected } from "./simReads";
import type { SimStore } from "./simStore";
import type { World } from "./world";
import { brokenByEviction, brokenByLoss, isKubeletOffline, isServing } from "./worldRules";

/** The simulated changes of pods, as the API server makes them. */
export function podChanges(world: World, store: SimStore, random: Random, request: Request) {
    return {
        evict: request(({ uid }: EvictablePod, { dryRun }: { readonly dryRun: boolean }): EvictionResult => {
            const object = store.list("v1/pods").find(({ metadata }) => metadata.uid === uid);
            if (object === undefined) return { kind: "gone" };
            const budget = exhaustedBudget(store, object);
            if (budget !== undefined) return { kind: "blocked", budget, reason: "no disruption allowed" };
            if (dryRun) return { kind: "evicted" };
            if (random.chance(world.denials))
                return { kind: "blocked", budget: "", reason: "a webhook denied the request" };
            const pod = presentPod(world, uid)!;
            if (world.surge && world.singles.has(pod.owner) && !pod.isReleased)
                world.violations.push(`the only pod of ${pod.owner} was evicted, though a new one could come first`);
            world.violations.push(...brokenByEviction(world, pod), ...brokenByLoss(world, pod));
            replace(world, pod);
            return { kind: "evicted" };
        }),
        delete: request(({ uid }: EvictablePod) => {
            const pod = presentPod(world, uid);
            if (pod === undefined) return;
            world.violations.push(...brokenByLoss(world, pod));
            replace(world, pod);
        }),
        release: request(({ uid }, { dryRun }) => {
            const pod = presentPod(world, uid);
            if (dryRun || pod === undefined || pod.isReleased) return;
            const cordoned = [...world.hosts.values()].filter(({ cordonedBy }) => cordonedBy !== undefined);
            world.surges.push({ owner: pod.owner, cordoned: cordoned.map(({ host }) => host.name) });
            world.pods.set(releasedKey(uid), { ...pod, evictedFrom: undefined, isReleased: true });
            replace(world, pod);
            delete pod.evictedFrom;
        }),
        takeBack: request(({ uid }) => {
            const { isReleased, ...pod } = presentPod(world, uid) ?? {};
            if (!isReleased) return;
            world.pods.delete(releasedKey(uid));
            // The ReplicaSet deletes a pod that is not ready, or else the replacement.
            const unready = podsOf(world, pod.owner).filter(
                ({ node, readyAt, isReleased }) => !isReleased && !isServing(world, node, readyAt),
            );
            const own = world.pods.get(pod.uid);
            if (own === undefined) return;
            if (unready.length > 0 && !unready.includes(own))
                Object.assign(unready[0], { node: own.node, readyAt: own.readyAt });
            Object.assign(own, { replaced: undefined }, pod);
        }),
        removeHolds: request(() => undefined),
        tryCreate: request(() => undefined),
        markUnready: request(({ uid, node }, { dryRun }) => {
            const host = world.hosts.get(node)!;
            if (uid === `${DAEMON}-${node}` && !dryRun && isKubeletOffline(world, host)) host.markedAt ??= world.now;
            return undefined;
        }),
    };
}

/** The PDB, as `namespace/name`, that selects a pod and allows no disruption. */
function exhaustedBudget(store: SimStore, pod): string | undefined {
    const { namespace } = pod.metadata;
    const found = store
        .list("policy/v1/poddisruptionbudgets")
        .filter(({ metadata, spec }) => metadata.namespace === namespace && isSelected(spec.selector, pod))
        .find(({ status }) => status.disruptionsAllowed < 1);
    return found && `${namespace}/${found.metadata.name}`;
}
