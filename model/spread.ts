import { z } from "zod";

const HOSTNAME = "kubernetes.io/hostname";
/** The node label that names a failure zone. */
export const ZONE_LABEL = "topology.kubernetes.io/zone";

/** How replicas are spread across nodes and zones. The argument is the default of `nodes`. */
export const spreadSchema = (nodes: "required" | "preferred") =>
    z
        .strictObject({
            /**
             * `required`: a replica stays pending rather than exceed a skew of 1 between nodes. `onePerNode`: it stays
             * pending rather than share a node. `preferred`: best effort.
             */
            nodes: z.enum(["required", "preferred", "onePerNode"]).default(nodes),
            /** Whether nodes have the label `topology.kubernetes.io/zone`; if so, zones are also balanced, best effort. */
            zones: z.boolean().default(false),
        })
        .prefault({});
export type Spread = z.output<ReturnType<typeof spreadSchema>>;

/**
 * Constraints that spread pods evenly, and an affinity that makes the scheduler choose the emptier node among allowed ones.
 *
 * More replicas than nodes share nodes evenly. Cordoned, unreachable and tainted nodes do not count (`nodeTaintsPolicy:
 * Honor`): otherwise a drained node or a control plane would be the one with no replica, and every replacement would wait
 * for it. Zones are never required: zones of different sizes and even nodes can contradict each other.
 *
 * @param revisionLabels labels of a pod that say its revision: a rollout is then spread by itself, not around the old pods.
 *     Empty where pods are bound to the nodes of their volumes.
 * @see https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/
 */
export function spreadRules(
    { nodes, zones }: Spread,
    matchLabels: Readonly<Record<string, string>>,
    revisionLabels: readonly string[],
) {
    const selector = {
        labelSelector: { matchLabels },
        ...(revisionLabels.length > 0 && { matchLabelKeys: [...revisionLabels] }),
    };
    const evenly = (topologyKey: string, whenUnsatisfiable: "DoNotSchedule" | "ScheduleAnyway") => ({
        maxSkew: 1,
        topologyKey,
        whenUnsatisfiable,
        nodeTaintsPolicy: "Honor",
        ...selector,
    });
    return {
        topologySpreadConstraints: [
            evenly(HOSTNAME, nodes === "required" ? "DoNotSchedule" : "ScheduleAnyway"),
            ...(zones ? [evenly(ZONE_LABEL, "ScheduleAnyway")] : []),
        ],
        affinity: {
            podAntiAffinity: {
                preferredDuringSchedulingIgnoredDuringExecution: [
                    { weight: 100, podAffinityTerm: { topologyKey: HOSTNAME, ...selector } },
                ],
                ...(nodes === "onePerNode" && {
                    requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: HOSTNAME, ...selector }],
                }),
            },
        },
    };
}
