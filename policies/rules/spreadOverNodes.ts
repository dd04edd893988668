import { nameOf } from "../graph/resource";
import { replicasOf, mayScale } from "../graph/replicas";
import { type Value, UNKNOWN, at, items } from "../graph/value";
import { isReplicated, servingContainers, workloadsOf } from "../graph/workloads";
import { stackRule } from "./rule";

const HOST_NAME = "kubernetes.io/hostname";
const AFFINITIES = [
    "requiredDuringSchedulingIgnoredDuringExecution",
    "preferredDuringSchedulingIgnoredDuringExecution",
];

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
    settings: {},
    concerns: (resource) => isReplicated(resource) || mayScale(resource),
    check: (resources) =>
        workloadsOf(resources.filter(isReplicated))
            .filter((workload) => (replicasOf(workload, resources).least ?? 0) > 1)
            .filter(({ podSpec }) => servingContainers(podSpec).length > 0 && !isSpread(podSpec))
            .map(({ resource }) => ({
                resource,
                message: `${nameOf(resource)}: its replicas may all be on one node; write topologySpreadConstraints: [{ maxSkew: 1, topologyKey: "${HOST_NAME}", ... }]`,
            })),
});

/** Whether the pod has anti-affinity or a spread constraint across nodes. Also true if that is unknown in a preview. */
function isSpread(podSpec: Value): boolean {
    const antiAffinity = at(podSpec, "affinity", "podAntiAffinity");
    const terms = AFFINITIES.map((kind) => at(antiAffinity, kind));
    const places: readonly Value[] = [at(podSpec, "topologySpreadConstraints"), ...terms];
    if (places.includes(UNKNOWN)) return true;
    return places
        .flatMap((place) => items(place))
        .flatMap((term): readonly Value[] => [at(term, "topologyKey"), at(term, "podAffinityTerm", "topologyKey")])
        .some((key) => key === HOST_NAME || key === UNKNOWN);
}
