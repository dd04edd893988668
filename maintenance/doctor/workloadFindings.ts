import { groupBy } from "../../model/groupBy";
import { shortList } from "../base/shortList";
import { capacity } from "../checks/disruption/capacity";
import { budgetRemedy, decisiveObstacles, mayBeOperated } from "../checks/disruption/evictions";
import { fitTogether } from "../checks/disruption/fitTogether";
import { impactOf } from "../checks/disruption/impact";
import { IMPACT_RULES } from "../checks/disruption/impactRules";
import type { Impact } from "../cluster/impact";
import { SIGTERM_DELAY } from "../cluster/kubelets";
import { type EvictablePod, sleepsFor } from "../cluster/pods";
import type { WorkloadFacts } from "./workloadFacts";

/** One effect of a drain on one workload, as `-o json` prints it. For a lack of capacity, `workload` is `Node/name`. */
export interface WorkloadFinding extends Omit<Impact, "effect"> {
    readonly effect: Impact["effect"] | "blocks-drain";
}

/** The heading of each check, in the order of the report. */
export const HEADINGS: ReadonlyMap<string, string> = new Map([
    ["blocking-budget", "Blocks a drain"],
    ["pods-can-move", "Blocks a drain"],
    ["capacity", "Blocks a drain"],
    ...IMPACT_RULES.map(({ name, heading }) => [name, heading] as const),
    ["early-sigterm", "Can fail requests when it is evicted"],
    ["node-pods", "Fails requests when its host shuts down"],
    ["no-cpu-request", "Can fail requests during a drain"],
]);

/** What a drain of each node in turn would do to the workloads. Pure. */
export function workloadFindings(gathered: WorkloadFacts): WorkloadFinding[] {
    const facts = applicable(gathered);
    const nodes = [...new Set(facts.pods.map(({ node }) => node))];
    return [
        ...blockingBudgets(facts),
        ...immovablePods(facts, nodes),
        ...lackOfCapacity(facts),
        ...impactOf(facts, nodes),
        ...earlySigterm(facts),
        ...servingNodePods(facts),
        ...missingCpuRequests(facts),
    ];
}

/** Removes what would mislead on this cluster. */
function applicable(facts: WorkloadFacts): WorkloadFacts {
    // If the nodes could not be listed, every pod would seem unable to move, so drop those findings.
    const obstacles = facts.obstacles
        .filter(({ isBound }) => !(isBound && facts.failures.has("v1/nodes")))
        .map((each) => (each.isBound && facts.nodes.length === 1 ? { ...each, why: "there is no other node" } : each));
    // Mention surging only on clusters that quorate can drain.
    return { ...facts, obstacles, singles: facts.manager === undefined ? facts.singles : [] };
}

/** A finding about one pod. */
interface PodFinding extends Pick<WorkloadFinding, "detail" | "fix"> {
    readonly pod: Pick<EvictablePod, "namespace" | "name" | "node" | "owner">;
}

function byWorkload(check: string, effect: WorkloadFinding["effect"], found: readonly PodFinding[]): WorkloadFinding[] {
    const workloadOf = (pod: PodFinding["pod"]) => pod.owner || `Pod/${pod.name}`;
    return [...groupBy(found, ({ pod, fix }) => `${pod.namespace}/${workloadOf(pod)} ${fix}`).values()].flatMap((own) =>
        own.slice(0, 1).map(({ pod, fix }) => ({
            check,
            effect,
            namespace: pod.namespace,
            workload: workloadOf(pod),
            pods: [...new Set(own.map((each) => each.pod))].map(({ name, node }) => ({ name, node })),
            detail: [...new Set(own.map(({ detail }) => detail))].join("; "),
            fix,
        })),
    );
}

function blockingBudgets(facts: WorkloadFacts): WorkloadFinding[] {
    const budgetsIn = groupBy(facts.budgets, ({ namespace }) => namespace);
    const found = facts.blocked.map(({ pod, reason }) => {
        const budgets = (budgetsIn.get(pod.namespace) ?? []).filter(({ pods }) => pods.includes(pod.uid));
        if (budgets.length > 1) return { pod, detail: reason, fix: "select each pod with only one PDB" };
        const view = { ...facts, budgets };
        const detail = mayBeOperated(pod, view) ? `${reason}, unless an operator reacts to the cordon` : reason;
        const isManaged = budgets.some((budget) => budget.isManaged);
        return { pod, detail, fix: isManaged ? "check that the PDB's operator does that" : budgetRemedy(pod, view) };
    });
    return byWorkload("blocking-budget", "blocks-drain", found);
}

function immovablePods(facts: WorkloadFacts, goingDown: readonly string[]): WorkloadFinding[] {
    const pods = new Map(facts.pods.map((pod) => [`${pod.namespace}/${pod.name}`, pod]));
    const found = decisiveObstacles({ ...facts, goingDown, runId: "" }).map(({ pod: key, node, why, next }) => {
        const [namespace = "", name = ""] = key.split("/");
        // A finished pod that a finalizer holds is not among the pods to evict.
        return { pod: pods.get(key) ?? { namespace, name, node, owner: "" }, detail: why, fix: next };
    });
    return byWorkload("pods-can-move", "blocks-drain", found);
}

/** Needs the requests of all pods. A single node has nowhere to drain to, which the other findings say. */
function lackOfCapacity(facts: WorkloadFacts): WorkloadFinding[] {
    if (facts.namespace !== undefined || facts.nodes.length < 2) return [];
    const shortage = (name: string) => {
        const view = { ...facts, goingDown: [name], runId: "" };
        const inTotal = capacity.findings(view);
        return inTotal.length > 0 ? inTotal : fitTogether.findings(view);
    };
    return facts.nodes.flatMap(({ name }) =>
        shortage(name).map(({ found, next }) => ({
            check: capacity.name,
            effect: "blocks-drain" as const,
            namespace: "",
            workload: `Node/${name}`,
            pods: [],
            detail: found,
            fix: next,
        })),
    );
}

/** Endpoints that get SIGTERM while proxies still route to them, because no drain of quorate can delay it. */
function earlySigterm({ pods, risks, serving, manager }: WorkloadFacts): WorkloadFinding[] {
    const fix = "add a preStop hook with `sleep: {seconds: 5}`; an exec hook can fail or return at once";
    const endpoints = new Set(serving.map(({ uid }) => uid));
    const found = pods.flatMap((pod) => {
        if (!pod.serves || sleepsFor(pod, SIGTERM_DELAY) || !endpoints.has(pod.uid)) return [];
        if (manager !== undefined) return { pod, detail: "can get SIGTERM while requests still arrive", fix };
        const blockers = risks?.[pod.uid]?.pauseBlockers;
        if (blockers === undefined) return [];
        const detail = `livenessProbe.failureThreshold: 1 in ${shortList(blockers)} prevents the SIGTERM delay`;
        return { pod, detail, fix };
    });
    return byWorkload("early-sigterm", "fails-requests", found);
}

/** DaemonSet and static pods behind a Service. quorate takes them out of it before a shutdown, if it can fail over. */
function servingNodePods({ serving, manager }: WorkloadFacts): WorkloadFinding[] {
    const found = serving.flatMap(({ nodeWorkload, isReplaceable, ...rest }) => {
        if (nodeWorkload === undefined || (isReplaceable && manager === undefined)) return [];
        const pod = { ...rest, owner: nodeWorkload.slice(rest.namespace.length + 1) };
        if (isReplaceable) return { pod, detail: "a drain leaves it in its Service", fix: "run it as a Deployment" };
        const fix = "let the Service use a ready pod on another node";
        return { pod, detail: "its Service does not fail over", fix };
    });
    return byWorkload("node-pods", "fails-requests", found);
}

function missingCpuRequests({ warnings }: WorkloadFacts): WorkloadFinding[] {
    return warnings.map(({ rule, subject, evidence, next }) => {
        const [kind, namespace = "", name] = subject.split(/[ /]/);
        const detail = evidence.join("; ");
        return {
            check: rule,
            effect: "fails-requests",
            namespace,
            workload: `${kind}/${name}`,
            pods: [],
            detail,
            fix: next,
        };
    });
}
