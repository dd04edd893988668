import { ownerKey } from "../../drain/objects/podOwners";
import type { EvictablePod, EvictedPod } from "../../ports/pods";
import type { HostScope } from "../hostScope";

const NOTES = ["evicted-storage", "evicted-rest"] as const;

/** The journal note of the pods that are replaced first. Their eviction is no outage. */
export const SURGED_NOTE = "surged";

/** The journal note in which a drain phase records its evicted pods. */
export type EvictionNote = (typeof NOTES)[number];

/**
 * The pods that were evicted from this host in this run, including before a crash; only those of one phase if it is
 * given.
 */
export function evictedBefore({ notes }: HostScope, only?: EvictionNote): readonly EvictedPod[] {
    const wanted = only === undefined ? NOTES : [only];
    return wanted.flatMap((note) => JSON.parse(notes.read(note) ?? "[]") as EvictedPod[]);
}

/** The pods that a journal note records as evicted or replaced first; none for any other note. */
export function podsIn({ key, value }: { readonly key: string; readonly value: string }): readonly EvictedPod[] {
    return [...NOTES, SURGED_NOTE].includes(key) ? (JSON.parse(value) as EvictedPod[]) : [];
}

/**
 * Records pods before they are evicted, so that a resumed run knows about them.
 * @param previous the pods that were evicted just before these appeared
 */
export async function remember(
    scope: HostScope,
    note: EvictionNote,
    pods: readonly EvictablePod[],
    previous: readonly EvictablePod[],
): Promise<void> {
    const replaced = new Set(previous.map(ownerKey));
    const known = evictedBefore(scope, note);
    const added = pods
        .filter((pod) => !known.some(({ uid }) => uid === pod.uid))
        .map(({ namespace, name, uid, owner, claims }) => ({ namespace, name, uid, owner, claims }))
        .map((pod) => (replaced.has(ownerKey(pod)) ? { ...pod, isReplacement: true } : pod));
    if (added.length > 0) await scope.notes.write(note, JSON.stringify([...known, ...added]));
}

/** The pods of this host that this run has set out to replace first. */
export function surgedBefore({ notes }: HostScope): readonly EvictedPod[] {
    return JSON.parse(notes.read(SURGED_NOTE) ?? "[]") as EvictedPod[];
}

/** Records pods before they are released. */
export async function rememberSurged(scope: HostScope, pods: readonly EvictablePod[]): Promise<void> {
    const [known, at] = [surgedBefore(scope), scope.ports.clock.now().toISOString()];
    const added = pods
        .filter((pod) => !known.some(({ uid }) => uid === pod.uid))
        .map(({ namespace, name, uid, owner, node, claims }) => ({ namespace, name, uid, owner, node, claims, at }));
    if (added.length > 0) await scope.notes.write(SURGED_NOTE, JSON.stringify([...known, ...added]));
}
