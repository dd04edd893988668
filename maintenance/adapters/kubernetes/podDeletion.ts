import { ApiError, CONFLICT, NOT_FOUND, type ApiCaller } from "./apiCaller";
import { k8s } from "./client";

/** Distinguishes a pod from a later one with the same name. */
export interface PodIdentity {
    readonly namespace: string;
    readonly name: string;
    readonly uid: string;
}

/** Deletes this pod, but never a newer one with the same name. Succeeds if it is already gone. */
export async function deletePod(api: ApiCaller, { namespace, name, uid }: PodIdentity): Promise<void> {
    const body = { preconditions: { uid } };
    try {
        await api.call(k8s().CoreV1Api, (core, o) => core.deleteNamespacedPod({ namespace, name, body }, o));
    } catch (error) {
        if (!isGone(error)) throw error;
    }
}

/** The message of k8s.io/apiserver. A pod's name in the same message cannot match, because it has no capitals. */
const OTHER_UID = /UID in (the )?precondition/;

/** Whether an error means that the pod is gone: 404, or a 409 because another pod now has its name. */
export function isGone(error: unknown): boolean {
    if (!(error instanceof ApiError) || error.isDenial) return false;
    return error.code === NOT_FOUND || (error.code === CONFLICT && OTHER_UID.test(error.reason));
}
