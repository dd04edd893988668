import type { types } from "@pulumi/kubernetes";
import { type Rule, problemIf } from "../../model/rules";
import { wholeNumber } from "./fields";
import { type Identity, metadataOf, selectorOf } from "./labels";

/** How many replicas drains may evict at the same time. 0 would block every drain (TRAPS 31). */
export const maxUnavailableSchema = wholeNumber(1).default(1);

/** The arguments that determine a workload's minimum number of replicas. */
export interface ReplicaCount {
    readonly maxUnavailable: number;
    readonly replicas?: number | undefined;
    readonly autoscaling?: { readonly min: number } | undefined;
}

/** With three replicas, one can be drained while another fails. */
export const DEFAULT_REPLICAS = 3;

/** The autoscaler's minimum, or else `replicas`. The PDB is validated against this. */
function fewestReplicas({ replicas, autoscaling }: ReplicaCount): number {
    return autoscaling?.min ?? replicas ?? DEFAULT_REPLICAS;
}

/** With a single replica, a PDB either blocks every drain or protects nothing (TRAPS 31, 32). */
export const moreThanOneReplica: Rule<ReplicaCount> = ({ replicas, autoscaling }) => [
    ...problemIf(
        replicas === 1,
        "replicas",
        "1 replica with a PodDisruptionBudget either blocks every drain or is down during each; write 2 or more",
    ),
    ...problemIf(
        autoscaling?.min === 1,
        "autoscaling.min",
        "1 lets the autoscaler leave a single replica, which is down during every drain; write 2 or more",
    ),
];

/** The PDB must always leave one replica serving. */
export const budgetBelowReplicas: Rule<ReplicaCount> = (args) => {
    const fewest = fewestReplicas(args);
    const what = args.autoscaling === undefined ? "replicas" : "replicas that the autoscaler can scale down to";
    return problemIf(
        fewest > 1 && args.maxUnavailable >= fewest,
        "maxUnavailable",
        `${args.maxUnavailable} lets a drain evict all ${fewest} ${what}; write at most ${fewest - 1}`,
    );
};

/**
 * A workload's PDB. Unready pods may always be evicted (`AlwaysAllow`), so that a broken rollout does not block a
 * drain.
 */
export function disruptionBudget(args: Identity & { readonly maxUnavailable: number }) {
    return {
        metadata: metadataOf(args),
        spec: {
            maxUnavailable: args.maxUnavailable,
            unhealthyPodEvictionPolicy: "AlwaysAllow",
            selector: { matchLabels: selectorOf(args.name) },
        },
    } satisfies types.input.policy.v1.PodDisruptionBudget;
}
