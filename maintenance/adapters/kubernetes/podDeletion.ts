import { ApiError, CONFLICT, NOT_FOUND } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { writeJson } from "./client/apiRequests";
import type { PodIdentity } from "../../ports/pods";

/** The API path of a pod, or without a name, of a namespace's pods. */
export function podPath(namespace: string, name?: string): string {
    const pods = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods`;
    return name === undefined ? pods : `${pods}/${encodeURIComponent(name)}`;
}

/** Deletes this pod, but never a newer one with the same name. Succeeds if it is already gone. */
export async function deletePod(api: ApiCaller, { namespace, name, uid }: PodIdentity): Promise<void> {
    try {
        await writeJson(api, "DELETE", { path: podPath(namespace, name), object: { preconditions: { uid } } });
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
