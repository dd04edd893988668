import type { V1Deployment, V1Pod } from "@kubernetes/client-node";
import { rolloutLimit } from "../../../policies/graph/rollouts";
import type { Value } from "../../../policies/graph/value";
import { redact } from "../../base/redact";
import { orEmpty } from "../../ports/apiErrors";
import type { ClusterReads } from "../../ports/clusterReads";
import type { EvictablePod, Workload } from "../../ports/pods";
import { evictablePod } from "../evictablePods";
import { ownerNames, RELEASED_LABEL, releasedFrom, requiredPods } from "../objects/podOwners";
import { isActive, qualifiedName, serves } from "../objects/podView";
import { verdictOf } from "./replacementPods";

/** Marks a Deployment whose `minReadySeconds` a killed run of version 0.5.0 has left raised. */
export const HOLD_LABEL = "quorate.dev/surge-from";

/** A Deployment whose pods are being replaced first, at one moment. */
export interface SurgeState {
    /** Its pods that have neither finished nor started to terminate, by UID. */
    readonly pods: ReadonlyMap<string | undefined, V1Pod>;
    /** How many more pods its `maxSurge` allows. */
    readonly room: number;
    /** How many available pods it needs. */
    readonly required: number;
    /** Its available pods without this released one, and without those that are leaving. */
    availableWithout(uid: string): number;
    /** Its newest pod that is not ready. */
    readonly starting: V1Pod | undefined;
    /** Why a further pod finds no node or exceeds a quota, as a clause. */
    readonly noRoom: string | undefined;
}

/**
 * Reads how far the replacements of a Deployment's released pods are; undefined if it is gone, or wants no pod.
 * @param nodes those whose released pods count; any other is left over, and may go at any time
 * @param leaving the UIDs of the released pods whose eviction has begun; it may grow afterwards
 */
export async function surgeState(
    reads: ClusterReads,
    workload: Workload,
    nodes: readonly string[],
    leaving: () => ReadonlySet<string>,
): Promise<SurgeState | undefined> {
    const { namespace, owner } = workload;
    const { spec, status } = (await reads.read("apps/v1/deployments", owner.split("/")[1] ?? "", namespace)) ?? {};
    const wanted = spec?.replicas ?? 1;
    // A PDB allows no eviction of a released pod while it expects no other.
    if (spec === undefined || wanted === 0) return undefined;
    const selected = (await reads.list("v1/pods", { namespace, labels: spec.selector })).filter(isActive);
    // The selectors of two Deployments may overlap.
    const owners = await ownerNames(reads, selected);
    const all = selected.filter((_, index) => owners[index] === owner);
    const controlled = all.filter((pod) => releasedFrom(pod) === undefined);
    const released = all.filter((pod) => releasedFrom(pod) && nodes.includes(pod.spec?.nodeName ?? ""));
    // The status knows `minReadySeconds`, but may still count a pod that was just released.
    const available = Math.min(controlled.filter(serves).length, status?.availableReplicas ?? 0);
    const serving = released.filter(serves).map(({ metadata }) => metadata?.uid ?? "");
    const starting = controlled.filter((pod) => !serves(pod)).sort(newestFirst)[0];
    const verdict = starting && !starting.status?.nominatedNodeName ? verdictOf(starting) : undefined;
    const overQuota = status?.conditions?.find(
        ({ type, message }) => type === "ReplicaFailure" && message?.includes("exceeded quota"),
    );
    const quota = overQuota && `cannot create a further pod (${redact(overQuota.message ?? "")})`;
    return {
        pods: new Map(all.map((pod) => [pod.metadata?.uid, pod])),
        room: Math.max(1, rolloutLimit(spec as unknown as Value, "maxSurge", wanted) ?? 1) - released.length,
        required: requiredPods(wanted, workload),
        availableWithout: (uid) => available + serving.filter((each) => each !== uid && !leaving().has(each)).length,
        starting,
        noRoom: verdict ? `finds no node for a further pod (${verdict})` : quota,
    };
}

/** Orders pods by their creation. */
export function newestFirst(one: V1Pod, other: V1Pod): number {
    const timeOf = ({ metadata }: V1Pod): number => new Date(metadata?.creationTimestamp ?? 0).getTime();
    return timeOf(other) - timeOf(one);
}

/** Whether the new pod may only be waiting for a Lease of the old one: it runs the same images, and has not crashed. */
export async function waitsForLease(reads: ClusterReads, old: V1Pod, { status }: V1Pod): Promise<boolean> {
    const images = old.status?.containerStatuses?.map(({ imageID }) => imageID);
    const isRunning = status?.containerStatuses?.every(
        ({ state, started, restartCount, imageID }) =>
            state?.running && started !== false && restartCount === 0 && images?.includes(imageID),
    );
    const leases = isRunning ? await orEmpty(reads.list("coordination.k8s.io/v1/leases")) : [];
    return leases.some(({ spec }) => spec?.holderIdentity?.includes(old.metadata?.name ?? "/"));
}

/** The pods that a run has released, and not yet evicted or taken back. */
export async function releasedPods(reads: ClusterReads, node?: string): Promise<EvictablePod[]> {
    const found = await reads.list("v1/pods", { labels: withLabel(RELEASED_LABEL), ...(node && { node }) });
    const pods = found.filter((pod) => isActive(pod) && pod.metadata?.labels?.[RELEASED_LABEL] !== undefined);
    const owners = await ownerNames(reads, pods);
    return pods.map((pod, index) => evictablePod(pod, owners[index] ?? ""));
}

/** The Deployments with {@link HOLD_LABEL}. */
export async function heldDeployments(reads: ClusterReads): Promise<V1Deployment[]> {
    const found = await orEmpty(reads.list("apps/v1/deployments", { labels: withLabel(HOLD_LABEL) }));
    return found.filter(({ metadata }) => metadata?.labels?.[HOLD_LABEL] !== undefined);
}

/** What interrupted surges have left, as in `pod shop/web-1`. While a run is alive, that includes what it is using. */
export async function surgeLeftovers(reads: ClusterReads): Promise<string[]> {
    const [pods, held] = await Promise.all([orEmpty(releasedPods(reads)), heldDeployments(reads)]);
    return [
        ...pods.map(({ namespace, name }) => `pod ${namespace}/${name}`),
        ...held.map((each) => `Deployment ${qualifiedName(each)}`),
    ];
}

function withLabel(key: string) {
    return { matchExpressions: [{ key, operator: "Exists" }] };
}
