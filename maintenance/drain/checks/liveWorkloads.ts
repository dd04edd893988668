import type { LivePod, LiveWorkload } from "../../../policies/graph/live";
import { isServingOwner, ownerKey } from "../objects/awaitedOwners";
import { boundTest, type EvictablePod } from "../../ports/pods";
import type { ImpactFacts } from "../gatherImpactFacts";
import { lostWork, volumeText } from "./losses";

/** The pods on these nodes as the workload rules read them, by owner. Those that are likely to lose the most come first. Pure. */
export function liveWorkloads(facts: ImpactFacts, drained: readonly string[]): LiveWorkload[] {
    const nodes = new Set(drained);
    const pods = facts.pods.filter(({ node, ending }) => nodes.has(node) && !ending);
    const describe = podDescriber(facts, pods);
    const replacements = new Map(facts.replacements?.map((result) => [result.workload, result]));
    const described = pods
        .map((pod) => {
            const live = describe(pod);
            return { pod, live, rank: rankOf(pod, live) };
        })
        .sort((a, b) => a.rank - b.rank);
    return [...Map.groupBy(described, ({ pod }) => `${pod.namespace}/${ownerOf(pod)}`).values()].flatMap((own) =>
        own.slice(0, 1).map(({ pod }) => ({
            namespace: pod.namespace,
            owner: ownerOf(pod),
            pods: own.map(({ live }) => live),
            readyReplicas: pod.owner === "" ? undefined : facts.risks?.[pod.uid]?.readyReplicas,
            replacement: replacements.get(ownerKey(pod)),
        })),
    );
}

function ownerOf({ owner, name }: EvictablePod): string {
    return owner || `Pod/${name}`;
}

function rankOf(pod: EvictablePod, live: LivePod): number {
    if (pod.doNotEvict) return 0;
    if (pod.owner.startsWith("Job/") && live.lostWork.length > 0) return 2;
    return /^(Deployment|ReplicaSet|Job)\//.test(pod.owner) ? 3 : 1;
}

function podDescriber(facts: ImpactFacts, pods: readonly EvictablePod[]): (pod: EvictablePod) => LivePod {
    const obstaclesOf = Map.groupBy(facts.obstacles, ({ pod }) => pod);
    const singles = new Map(facts.singles.map(({ uid, obstacle }) => [uid, obstacle]));
    const boundPods = pods.filter(boundTest(facts.obstacles)).filter(({ serves }) => serves);
    const waiting = Map.groupBy(boundPods, (pod) => `${pod.node} ${ownerKey(pod)}`);
    return (pod) => {
        const risks = facts.risks?.[pod.uid];
        const obstacles = obstaclesOf.get(`${pod.namespace}/${pod.name}`) ?? [];
        const bound = obstacles.find(({ isBound }) => isBound)?.why;
        const surgeObstacle = bound ? undefined : singles.get(pod.uid);
        // Pods that can move are evicted one at a time; those that wait for their node are all away at once.
        const away = bound ? waiting.get(`${pod.node} ${ownerKey(pod)}`)?.length : 1;
        return {
            name: pod.name,
            node: pod.node,
            serves: pod.serves && isServingOwner(pod.owner) && !risks?.runsToCompletion,
            isLast: surgeObstacle !== undefined || risks?.readyReplicas === away,
            bound,
            surgeObstacle,
            hasClaims: pod.claims.length > 0,
            volumes: (pod.localVolumes ?? []).map((each) =>
                each.scratch ? each : { ...each, text: volumeText(each) },
            ),
            lostWork: lostWork(pod, obstacles),
            isWorking: pod.started && risks?.runsToCompletion === true,
            unprobed: risks?.unprobed ?? [],
            pauseBlockers: risks?.pauseBlockers,
        };
    };
}
