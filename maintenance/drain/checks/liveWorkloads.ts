import type { LivePod, LiveWorkload } from "../../../policies/graph/live";
import { isServingOwner, ownerKey } from "../objects/podOwners";
import type { EvictablePod } from "../../ports/pods";
import type { ImpactFacts } from "../podRisks";
import { type PodVerdict, podVerdicts } from "../podVerdict";
import { volumeText } from "./losses";

/** The pods on these nodes as the workload rules read them, by owner. Those that are likely to lose the most come first. Pure. */
export function liveWorkloads(facts: ImpactFacts, drained: readonly string[]): LiveWorkload[] {
    const nodes = new Set(drained);
    const pods = facts.pods.filter(({ node, ending }) => nodes.has(node) && !ending);
    const verdicts = podVerdicts({ ...facts, pods });
    const describe = podDescriber(facts, verdicts);
    const replacements = new Map(facts.replacements?.map((result) => [result.workload, result]));
    const described = verdicts
        .map((verdict) => ({ pod: verdict.pod, live: describe(verdict), rank: rankOf(verdict) }))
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

function rankOf({ pod, losses }: PodVerdict): number {
    if (pod.doNotEvict) return 0;
    if (pod.owner.startsWith("Job/") && losses.length > 0) return 2;
    return /^(Deployment|ReplicaSet|Job)\//.test(pod.owner) ? 3 : 1;
}

function podDescriber(facts: ImpactFacts, verdicts: readonly PodVerdict[]): (verdict: PodVerdict) => LivePod {
    const boundPods = verdicts.filter(({ pod, leaves }) => leaves === "waits-for-node" && pod.serves);
    const waiting = Map.groupBy(boundPods, ({ pod }) => `${pod.node} ${ownerKey(pod)}`);
    return ({ pod, leaves, why, losses }) => {
        const risks = facts.risks?.[pod.uid];
        const bound = leaves === "waits-for-node" ? why : undefined;
        const surgeObstacle = { "replaced-first": "", evicted: why, "waits-for-node": undefined }[leaves];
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
            lostWork: losses.flatMap(({ work }) => work ?? []),
            isWorking: pod.started && risks?.runsToCompletion === true,
            unprobed: risks?.unprobed ?? [],
            pauseBlockers: risks?.pauseBlockers,
        };
    };
}
