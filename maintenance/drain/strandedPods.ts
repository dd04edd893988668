import type { V1Pod } from "@kubernetes/client-node";
import { OUT_OF_SERVICE_TAINT, type StrandedPods } from "../ports/nodes";
import { localPodKey } from "./nodeWork";
import { belongsToNode, claimsOf, isFinished, tolerates, qualifiedName } from "./objects/podView";

/** Sorts the pods of a dead node by what the out-of-service taint does to them. Pure. */
export function strandedPods(pods: readonly V1Pod[]): StrandedPods {
    const running = pods.filter((pod) => !isFinished(pod));
    const movable = running.filter((pod) => !belongsToNode(pod));
    // Garbage collection deletes a terminating pod whatever it tolerates.
    const stays = ({ metadata, spec }: V1Pod): boolean =>
        metadata?.deletionTimestamp === undefined &&
        (spec?.tolerations ?? []).some((toleration) => tolerates(toleration, OUT_OF_SERVICE_TAINT));
    const leaving = movable.filter((pod) => !stays(pod));
    // The node controller changes only the condition Ready, so this one is as kubelet last reported it.
    const wasReady = ({ status }: V1Pod): boolean =>
        status?.conditions?.some((each) => each.type === "ContainersReady" && each.status === "True") === true;
    return {
        leaving: leaving.map(qualifiedName),
        tolerating: movable.filter(stays).map(qualifiedName),
        claims: leaving.flatMap(claimsOf),
        unready: running.filter((pod) => belongsToNode(pod) && !wasReady(pod)).map(localPodKey),
    };
}
