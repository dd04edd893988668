import type { V1Pod } from "@kubernetes/client-node";
import { isSidecarPolicy } from "../../model/containers";
import { DRAIN_LABEL, STORAGE_FIRST } from "../../model/drainLabel";
import type { ClusterReads } from "../ports/clusterReads";
import type { EvictablePod, PodIdentity } from "../ports/pods";
import {
    belongsToNode,
    claimsOf,
    graceSeconds,
    identityOf,
    isActive,
    isFinished,
    podsOnNodes,
    requestsOf,
    serves,
    toleratesCordon,
} from "./objects/podView";
import { ownerNames } from "./objects/podOwners";
import { localState } from "./volumes/localState";

/** The pods that a drain evicts from these nodes. */
export async function evictable(reads: ClusterReads, nodes: readonly string[]): Promise<readonly EvictablePod[]> {
    const pods = (await podsOnNodes(reads, nodes)).filter((pod) => !belongsToNode(pod) && !isFinished(pod));
    const owners = await ownerNames(reads, pods);
    return pods.map((pod, index) => evictablePod(pod, owners[index] ?? ""));
}

/** Whether the pod exists, and has neither finished nor started to terminate. */
export async function isPresent(reads: ClusterReads, { namespace, name, uid }: PodIdentity): Promise<boolean> {
    const pod = await reads.read("v1/pods", name, namespace);
    return pod?.metadata?.uid === uid && isActive(pod);
}

/** What a drain needs to know of a pod. @param owner from {@link ownerNames} */
export function evictablePod(pod: V1Pod, owner: string): EvictablePod {
    const labels = pod.metadata?.labels ?? {};
    const claims = claimsOf(pod);
    const { priority = 0, preemptionPolicy } = pod.spec ?? {};
    return {
        ...identityOf(pod),
        node: pod.spec?.nodeName ?? "",
        owner,
        storage: claims.length > 0 || labels[DRAIN_LABEL] === STORAGE_FIRST,
        claims,
        toleratesCordon: toleratesCordon(pod),
        started: pod.status?.startTime !== undefined,
        ending: pod.metadata?.deletionTimestamp !== undefined,
        graceSeconds: graceSeconds(pod),
        serves: serves(pod),
        ...terminationOf(pod),
        requests: requestsOf(pod),
        ...(priority > 0 && preemptionPolicy !== "Never" && { mayPreempt: true }),
        ...localState(pod, owner),
    };
}

function terminationOf({ spec }: V1Pod): Pick<EvictablePod, "sleepSeconds" | "isTimedByKubelet"> {
    const hooks = (spec?.containers ?? []).map(({ lifecycle }) => lifecycle?.preStop);
    const hasSidecar = spec?.initContainers?.some(({ restartPolicy }) => isSidecarPolicy(restartPolicy)) ?? false;
    if (!hasSidecar && !hooks.some(Boolean)) return {};
    return { isTimedByKubelet: true, sleepSeconds: Math.min(...hooks.map((hook) => hook?.sleep?.seconds ?? 0)) };
}
