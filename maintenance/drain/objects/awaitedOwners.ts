import type { EvictablePod, Workload } from "../../ports/pods";

const AWAITED_KINDS = ["Deployment", "ReplicaSet", "StatefulSet", "ReplicationController"] as const;

/**
 * A kind that reports its desired and ready replicas, so that quorate can wait for the replacements of evicted pods.
 */
export type AwaitedKind = (typeof AWAITED_KINDS)[number];

/** The kind of an owner whose pods are waited for; undefined for any other. @param owner as `EvictablePod.owner` */
export function kindToAwait(owner: string): AwaitedKind | undefined {
    return AWAITED_KINDS.find((kind) => owner[kind.length] === "/" && owner.startsWith(kind));
}

/** For example `Deployment shop/web`. */
export function ownerLabel({ namespace, owner }: Pick<EvictablePod, "namespace" | "owner">): string {
    return owner.replace("/", ` ${namespace}/`);
}

/**
 * Whether an owner is expected to replace an evicted pod with one that serves. A Job is not: its work is only delayed.
 */
export function isServingOwner(owner: string): boolean {
    return owner !== "" && !owner.startsWith("Job/");
}

/** A key that is equal for pods of the same owner. Each bare pod has its own key. */
export function ownerKey({ namespace, owner, uid = "" }: Workload & { readonly uid?: string }): string {
    return owner === "" ? uid : `${namespace}/${owner}`;
}
