import type { Cause, LiveFacts, LiveWorkload } from "../../../policies/graph/live";
import type { ServingPod } from "../../ports/pods";
import type { PodFacts } from "../../ports/disruptionFacts";
import type { ImpactFacts } from "../podRisks";
import { capacity } from "./capacity";
import { budgetRemedy, decisiveObstacles, mayBeOperated } from "./evictions";
import { fitTogether } from "./fitTogether";
import { liveWorkloads } from "./liveWorkloads";

/** What GET requests reveal about a drain of each node. */
export interface DrainFacts extends PodFacts, ImpactFacts {
    /** The only namespace that was read; undefined for all. */
    readonly namespace: string | undefined;
    /** By resource, why it could not be read. The other facts treat it as empty. */
    readonly failures: { has(resource: "v1/nodes"): boolean };
    /** The tool that manages the nodes, such as k3s or EKS, if quorate does not maintain such clusters. */
    readonly manager: string | undefined;
    readonly serving: readonly ServingPod[];
}

/** The facts for the workload rules about a drain of each node in turn. Pure. */
export function liveFactsOf(gathered: DrainFacts): LiveFacts {
    const facts = applicable(gathered);
    const nodes = [...new Set(facts.pods.map(({ node }) => node))];
    const refusals = budgetRefusals(facts);
    const decisive = decisiveObstacles({ ...facts, goingDown: nodes, runId: "" });
    const obstacles = Map.groupBy(
        [...decisive, ...facts.obstacles.filter(({ mayBlock }) => mayBlock)],
        ({ pod }) => pod,
    );
    const running = new Set(
        facts.pods.flatMap(({ namespace, name, ending }) => (ending ? [] : `${namespace}/${name}`)),
    );
    const obstaclesOf = (pod: string): Cause[] =>
        (obstacles.get(pod) ?? []).map(({ why, next, isBound, mayBlock }) => ({
            detail: why,
            fix: next,
            isAfterEviction: running.has(pod) && !isBound && !mayBlock,
            ...(mayBlock && { mayBlock }),
        }));
    const evicted = liveWorkloads(facts, nodes).map((workload) => ({
        ...workload,
        pods: workload.pods.map((pod) => {
            const key = `${workload.namespace}/${pod.name}`;
            return { ...pod, refusal: refusals.get(key), obstacles: obstaclesOf(key) };
        }),
    }));
    // A pod that has finished or is terminating, and that a finalizer holds.
    const held = [...obstacles].flatMap(([key, [first]]): LiveWorkload[] => {
        const [namespace = "", name = ""] = key.split("/");
        const pod = { ...IDLE_POD, name, node: first?.node ?? "", obstacles: obstaclesOf(key) };
        return running.has(key) ? [] : [{ namespace, owner: `Pod/${name}`, pods: [pod] }];
    });
    return {
        workloads: [...evicted, ...held, ...nodeWorkloads(facts), ...shortNodes(facts)],
        isUnmaintained: facts.manager !== undefined,
    };
}

const IDLE_POD = {
    ...{ serves: false, isLast: false, hasClaims: false, isWorking: false },
    ...{ volumes: [], lostWork: [], unprobed: [] },
} as const;

/** Removes what would mislead on this cluster. */
function applicable(facts: DrainFacts): DrainFacts {
    // If the nodes could not be listed, every pod would seem unable to move.
    const obstacles = facts.obstacles
        .filter(({ isBound }) => !(isBound && facts.failures.has("v1/nodes")))
        .map((each) => (each.isBound && facts.nodes.length === 1 ? { ...each, why: "there is no other node" } : each));
    // Mention surging only on clusters that quorate can drain.
    return { ...facts, obstacles, singles: facts.manager === undefined ? facts.singles : [] };
}

/** By pod, as `namespace/name`. */
function budgetRefusals(facts: DrainFacts): Map<string, Cause> {
    const selections = facts.budgets.flatMap((budget) => budget.pods.map((uid) => ({ uid, budget })));
    const selectionsOf = Map.groupBy(selections, ({ uid }) => uid);
    return new Map(
        facts.blocked.map(({ pod, reason }) => {
            const key = `${pod.namespace}/${pod.name}`;
            const budgets = (selectionsOf.get(pod.uid) ?? []).map(({ budget }) => ({ ...budget, pods: [pod.uid] }));
            if (budgets.length > 1) return [key, { detail: reason, fix: "select each pod with only one PDB" }];
            const view = { ...facts, budgets };
            const detail = mayBeOperated(pod, view) ? `${reason}, unless an operator reacts to the cordon` : reason;
            const isManaged = budgets.some((budget) => budget.isManaged);
            return [
                key,
                { detail, fix: isManaged ? "check that the PDB's operator does that" : budgetRemedy(pod, view) },
            ];
        }),
    );
}

/** DaemonSet and static pods behind a Service. */
function nodeWorkloads({ serving }: DrainFacts): LiveWorkload[] {
    const staying = serving.filter((pod) => pod.nodeWorkload);
    return [...Map.groupBy(staying, ({ nodeWorkload = "" }) => nodeWorkload)].map(([key, pods]) => {
        const [namespace = "", ...owner] = key.split("/");
        const nodePods = pods.map(({ name, node, isReplaceable }) => ({ name, node, failsOver: isReplaceable }));
        return { namespace, owner: owner.join("/"), pods: [], nodePods };
    });
}

/** Needs the requests of all pods. A single node has nowhere to drain to, which the other findings say. */
function shortNodes(facts: DrainFacts): LiveWorkload[] {
    if (facts.namespace !== undefined || facts.nodes.length < 2) return [];
    return facts.nodes.flatMap(({ name }) => {
        const view = { ...facts, goingDown: [name], runId: "" };
        const inTotal = capacity.findings(view);
        const found = inTotal.length > 0 ? inTotal : fitTogether.findings(view);
        const shortages = found.map(({ found: detail, next }) => ({ detail, fix: next }));
        return shortages.length === 0 ? [] : { namespace: "", owner: `Node/${name}`, pods: [], shortages };
    });
}
