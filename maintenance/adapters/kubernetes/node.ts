import type { V1Node } from "@kubernetes/client-node";
import { FLANNEL_ANNOTATION } from "../../../steps/network/podNetworkFiles";
import type { NodeFacts } from "../../ports/nodes";

/** What `quorate` reads from a Node object. */
export function nodeFacts(node: V1Node): NodeFacts {
    const ready = node.status?.conditions?.find((condition) => condition.type === "Ready");
    return {
        name: node.metadata?.name ?? "",
        ready: ready?.status === "True",
        notReadyReason: ready?.status === "True" ? "" : (ready?.message ?? "kubelet has not reported yet"),
        cordoned: node.spec?.unschedulable === true,
        kubeletVersion: node.status?.nodeInfo?.kubeletVersion ?? "",
        containerRuntimeVersion: node.status?.nodeInfo?.containerRuntimeVersion ?? "",
    };
}

/** Whether a Node is Ready with a podCIDR that flannel has not announced. A new node becomes Ready only after flannel has started. */
export function lacksFlannel(node: V1Node): boolean {
    const isAnnounced = node.metadata?.annotations?.[FLANNEL_ANNOTATION] !== undefined;
    return nodeFacts(node).ready && node.spec?.podCIDR !== undefined && !isAnnounced;
}
