import type { V1NodeAddress, V1NodeCondition, V1NodeSystemInfo, V1Taint } from "@kubernetes/client-node";
import { FLANNEL_ANNOTATION } from "../../../steps/network/podNetworkFiles";
import type { NodeFacts } from "../../ports/nodes";

/** The fields of a node that quorate uses. */
export interface Node {
    readonly metadata?: {
        readonly name?: string;
        readonly labels?: Readonly<Record<string, string>>;
        readonly annotations?: Readonly<Record<string, string>>;
    };
    readonly spec?: { readonly podCIDR?: string; readonly unschedulable?: boolean; readonly taints?: readonly Taint[] };
    readonly status?: NodeStatus;
}

export type Taint = Pick<V1Taint, "key" | "value" | "effect">;

export interface NodeStatus {
    readonly addresses?: readonly Pick<V1NodeAddress, "type" | "address">[];
    readonly allocatable?: Readonly<Record<string, string>>;
    readonly conditions?: readonly NodeCondition[];
    readonly nodeInfo?: NodeInfo;
}

export type NodeCondition = Pick<V1NodeCondition, "type" | "status" | "message"> & {
    readonly lastTransitionTime?: string | Date;
};
export type NodeInfo = Pick<V1NodeSystemInfo, "bootID" | "kubeletVersion" | "containerRuntimeVersion">;

/** What `quorate` reads from a Node object. */
export function nodeFacts(node: Node): NodeFacts {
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
export function lacksFlannel(node: Node): boolean {
    const isAnnounced = node.metadata?.annotations?.[FLANNEL_ANNOTATION] !== undefined;
    return nodeFacts(node).ready && node.spec?.podCIDR !== undefined && !isAnnounced;
}
