import type { EvictablePod } from "./pods";

const AWAITED_KINDS = ["Deployment", "ReplicaSet", "StatefulSet", "ReplicationController"] as const;

/** A kind that says how many pods it wants and has, so that replacements of evicted ones can be waited for. */
export type AwaitedKind = (typeof AWAITED_KINDS)[number];

/** The kind of an owner whose pods are waited for; undefined for any other. @param owner as `EvictablePod.owner` */
export function kindToAwait(owner: string): AwaitedKind | undefined {
    return AWAITED_KINDS.find((kind) => owner[kind.length] === "/" && owner.startsWith(kind));
}

/** For example `Deployment shop/web`. */
export function ownerLabel({ namespace, owner }: Pick<EvictablePod, "namespace" | "owner">): string {
    return owner.replace("/", ` ${namespace}/`);
}

/** Whether an owner is expected to replace an evicted pod so that it serves again. A Job's work is only done later. */
export function isServingOwner(owner: string): boolean {
    return owner !== "" && !owner.startsWith("Job/");
}
