import { z } from "zod";
import { containerdSchema } from "./cluster/containerd";
import { kubeletFieldsSchema } from "./cluster/extraSettings";
import { nodeSettingsSchema } from "./cluster/nodeSettings";
import { nameSchema } from "./fields";
import { labelKeySchema, labelValueSchema } from "./labels";

/** The prefix of the labels and taints that are reserved for quorate. */
const QUORATE_PREFIX = "quorate.dev/";

/** Taints that Kubernetes adds and removes itself ("Well-known labels, annotations and taints"). */
const SET_BY_KUBERNETES = [
    ...["unschedulable", "not-ready", "unreachable", "network-unavailable", "out-of-service"],
    ...["memory-pressure", "disk-pressure", "pid-pressure"],
].map((name) => `node.kubernetes.io/${name}`);

/** Labels whose value is specific to each node, or that identify a node's role. */
const RESERVED_NODE_LABELS = [
    ...["hostname", "arch", "os"].map((name) => `kubernetes.io/${name}`),
    ...["control-plane", "ingress"].map((name) => `node-role.kubernetes.io/${name}`),
];

const userKeySchema = labelKeySchema.refine((key) => !key.startsWith(QUORATE_PREFIX), {
    error: ({ input }) => `${String(input)} is reserved for quorate; choose another key`,
});

const notAmong = (keys: readonly string[]) =>
    userKeySchema.refine((key) => !keys.includes(key), {
        error: ({ input }) => `${String(input)} is set by the cluster itself; choose another key`,
    });

const taintSchema = z.strictObject({
    key: notAmong(SET_BY_KUBERNETES).meta({
        description: "Taint key. Must not be a key that Kubernetes sets, such as `node.kubernetes.io/unschedulable`.",
        later: "yes",
    }),
    value: labelValueSchema
        .default("")
        .meta({ description: "Taint value, which tolerations can match.", later: "yes" }),
    effect: z.enum(["NoSchedule", "PreferNoSchedule", "NoExecute"]).meta({
        description: "`NoSchedule`, `PreferNoSchedule` or `NoExecute`.",
        later: "yes",
    }),
});

/** Workers that share labels, taints, and settings of the operating system, kubelet and containerd. */
export const poolSchema = z.strictObject({
    name: nameSchema.meta({
        description: "Name of the pool. Its nodes have it in the label `quorate.dev/pool`.",
        later: "yes",
    }),
    labels: z
        .record(notAmong(RESERVED_NODE_LABELS), labelValueSchema)
        .default({})
        .meta({
            description:
                "Labels of the pool's nodes. `quorate.dev/...` is reserved for quorate, and labels such as " +
                "`kubernetes.io/hostname` for Kubernetes.",
            later: "yes",
        }),
    taints: z.array(taintSchema).default([]).meta({ description: "Taints of the pool's nodes.", later: "yes" }),
    kubelet: kubeletFieldsSchema.optional().meta({
        description:
            "Like `kubelet.extraConfig`, for the pool's nodes. A field here replaces the same field there. " +
            "A staged field drains only this pool.",
        later: "yes",
    }),
    containerd: containerdSchema.optional().meta({
        description: "Like `containerd`, for the pool's nodes. An entry here replaces the one of the same name there.",
        later: "yes",
    }),
    ...nodeSettingsSchema.shape,
});
export type PoolConfig = z.output<typeof poolSchema>;
