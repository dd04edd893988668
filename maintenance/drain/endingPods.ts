import type { V1Namespace, V1Pod } from "@kubernetes/client-node";
import type { PodObstacle } from "../ports/pods";
import { isFinished } from "./objects/podView";

/** A pod that is this far past its grace period is stuck. The margin allows for kubelet's delay and for clock skew. */
const OVERDUE_MILLISECONDS = 60_000;
/** Every pod of a Job has this finalizer, until the Job controller has counted the pod. */
const JOB_FINALIZER = "batch.kubernetes.io/job-tracking";
const FINALIZER_ADVICE = "wait for its controller to finish, or remove the finalizer (`kubectl edit pod`)";

/** A finding, without the pod that it is about. */
export type PartialObstacle = Omit<PodObstacle, "pod" | "node">;

/** Whether a finished, deleted pod is held by a finalizer. No drain waits for it, but its namespace's deletion may. */
export function isHeld(pod: V1Pod): boolean {
    return isFinished(pod) && pod.metadata?.deletionTimestamp !== undefined && foreignFinalizers(pod) !== "";
}

/** The finding for a pod that {@link isHeld}. */
export function held(pod: V1Pod, namespaces: readonly V1Namespace[]): PartialObstacle {
    const own = namespaces.find(({ metadata }) => metadata?.name === pod.metadata?.namespace);
    const waiting = own?.metadata?.deletionTimestamp ? ", which blocks the deletion of its namespace" : "";
    const why = `has terminated, but is held by the finalizer ${foreignFinalizers(pod)}${waiting}`;
    return { isPermanent: false, why, next: FINALIZER_ADVICE };
}

/** The finding for a pod that is stuck terminating. @param milliseconds the time since its grace period ended */
export function overdue(pod: V1Pod, milliseconds: number): PartialObstacle[] {
    if (milliseconds < OVERDUE_MILLISECONDS) return [];
    const finalizers = foreignFinalizers(pod);
    const since = `has been terminating for ${Math.floor(milliseconds / 60_000)} min past its grace period`;
    return [
        finalizers === ""
            ? { isPermanent: true, why: since, next: "check `kubectl describe pod` and the kubelet on its node" }
            : { isPermanent: true, why: `${since}, held by the finalizer ${finalizers}`, next: FINALIZER_ADVICE },
    ];
}

/** The finding for a running pod with a finalizer, which could delay its eviction. */
export function mayBeHeld(pod: V1Pod): PartialObstacle[] {
    const finalizers = foreignFinalizers(pod);
    if (finalizers === "") return [];
    const why = `leaves its node only when its finalizer ${finalizers} is removed`;
    return [{ isPermanent: false, mayBlock: true, why, next: "check that its controller is running" }];
}

function foreignFinalizers({ metadata }: V1Pod): string {
    return (metadata?.finalizers ?? []).filter((name) => name !== JOB_FINALIZER).join(" and ");
}
