import type {
    V1ContainerPort,
    V1NodeSelector,
    V1OwnerReference,
    V1PodAffinityTerm,
    V1Toleration,
    V1TopologySpreadConstraint,
} from "@kubernetes/client-node";

/** Marks a mirror pod: the API's copy of a static pod. */
export const MIRROR_ANNOTATION = "kubernetes.io/config.mirror";
/**
 * On pods of a Job with `backoffLimitPerIndex`: the number of failures of their index (k8s.io/api, batch/v1/types.go).
 */
export const INDEX_FAILURES = "batch.kubernetes.io/job-index-failure-count";

/** An object's identity and owners. */
export interface ObjectIdentity {
    readonly name?: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly ownerReferences?: readonly Owner[];
}

/** The metadata fields that quorate uses. */
export interface ObjectMetadata extends ObjectIdentity {
    /** A string in responses, although the API's types say Date. */
    readonly deletionTimestamp?: string | Date;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly finalizers?: readonly string[];
}

export type Owner = Pick<V1OwnerReference, "apiVersion" | "kind" | "name" | "uid" | "controller">;

/** The fields of a pod that quorate uses. */
export interface Pod {
    readonly metadata?: ObjectMetadata;
    readonly spec?: PodSpec;
    readonly status?: PodStatus;
}

export interface PodSpec {
    readonly nodeName?: string;
    readonly hostNetwork?: boolean;
    readonly terminationGracePeriodSeconds?: number;
    readonly containers?: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly overhead?: Readonly<Record<string, string>>;
    readonly resources?: ResourceRequests;
    readonly volumes?: readonly Volume[];
    readonly tolerations?: readonly Pick<V1Toleration, "key" | "operator" | "value" | "effect">[];
    readonly nodeSelector?: Readonly<Record<string, string>>;
    readonly affinity?: {
        readonly nodeAffinity?: { readonly requiredDuringSchedulingIgnoredDuringExecution?: V1NodeSelector };
        readonly podAntiAffinity?: {
            readonly requiredDuringSchedulingIgnoredDuringExecution?: readonly PodAffinityTerm[];
        };
    };
    readonly topologySpreadConstraints?: readonly SpreadConstraint[];
}

export type PodAffinityTerm = Pick<
    V1PodAffinityTerm,
    "labelSelector" | "namespaces" | "topologyKey" | "namespaceSelector" | "matchLabelKeys"
>;
export type SpreadConstraint = Pick<
    V1TopologySpreadConstraint,
    "maxSkew" | "topologyKey" | "whenUnsatisfiable" | "labelSelector" | "nodeTaintsPolicy" | "minDomains"
>;

interface ResourceRequests {
    readonly requests?: Readonly<Record<string, string>>;
}

export interface Container {
    readonly restartPolicy?: string;
    readonly lifecycle?: { readonly preStop?: { readonly sleep?: { readonly seconds: number } } };
    readonly ports?: readonly Pick<V1ContainerPort, "hostPort" | "containerPort">[];
    readonly resources?: ResourceRequests;
}

export interface Volume {
    readonly name: string;
    readonly persistentVolumeClaim?: { readonly claimName: string };
    readonly ephemeral?: object;
}

export interface PodCondition {
    readonly type: string;
    readonly status: string;
    readonly lastTransitionTime?: string | Date;
}

export interface PodStatus {
    readonly hostIP?: string;
    readonly phase?: string;
    readonly reason?: string;
    /** Set when the kubelet has started the pod. */
    readonly startTime?: string | Date;
    readonly conditions?: readonly PodCondition[];
    readonly containerStatuses?: readonly { readonly containerID?: string; readonly restartCount?: number }[];
}
