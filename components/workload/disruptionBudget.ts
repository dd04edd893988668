import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import { type Rule, problemIf } from "../../model/rules";
import { wholeNumber } from "./fields";
import { type Identity, metadataOf, selectorOf } from "./labels";

const NOT_AN_AMOUNT = "is not valid; write a whole number of at least 1, or a percentage such as 25%";

/** How many replicas drains may evict at the same time. 0 would block every drain (TRAPS 31). */
export const maxUnavailableSchema = z
    .union([wholeNumber(1), z.string().regex(/^[1-9]\d*%?$/, { error: NOT_AN_AMOUNT })], { error: NOT_AN_AMOUNT })
    .transform((amount) => (String(amount).endsWith("%") ? amount : Number(amount)))
    .default(1);

/** The arguments that determine a workload's number of replicas, and how many of them may be evicted. */
export interface ReplicaCount {
    readonly maxUnavailable: number | string;
    readonly replicas?: number | undefined;
    readonly autoscaling?: { readonly min: number; readonly max: number } | undefined;
}

/** With three replicas, one can be drained while another fails. */
export const DEFAULT_REPLICAS = 3;

/** The autoscaler's maximum, or else `replicas`. */
export function mostReplicas({ replicas, autoscaling }: ReplicaCount): number {
    return autoscaling?.max ?? replicas ?? DEFAULT_REPLICAS;
}

/** How many of so many replicas the PDB lets drains evict. Kubernetes rounds a percentage up. */
export function evictable({ maxUnavailable }: ReplicaCount, replicas: number): number {
    return typeof maxUnavailable === "number" ? maxUnavailable : Math.ceil((parseInt(maxUnavailable) * replicas) / 100);
}

/** Of two replicas or more, the PDB must always leave one serving. */
export const budgetBelowReplicas: Rule<ReplicaCount> = (args) => {
    const fewest = Math.max(2, args.autoscaling?.min ?? mostReplicas(args));
    const what = args.autoscaling === undefined ? "replicas" : "replicas that the autoscaler can scale down to";
    return problemIf(
        evictable(args, fewest) >= fewest && mostReplicas(args) > 1,
        "maxUnavailable",
        `${args.maxUnavailable} lets a drain evict all ${fewest} ${what}; write at most ${fewest - 1}`,
    );
};

/**
 * A workload's PDB. Unready pods may always be evicted (`AlwaysAllow`), so that a broken rollout does not block a
 * drain. Undefined for a single replica, whose PDB would block every drain or protect nothing (TRAPS 31, 32).
 */
export function disruptionBudget(args: Identity & ReplicaCount) {
    if (mostReplicas(args) < 2) return undefined;
    return {
        metadata: metadataOf(args),
        spec: {
            maxUnavailable: args.maxUnavailable,
            unhealthyPodEvictionPolicy: "AlwaysAllow",
            selector: { matchLabels: selectorOf(args.name) },
        },
    } satisfies types.input.policy.v1.PodDisruptionBudget;
}
