import type { V1NodeAddress, V1NodeCondition, V1NodeSystemInfo, V1Taint } from "@kubernetes/client-node";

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

export type NodeCondition = Pick<V1NodeCondition, "type" | "status" | "message">;
export type NodeInfo = Pick<V1NodeSystemInfo, "bootID" | "kubeletVersion" | "containerRuntimeVersion">;
