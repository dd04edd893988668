import type { TimedReads } from "../ports/clusterReads";
import type { EvictablePod, PodObstacle, SinglePod } from "../ports/pods";
import { type LossFinding, lossesOf } from "./checks/losses";
import { podObstacles } from "./podObstacles";
import { type LocalDataPorts, withLocalData } from "./volumes/localVolumes";

// The one answer for each pod. A plan, a drain, a shutdown, a host's removal and `doctor` all take it from here.

/** How a pod leaves its node, and what that destroys. */
export interface PodVerdict {
    readonly pod: EvictablePod;
    readonly leaves: "replaced-first" | "evicted" | "waits-for-node";
    /** Why it waits for its node, or why a Deployment's only pod is not replaced first. */
    readonly why: string | undefined;
    /** Unless it is accepted, each refuses the host, or defers it while the pod has work to finish. */
    readonly losses: readonly LossFinding[];
}

/** What decides a verdict. The pods' volumes are those of `withLocalData`. */
export interface VerdictFacts {
    readonly pods: readonly EvictablePod[];
    readonly obstacles: readonly PodObstacle[];
    readonly singles: readonly SinglePod[];
}

/** The verdicts, in the pods' order. Pure. */
export function podVerdicts({ pods, obstacles, singles }: VerdictFacts): PodVerdict[] {
    const obstaclesOf = Map.groupBy(obstacles, ({ pod }) => pod);
    const surgeObstacles = new Map(singles.map(({ uid, obstacle }) => [uid, obstacle]));
    return pods.map((pod) => {
        const own = obstaclesOf.get(`${pod.namespace}/${pod.name}`) ?? [];
        const losses = lossesOf(pod, own);
        const bound = own.find(({ isBound }) => isBound);
        if (bound !== undefined) return { pod, losses, leaves: "waits-for-node", why: bound.why };
        const why = surgeObstacles.get(pod.uid);
        const canSurge = surgeObstacles.has(pod.uid) && why === undefined;
        return { pod, losses, leaves: canSurge ? "replaced-first" : "evicted", why };
    });
}

/**
 * The losses of these pods' verdicts, with or without consent. Sends no query for pods that have neither local state nor
 * a claim.
 * @param forGood whether the host is being removed, so that no pod returns to it
 * @throws if the API cannot be read
 */
export async function allLosses(
    ports: LocalDataPorts & TimedReads,
    pods: readonly EvictablePod[],
    { forGood = false } = {},
): Promise<LossFinding[]> {
    // Only a Job has obstacles that are losses.
    const nodes = [...new Set(pods.filter(({ owner }) => owner.startsWith("Job/")).map(({ node }) => node))];
    const [seen, obstacles] = await Promise.all([withLocalData(ports, pods, { forGood }), podObstacles(ports, nodes)]);
    return podVerdicts({ pods: seen, obstacles, singles: [] }).flatMap(({ losses }) => losses);
}
