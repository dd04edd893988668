import { allowanceOf, evictable } from "../graph/budgets";
import { type Counted, countedOf, mayScale } from "../graph/replicas";
import type { GraphResource } from "../graph/resource";
import { isBudget, selectionsOf, selectsLabels } from "../graph/selectors";
import { type Value, at, count, hasUnknown, mayBe, possibleItems } from "../graph/value";
import { HOST_NAME, replacesPods } from "../graph/workloads";
import { type Consequence, UNKNOWN_VALUES, type Verdict, replicasText, skipIf, violation } from "./finding";
import { stackRule } from "./rule";

const POLICY = "nodeTaintsPolicy: Honor";
const PENDING: Consequence = { effect: "degraded", heading: "Lacks replicas until the node is back" };
const ON_FEWER_NODES: Consequence = { effect: "risk", heading: "Can block a drain on fewer nodes" };

/** The drained node counts as a domain without pods, so no other node may have more than `maxSkew`. */
export const spreadAllowsDrain = stackRule({
    name: "spread-allows-drain",
    wants: "A strict spread over nodes leaves out cordoned nodes.",
    why:
        "With DoNotSchedule, the drained node counts as a node without pods. Once every other node has maxSkew " +
        "pods, the replacements stay Pending, and a PodDisruptionBudget can block the drain.",
    source: {
        title: "Kubernetes: topology spread constraints",
        url: "https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/",
    },
    advice: `Write ${POLICY} in the constraint.`,
    level: "mandatory",
    severity: "high",
    settings: { nodes: { default: 3, minimum: 2, means: "the fewest nodes that a workload can run on" } },
    supersedes: "pods-can-move",
    consequence: { effect: "blocks-drain", heading: "Blocks a drain" },
    concerns: (resource) => replacesPods(resource) || mayScale(resource) || isBudget(resource),
    check: (resources, { nodes }) => {
        const constraintsOf = ({ podSpec }: Counted): readonly Value[] =>
            possibleItems(at(podSpec, "topologySpreadConstraints"));
        const workloads = countedOf(resources).filter((workload) => constraintsOf(workload).length > 0);
        const budgets = selectionsOf(resources.filter(isBudget), workloads);
        return workloads.flatMap((workload) => {
            const [budget] = budgets.selectorsOf(workload).sure;
            return constraintsOf(workload).flatMap((constraint) => verdictOn(workload, constraint, nodes, budget));
        });
    },
});

function verdictOn(
    { resource, labels, most }: Counted,
    constraint: Value,
    nodes: number,
    budget: GraphResource | undefined,
): readonly Verdict[] {
    const [key, when, taints] = ["topologyKey", "whenUnsatisfiable", "nodeTaintsPolicy"].map((k) => at(constraint, k));
    const match = selectsLabels(at(constraint, "labelSelector"), labels);
    const isStrict = mayBe(key, HOST_NAME) && mayBe(when, "DoNotSchedule");
    if (!isStrict || taints === "Honor" || match === "no") return [];
    const skew = count(at(constraint, "maxSkew"), 1);
    if (most === undefined || !skew || match === "maybe" || hasUnknown([key, when, taints]))
        return skipIf(resource, UNKNOWN_VALUES);
    if (most <= skew * (nodes - 1)) return [];
    const detail =
        `its DoNotSchedule spread counts a drained node as empty, so ${replicasText(most)} do not fit during a ` +
        `drain unless it can run on ${Math.ceil(most / skew) + 1} nodes or more`;
    const stuck = resource.live?.pods.filter(({ obstacles }) => obstacles?.some((one) => one.detail.includes(POLICY)));
    const isHarmless = stuck?.length === 0;
    const pending = most - skew * (nodes - 1);
    const blocks = stuck !== undefined || (budget && pending > (evictable(allowanceOf(budget), most) ?? 0));
    const consequence = isHarmless ? ON_FEWER_NODES : blocks ? undefined : PENDING;
    const explains = isHarmless ? [] : undefined;
    return [violation(resource, detail, `write ${POLICY} in the constraint`, { consequence, explains })];
}
