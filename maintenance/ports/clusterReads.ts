import type {
    CoreV1Event,
    V1Namespace,
    V1Node,
    V1PersistentVolumeClaim,
    V1PersistentVolume,
    V1Pod,
    V1ReplicationController,
    V1ResourceQuota,
    V1Service,
    V1MutatingWebhookConfiguration,
    V1ValidatingAdmissionPolicy,
    V1ValidatingWebhookConfiguration,
    V1DaemonSet,
    V1Deployment,
    V1ReplicaSet,
    V1StatefulSet,
    V1Job,
    V1Lease,
    V1NetworkPolicy,
    V1EndpointSlice,
    V1PodDisruptionBudget,
    V1VolumeAttachment,
    V1LabelSelector,
    V1ObjectMeta,
} from "@kubernetes/client-node";

import type { Clock } from "../base/clock";

/**
 * Object types by group, version and resource, without `managedFields`. Timestamps are strings, as the server sends
 * them.
 */
export interface Resources {
    "v1/configmaps": MetadataOnly;
    "v1/events": CoreV1Event;
    "v1/namespaces": V1Namespace;
    "v1/nodes": V1Node;
    "v1/persistentvolumeclaims": V1PersistentVolumeClaim;
    "v1/persistentvolumes": V1PersistentVolume;
    "v1/pods": V1Pod;
    "v1/replicationcontrollers": V1ReplicationController;
    "v1/resourcequotas": V1ResourceQuota;
    "v1/secrets": MetadataOnly;
    "v1/serviceaccounts": MetadataOnly;
    "v1/services": V1Service;
    "admissionregistration.k8s.io/v1/mutatingwebhookconfigurations": V1MutatingWebhookConfiguration;
    "admissionregistration.k8s.io/v1/validatingadmissionpolicies": V1ValidatingAdmissionPolicy;
    "admissionregistration.k8s.io/v1/validatingwebhookconfigurations": V1ValidatingWebhookConfiguration;
    "apps/v1/daemonsets": V1DaemonSet;
    "apps/v1/deployments": V1Deployment;
    "apps/v1/replicasets": V1ReplicaSet;
    "apps/v1/statefulsets": V1StatefulSet;
    "autoscaling/v2/horizontalpodautoscalers": MetadataOnly;
    "autoscaling.k8s.io/v1/verticalpodautoscalers": MetadataOnly;
    "batch/v1/cronjobs": MetadataOnly;
    "batch/v1/jobs": V1Job;
    "ceph.rook.io/v1/cephblockpools": MetadataOnly;
    "ceph.rook.io/v1/cephfilesystems": MetadataOnly;
    "ceph.rook.io/v1/cephobjectstores": MetadataOnly;
    "ceph.rook.io/v1/cephobjectzones": MetadataOnly;
    "coordination.k8s.io/v1/leases": V1Lease;
    "discovery.k8s.io/v1/endpointslices": V1EndpointSlice;
    "gateway.networking.k8s.io/v1/grpcroutes": MetadataOnly;
    "gateway.networking.k8s.io/v1/httproutes": MetadataOnly;
    "keda.sh/v1alpha1/scaledobjects": MetadataOnly;
    "networking.k8s.io/v1/ingresses": MetadataOnly;
    "networking.k8s.io/v1/networkpolicies": V1NetworkPolicy;
    "policy/v1/poddisruptionbudgets": V1PodDisruptionBudget;
    "storage.k8s.io/v1/volumeattachments": V1VolumeAttachment;
}

/** Selects objects of a resource. Without any key, it selects all. */
export interface ListFilter {
    readonly namespace?: string | undefined;
    readonly name?: string;
    /** For pods only. Empty selects those without a node. */
    readonly node?: string;
    readonly labels?: V1LabelSelector;
    /** Values by field, as in a field selector: `{ type: "Warning" }`. */
    readonly fields?: Readonly<Record<string, string>>;
}

/** Any object, with only its identity and owners. */
export interface MetadataOnly {
    readonly metadata?: V1ObjectMeta;
}

/** Reads from the Kubernetes API, each in its cheapest form. @throws ApiError, NoAnswerError */
export interface ClusterReads {
    list<R extends keyof Resources>(resource: R, where?: ListFilter): Promise<readonly Resources[R][]>;
    /** Undefined when there is no such object. */
    read<R extends keyof Resources>(resource: R, name: string, namespace?: string): Promise<Resources[R] | undefined>;
    /** Like `list`, but returns only metadata. */
    listMetadata(resource: keyof Resources, where?: ListFilter): Promise<readonly MetadataOnly[]>;
}

/** What a judgement needs that depends on the time. */
export interface TimedReads {
    readonly reads: ClusterReads;
    readonly clock: Clock;
}
