import type { Node, NodeCondition, NodeInfo, NodeStatus, Taint } from "../node";
import { dictionary, flag, many, message, one, onlyFor, text } from "./message";
import { quantity } from "./metadataMessage";

/* Numbers as in k8s.io/api's core/v1/generated.proto. */

const TAINT = message<Taint>({ key: text(1), value: text(2), effect: text(3) });
const CONDITION = message<NodeCondition>({ type: text(1), status: text(2), message: text(6) });
const INFO = message<NodeInfo>({ bootID: text(3), containerRuntimeVersion: text(6), kubeletVersion: text(7) });

const STATUS = message<NodeStatus>({
    allocatable: dictionary(2, quantity),
    conditions: onlyFor(["Ready"], many(4, CONDITION)),
    nodeInfo: one(7, INFO),
});

/** What is read of a node. */
export const NODE = message<Node>({
    metadata: one(1, message({ name: text(1), labels: dictionary(11), annotations: dictionary(12) })),
    spec: one(2, message({ unschedulable: flag(4), taints: many(5, TAINT) })),
    status: one(3, STATUS),
});
