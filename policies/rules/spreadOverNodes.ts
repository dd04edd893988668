import { selectsLabels } from "../graph/selectors";
import { carriesTraffic, hasHostPort, servedOf } from "../graph/traffic";
import { type Value, at, hasUnknown, mayBe, possibleItems } from "../graph/value";
import { HOST_NAME } from "../graph/workloads";
import { UNKNOWN_VALUES, skipIf, violation } from "./finding";
import { stackRule } from "./rule";
import { MOVES_IN_TURN, uncounted } from "./tooFewReplicas";

const FIX =
    `write topologySpreadConstraints: [{ maxSkew: 1, topologyKey: "${HOST_NAME}", whenUnsatisfiable: ` +
    "ScheduleAnyway, labelSelector: ... }] with the pods' labels";

/** Replicas must be spread over nodes, or one drain takes them all down (TRAPS 32). */
export const spreadOverNodes = stackRule({
    name: "spread-over-nodes",
    wants: "Replicas that serve traffic are spread across nodes.",
    why: "Replicas on the same node all fail with that node, however many there are.",
    source: {
        title: "Kubernetes: topology spread constraints",
        url: "https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/",
    },
    advice: "Add topologySpreadConstraints over kubernetes.io/hostname, or an anti-affinity over it.",
    level: "mandatory",
    severity: "high",
    consequence: { effect: "risk", heading: "All replicas can be on one node" },
    concerns: carriesTraffic,
    check: (resources) =>
        servedOf(resources).flatMap((workload) => {
            const { resource, least, inlets, unknown } = workload;
            // A node has each host port once.
            if ((least !== undefined && least < 2) || hasHostPort(workload)) return [];
            const terms = spreadTerms(workload.podSpec);
            const matches = terms.map((term) => selectsLabels(at(term, "labelSelector"), workload.labels));
            if (terms.some((term, index) => matches[index] === "yes" && !hasUnknown(term))) return [];
            if (inlets.length === 0) return skipIf(resource, unknown);
            if (least === undefined) return skipIf(resource, uncounted(workload));
            if (matches.some((match) => match !== "no")) return skipIf(resource, UNKNOWN_VALUES);
            const cause = terms.length > 0 ? ", because the labelSelector of its spread does not select them" : "";
            const handled = `in a drain, ${MOVES_IN_TURN}`;
            return [violation(resource, `its replicas may all be on one node${cause}`, FIX, { handled })];
        }),
});

/** The constraints and anti-affinity terms that may keep pods on different nodes. A strict one over zones does too. */
function spreadTerms(podSpec: Value): readonly Value[] {
    const overNodes = (term: Value): boolean => mayBe(at(term, "topologyKey"), HOST_NAME);
    const antiAffinity = at(podSpec, "affinity", "podAntiAffinity");
    return [
        ...possibleItems(at(podSpec, "topologySpreadConstraints")).filter(
            (term) => overNodes(term) || mayBe(at(term, "whenUnsatisfiable"), "DoNotSchedule"),
        ),
        ...possibleItems(at(antiAffinity, "requiredDuringSchedulingIgnoredDuringExecution")),
        ...possibleItems(at(antiAffinity, "preferredDuringSchedulingIgnoredDuringExecution"))
            .map((weighted) => at(weighted, "podAffinityTerm"))
            .filter(overNodes),
    ];
}
