import type { V1Namespace } from "@kubernetes/client-node";
import type { PodObstacle } from "../../cluster/pods";
import type { Pod } from "./pod";
import { isFinished } from "./podView";

/** A pod so long past its grace does not end by itself: kubelet needs a moment, and clocks differ. */
const OVERDUE_MILLISECONDS = 60_000;
/** On every pod of a Job, taken off by the Job's controller when it has counted the pod. */
const JOB_FINALIZER = "batch.kubernetes.io/job-tracking";
const LET_GO = "wait for its controller to finish, or remove the finalizer (`kubectl edit pod`)";

/** An obstacle, without the pod that it is about. */
export type Found = Omit<PodObstacle, "pod" | "node">;

/** It has ended and was deleted, which no drain waits for; but its namespace may. */
export function isHeld(pod: Pod): boolean {
    return isFinished(pod) && pod.metadata?.deletionTimestamp !== undefined && foreignFinalizers(pod) !== "";
}

/** What is to be said of such a pod. */
export function held(pod: Pod, namespaces: readonly V1Namespace[]): Found {
    const own = namespaces.find(({ metadata }) => metadata?.name === pod.metadata?.namespace);
    const waiting = own?.metadata?.deletionTimestamp ? ", which blocks the deletion of its namespace" : "";
    const why = `has terminated, but is held by the finalizer ${foreignFinalizers(pod)}${waiting}`;
    return { isLasting: false, why, next: LET_GO };
}

/** Of a pod that was deleted and still runs. @param milliseconds since the end of its grace */
export function overdue(pod: Pod, milliseconds: number): Found[] {
    if (milliseconds < OVERDUE_MILLISECONDS) return [];
    const finalizers = foreignFinalizers(pod);
    const since = `has been terminating for ${Math.floor(milliseconds / 60_000)} min past its grace period`;
    return [
        finalizers === ""
            ? { isLasting: true, why: since, next: "check `kubectl describe pod` and the kubelet on its node" }
            : { isLasting: true, why: `${since}, held by the finalizer ${finalizers}`, next: LET_GO },
    ];
}

/** Of a pod that nobody has deleted yet. */
export function mayBeHeld(pod: Pod): Found[] {
    const finalizers = foreignFinalizers(pod);
    if (finalizers === "") return [];
    const why = `leaves its node only when its finalizer ${finalizers} is removed`;
    return [{ isLasting: false, why, next: "check that its controller is running" }];
}

function foreignFinalizers({ metadata }: Pod): string {
    return (metadata?.finalizers ?? []).filter((name) => name !== JOB_FINALIZER).join(" and ");
}
