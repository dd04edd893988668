import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import type { EvictablePod } from "../../../../../maintenance/ports/pods";
import type { Random } from "./random";
import type { Request } from "./simPorts";
import { schedule, settle } from "./simRollouts";
import { POD_REQUESTS, type SimPod, type World } from "./world";
import { brokenByEviction, healthyPods, isKubeletOffline, isMarkedUnready, isServing } from "./worldRules";

/** The simulated port for pods, PodDisruptionBudgets and evictions. */
export function pods(world: World, random: Random, request: Request): ClusterPorts["pods"] {
    const view = ({ uid, owner, node, readyAt, storage, namespace = "default" }: SimPod): EvictablePod => ({
        namespace,
        name: uid,
        uid,
        owner: `Deployment/${owner}`,
        node: node!,
        storage,
        claims: [],
        toleratesCordon: false,
        started: true,
        ending: false,
        graceSeconds: 0,
        serves: isServing(world, node, readyAt),
        requests: POD_REQUESTS,
    });
    const budgetOf = (owner: string) => world.budgets.find((budget) => budget.owner === owner);
    const allowedDisruptions = (owner: string) => healthyPods(world, owner) - (budgetOf(owner)?.minAvailable ?? 0);
    const podsOn = (names: readonly string[]) => {
        settle(world);
        return [...world.pods.values()].filter(({ node }) => node !== undefined && names.includes(node));
    };
    const lacking = ({ owner, readyBefore = Infinity, waiting = 0 }) => {
        settle(world);
        const all = [...world.pods.values()].filter((pod) => owner === `Deployment/${pod.owner}`);
        const unready = all.filter((pod) => !isServing(world, pod.node, pod.readyAt));
        const isEnough = all.length - unready.length >= Math.min(all.length, readyBefore) - waiting;
        return isEnough ? [] : unready.map(({ uid }) => `${uid} is not ready`);
    };
    /** An evicted pod stays in its EndpointSlices until kubelet has stopped it. */
    const terminating = ({ uid }) => {
        const { pausedUntil = 0 } = world.hosts.get(world.pods.get(uid)?.evictedFrom) ?? {};
        return world.now < pausedUntil ? [`${uid} is still an endpoint`] : [];
    };
    return {
        evictable: request((names: readonly string[]) => podsOn(names).map(view)),
        budgets: request(() => [
            ...(world.rook?.budgets() ?? []),
            ...world.budgets.map(({ owner }) => ({
                namespace: "default",
                name: owner,
                disruptionsAllowed: Math.max(0, allowedDisruptions(owner)),
                pods: [...world.pods.values()].filter((pod) => pod.owner === owner).map(({ uid }) => uid),
            })),
        ]),
        storageLayout: request(() => world.rook?.layout()),
        readyEndpoints: request(() => {
            settle(world);
            const ready = [...world.pods.values()].filter(({ node, readyAt }) => isServing(world, node, readyAt));
            return [...Map.groupBy(ready, ({ owner }) => owner).values()].map(
                (own) => new Set(own.map(({ uid }) => uid)),
            );
        }),
        serving: request((names: readonly string[]) =>
            names
                .filter((name) => world.hasDaemonSet && !isMarkedUnready(world, world.hosts.get(name)!))
                .map((node) => ({
                    namespace: "default",
                    name: `daemon-${node}`,
                    uid: node,
                    node,
                    nodeWorkload: world.areStatic ? `default/Pod/daemon-${node}` : "default/DaemonSet/daemon",
                    isReplaceable: true,
                })),
        ),
        markUnready: request(({ uid }, { dryRun }) => {
            const host = world.hosts.get(uid)!;
            if (!dryRun && isKubeletOffline(world, host)) host.markedAt ??= world.now;
            return "";
        }),
        evict: request(({ uid, node }: EvictablePod, { dryRun }: { readonly dryRun: boolean }) => {
            settle(world);
            const pod = world.pods.get(uid);
            if (pod === undefined || pod.node !== node) return { kind: "gone" } as const;
            if (budgetOf(pod.owner) !== undefined && allowedDisruptions(pod.owner) < 1) {
                return { kind: "blocked", budget: `default/${pod.owner}`, reason: "no disruption allowed" } as const;
            }
            const guard = pod.domain && world.rook?.budgets().find((budget) => budget.pods.includes(uid));
            if (guard && guard.disruptionsAllowed < 1)
                return {
                    kind: "blocked",
                    budget: `${guard.namespace}/${guard.name}`,
                    reason: "no disruption allowed",
                } as const;
            if (dryRun) return { kind: "evicted" } as const;
            if (random.chance(world.denials)) {
                return { kind: "blocked", budget: "", reason: "a webhook denied the request" } as const;
            }
            if (world.surge && world.singles.has(pod.owner))
                world.violations.push(`the only pod of ${pod.owner} was evicted, though a new one could come first`);
            world.violations.push(...brokenByEviction(world, pod));
            pod.evictedFrom = node;
            schedule(world, pod);
            return { kind: "evicted" } as const;
        }),
        delete: request(({ uid }: EvictablePod) => schedule(world, world.pods.get(uid)!)),
        spreads: request((wanted) => {
            settle(world);
            const workers = [...world.hosts.values()].filter(({ host }) => host.role === "worker");
            const nodes = workers.filter(({ cordonedBy }) => cordonedBy === undefined).map(({ host }) => host.name);
            const domains = new Map(nodes.map((node) => [node, node]));
            return [...(world.spread?.keys() ?? [])]
                .filter((name) => wanted.some(({ owner }) => owner === `Deployment/${name}`))
                .map((id) => {
                    const own = [...world.pods.values()].filter(({ owner }) => owner === id);
                    const spreads = [{ id, maxSkew: 1, domains, placed: own.map(({ node }) => node) }];
                    return { namespace: "default", owner: `Deployment/${id}`, pods: own.map(view), spreads, nodes };
                });
        }),
        localClaims: request(() => []),
        localVolumes: request(() => new Map()),
        risks: request(() => ({})),
        tryReplacements: request(() => []),
        evictionsAreWatched: request(() => false),
        obstacles: request((names: readonly string[]) =>
            podsOn(names)
                .filter(({ pinnedTo }) => pinnedTo)
                .map(({ uid, node, namespace = "default" }) => ({
                    pod: `${namespace}/${uid}`,
                    node,
                    isPermanent: true,
                    isBound: true,
                    why: "is pinned",
                    next: "",
                })),
        ),
        faults: request((names: readonly string[]) =>
            podsOn(names).flatMap(({ owner, node, namespace = "default" }) =>
                lacking({ owner: `Deployment/${owner}` }).map((text) => ({
                    node,
                    key: `${namespace}/Deployment/${owner}`,
                    ready: healthyPods(world, owner),
                    text,
                    isRecent: true,
                })),
            ),
        ),
        isPresent: request(({ uid }) => world.pods.get(uid)?.node !== undefined),
        lacking: request(lacking),
        spareReplicas: request(({ owner }) => {
            settle(world);
            const name = owner.replace("Deployment/", "");
            return budgetOf(name) ? Math.min(allowedDisruptions(name), healthyPods(world, name) - 1) : 0;
        }),
        unsettled: request((evicted) => [...evicted.flatMap(terminating), ...evicted.flatMap(lacking)]),
    };
}
