import type { V1Pod, V1Toleration } from "@kubernetes/client-node";
import { queryEach } from "../../base/concurrently";
import { controllerOf, isActive, qualifiedName } from "../../drain/objects/podView";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { patchBody } from "./client/apiRequests";
import { freshReads } from "./client/freshReads";
import { podPath } from "./podDeletion";

// Kubernetes deletes the pods of a node that is not ready after their `tolerationSeconds`, also while it boots. That field
// can be changed in a running pod. Only its removal stops a countdown that has begun (kubernetes#102993).

/** On a pod whose tolerations have no limit until the cluster is started: each one's seconds before, as JSON. */
const SAVED = "quorate.dev/toleration-seconds";
const TAINTS = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable", "", undefined];

/** Lets the pods of these nodes wait for them without a limit. Idempotent. @returns why that has failed for any pod */
export function waitForNodes(api: ApiCaller, nodes: readonly string[]): Promise<string[]> {
    const isLimited = ({ key, tolerationSeconds }: V1Toleration) =>
        TAINTS.includes(key) && tolerationSeconds !== undefined;
    return changePods(api, ({ spec }) => {
        const { nodeName = "", tolerations = [] } = spec ?? {};
        if (!nodes.includes(nodeName) || !tolerations.some(isLimited)) return undefined;
        return {
            saved: JSON.stringify(tolerations.map(({ tolerationSeconds }) => tolerationSeconds)),
            tolerations: tolerations.map((each) =>
                isLimited(each) ? { ...each, tolerationSeconds: undefined } : each,
            ),
        };
    });
}

/**
 * Restores the limits, also those that an earlier process has removed.
 * @param down the nodes that have not come up. Their pods without a controller keep waiting, because nothing would replace them.
 * @returns why that has failed for any pod
 */
export function stopWaitingForNodes(api: ApiCaller, down: readonly string[]): Promise<string[]> {
    return changePods(api, (pod) => {
        const saved = pod.metadata?.annotations?.[SAVED];
        if (saved === undefined || (down.includes(pod.spec?.nodeName ?? "") && !controllerOf(pod))) return undefined;
        const seconds = JSON.parse(saved) as (number | null)[];
        const tolerations = (pod.spec?.tolerations ?? []).map((each, index) => ({
            ...each,
            tolerationSeconds: each.tolerationSeconds ?? seconds[index] ?? undefined,
        }));
        return { saved: null, tolerations };
    });
}

type Change = (pod: V1Pod) => { readonly saved: string | null; readonly tolerations: readonly object[] } | undefined;

/** Pods without a controller come first, in case the power fails meanwhile. */
async function changePods(api: ApiCaller, change: Change): Promise<string[]> {
    const listed = (await freshReads(api).list("v1/pods")).filter(isActive);
    const sorted = listed.toSorted((left, right) => Number(!controllerOf(right)) - Number(!controllerOf(left)));
    const pods = new Map(sorted.map((pod) => [qualifiedName(pod), pod]));
    const { failed } = await queryEach([...pods.keys()], async (key) => {
        const pod = pods.get(key) ?? {};
        const [{ namespace = "", name, uid } = {}, changed] = [pod.metadata, change(pod)];
        if (changed === undefined) return;
        const object = {
            metadata: { uid, annotations: { [SAVED]: changed.saved } },
            spec: { tolerations: changed.tolerations },
        };
        await orUndefined(patchBody(api, "merge", { path: podPath(namespace, name), object }));
    });
    return Object.entries(failed).map(([pod, why]) => `pod ${pod}: ${why}`);
}
