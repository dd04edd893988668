import type { Cause, LivePod } from "../graph/live";
import { type GraphResource, kindOf } from "../graph/resource";
import { isService } from "../graph/selectors";
import { servedOf } from "../graph/traffic";
import { workloadOf } from "../graph/workloads";
import { type Consequence, type Finding, violation } from "./finding";
import type { Check, WorkloadText } from "./rule";
import { MOVES_FIRST, ONLY_POD_MOVES, singleReplicaFix } from "./tooFewReplicas";

type LiveRule = Check & WorkloadText;

const BLOCKS: Consequence = { effect: "blocks-drain", heading: "Blocks a drain" };
const MAY_BLOCK: Consequence = { effect: "blocks-drain", heading: "May block a drain", isGuess: true };
const NO_PLACE: Consequence = { effect: "not-replaced", heading: "Evicted pods would not be replaced" };

/** A PDB that allows no disruption now, although its spec may. */
export const blockingBudget = podRule("blocking-budget", BLOCKS, ({ refusal }) => (refusal ? [refusal] : []));

/** A pod that would not be replaced, or that a finalizer holds. */
export const podsCanMove = podRule("pods-can-move", BLOCKS, ({ obstacles = [] }) => obstacles);

/** A node whose pods do not fit on the others. */
export const capacity = liveRule("capacity", NO_PLACE, (resource) =>
    (resource.live?.shortages ?? []).map(({ detail, fix }) => violation(resource, detail, fix)),
);

/** A workload whose new pod would be rejected, or lacks a Secret or a ConfigMap. */
export const rejectedReplacements = replacementRule(
    "rejected",
    { effect: "not-replaced", heading: "Replacement pods would be rejected" },
    "repair the webhook, or provide what is missing",
);

/** A workload whose new pod was not tried. */
export const uncheckedReplacements = replacementRule(
    "unchecked",
    { effect: "unknown", heading: "Replacement pods were not checked" },
    "remove the cause, or plan fewer hosts at a time",
);

/** A workload whose ready pods can all run only on one node. */
export const boundPods = podRule(
    "bound-pods",
    { effect: "down", heading: "Down until its node is back" },
    ({ serves, bound, isLast }) =>
        serves && bound && isLast
            ? [{ detail: bound, fix: "plan for the outage, or replicate the application to another node" }]
            : [],
);

/** A replica that waits for its node while others serve. */
export const boundReplicas = podRule(
    "bound-replicas",
    { effect: "degraded", heading: "Lacks a replica until its node is back" },
    ({ serves, bound, isLast }) =>
        serves && bound && !isLast
            ? [{ detail: bound, fix: "make sure that the other replicas can carry the load" }]
            : [],
);

/** A workload that has one ready pod now, however many it wants. */
export const singlePods = liveRule("single-pods", ONLY_POD_MOVES, (resource) => {
    const pods = (resource.live?.pods ?? []).filter(({ serves, bound, isLast }) => serves && !bound && isLast);
    const [first, workload] = [pods[0], workloadOf(resource)];
    if (first === undefined || workload === undefined) return [];
    const { surgeObstacle } = first;
    const detail = surgeObstacle ? `cannot surge, because it ${surgeObstacle}` : "has no other ready pod";
    const isShort = surgeObstacle === undefined && (resource.live?.pods.length ?? 0) > 1;
    const fix = isShort ? "repair the pods that are not ready" : singleReplicaFix(workload, 2);
    return [violation(resource, detail, fix, { pods, handled: surgeObstacle === "" ? MOVES_FIRST : undefined })];
});

/** Replicas that one host's failure would take down together. The scheduler never moves a running pod. */
export const replicasTogether = liveRule(
    "replicas-together",
    { effect: "risk", heading: "Down if one host fails" },
    (resource) => {
        const pods = (resource.live?.pods ?? []).filter(({ serves }) => serves);
        const [first] = pods;
        if (first === undefined || pods.length < 2 || pods.some(({ node, bound }) => bound || node !== first.node))
            return [];
        const fix = "declare a spread over nodes; if it has one, delete one of these pods";
        return [violation(resource, `its ${pods.length} ready pods are all on ${first.node}`, fix, { pods })];
    },
);

/** A DaemonSet or static pod that a Service still uses when its host shuts down, because no drain evicts it. */
export const nodePods: LiveRule = {
    name: "node-pods",
    level: "advisory",
    settings: {},
    consequence: { effect: "fails-requests", heading: "Fails requests when its host shuts down" },
    scope: "stack",
    concerns: (resource) => isService(resource) || ["DaemonSet", "Pod"].includes(kindOf(resource)),
    check: (resources) => {
        const idle = servedOf(resources).filter(
            ({ podSpec, inlets, unknown }) => podSpec && !unknown && !inlets.length,
        );
        const scraped = new Set(idle.map(({ resource }) => resource));
        return resources.flatMap((resource) => {
            const pods = scraped.has(resource) ? [] : (resource.live?.nodePods ?? []);
            return [...Map.groupBy(pods, ({ failsOver }) => failsOver)].map(([failsOver, same]) => {
                const [detail, fix] = failsOver
                    ? ["a drain leaves it in its Service", "add a preStop sleep, and enable graceful node shutdown"]
                    : ["its Service does not fail over", "let the Service use a ready pod on another node"];
                const handled = failsOver ? "takes the pod out of its Services first" : undefined;
                return violation(resource, detail, fix, { pods: same, handled });
            });
        });
    },
};

function liveRule(name: string, consequence: Consequence, check: (resource: GraphResource) => Finding[]): LiveRule {
    return { name, level: "advisory", settings: {}, consequence, scope: "resource", concerns: () => true, check };
}

function podRule(name: string, consequence: Consequence, causesOf: (pod: LivePod) => readonly Cause[]): LiveRule {
    return liveRule(name, consequence, (resource) =>
        (resource.live?.pods ?? []).flatMap((pod) =>
            causesOf(pod).map(({ detail, fix, isAfterEviction, mayBlock }) =>
                violation(resource, detail, fix, {
                    pods: [pod],
                    consequence: isAfterEviction ? NO_PLACE : mayBlock ? MAY_BLOCK : undefined,
                }),
            ),
        ),
    );
}

function replacementRule(kind: "rejected" | "unchecked", consequence: Consequence, fix: string): LiveRule {
    return liveRule(`${kind}-replacements`, consequence, (resource) => {
        const replacement = resource.live?.replacement;
        return replacement?.kind === kind ? [violation(resource, replacement.reason, fix)] : [];
    });
}
