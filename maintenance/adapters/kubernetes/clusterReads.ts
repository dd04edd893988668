import type {
    V1DaemonSet,
    V1EndpointSlice,
    V1Job,
    V1Namespace,
    V1PersistentVolume,
    V1PersistentVolumeClaim,
    V1PodDisruptionBudget,
    V1ReplicaSet,
    V1ReplicationController,
    V1ResourceQuota,
    V1Service,
    V1StatefulSet,
    V1VolumeAttachment,
    V1Deployment,
    V1Node,
    V1ObjectMeta,
    V1Pod,
} from "@kubernetes/client-node";
import pLimit from "p-limit";
import { orUndefined, type ApiCaller } from "./apiCaller";
import { readBody } from "./apiRead";
import { parseLean } from "./leanJson";
import { listPages } from "./listPages";
import { objectIn } from "./listResponse";

/**
 * Object types by group, version and resource, without `managedFields`. Timestamps are strings, as the server sends
 * them.
 */
export interface Resources {
    "v1/namespaces": V1Namespace;
    "v1/nodes": V1Node;
    "v1/persistentvolumeclaims": V1PersistentVolumeClaim;
    "v1/persistentvolumes": V1PersistentVolume;
    "v1/pods": V1Pod;
    "v1/replicationcontrollers": V1ReplicationController;
    "v1/resourcequotas": V1ResourceQuota;
    "v1/services": V1Service;
    "apps/v1/daemonsets": V1DaemonSet;
    "apps/v1/deployments": V1Deployment;
    "apps/v1/replicasets": V1ReplicaSet;
    "apps/v1/statefulsets": V1StatefulSet;
    "autoscaling/v2/horizontalpodautoscalers": MetadataOnly;
    "autoscaling.k8s.io/v1/verticalpodautoscalers": MetadataOnly;
    "batch/v1/cronjobs": MetadataOnly;
    "batch/v1/jobs": V1Job;
    "discovery.k8s.io/v1/endpointslices": V1EndpointSlice;
    "gateway.networking.k8s.io/v1/grpcroutes": MetadataOnly;
    "gateway.networking.k8s.io/v1/httproutes": MetadataOnly;
    "keda.sh/v1alpha1/scaledobjects": MetadataOnly;
    "networking.k8s.io/v1/ingresses": MetadataOnly;
    "policy/v1/poddisruptionbudgets": V1PodDisruptionBudget;
    "storage.k8s.io/v1/volumeattachments": V1VolumeAttachment;
}

/** Selects objects of a resource. Without any key, it selects all. */
export interface ListFilter {
    readonly namespace?: string | undefined;
    readonly name?: string;
    /** For pods only. */
    readonly node?: string;
}

/** Any object, with only its identity and owners. */
export interface MetadataOnly {
    readonly metadata?: V1ObjectMeta;
}

/** Reads from the Kubernetes API, each in its cheapest form. */
export interface ClusterReads {
    list<R extends keyof Resources>(resource: R, where?: ListFilter): Promise<readonly Resources[R][]>;
    /** Undefined when there is no such object. */
    read<R extends keyof Resources>(resource: R, name: string, namespace?: string): Promise<Resources[R] | undefined>;
    /** Like `list`, but returns only metadata. */
    listMetadata(resource: keyof Resources, where?: ListFilter): Promise<readonly MetadataOnly[]>;
}

/** As in https://kubernetes.io/docs/reference/using-api/api-concepts/ ("Metadata-only fetches"). */
export const METADATA_ONLY = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

/** Concurrent requests. Each further one would need a new connection, which costs more than the request itself. */
const PARALLEL = 4;

/**
 * Runs a read for each input, a few at a time, and starts no more after a failure. The results keep the inputs' order.
 */
export async function readEach<T, Result>(
    inputs: readonly T[],
    read: (one: T) => Promise<Result>,
): Promise<readonly Result[]> {
    if (inputs.length <= PARALLEL) return Promise.all(inputs.map(read));
    const limit = pLimit(PARALLEL);
    try {
        return await Promise.all(inputs.map((one) => limit(() => read(one))));
    } finally {
        limit.clearQueue();
    }
}

/** Reads without a cache: every call sends a request. */
export function freshReads(api: ApiCaller): ClusterReads {
    const items = <T>(resource: keyof Resources, where: ListFilter, accept = "application/json") => {
        const selectors = [
            ...(where.name === undefined ? [] : [`metadata.name=${where.name}`]),
            ...(where.node === undefined ? [] : [`spec.nodeName=${where.node}`]),
        ];
        const query = selectors.length > 0 ? { fieldSelector: selectors.join(",") } : {};
        return listPages<T>(api, { path: pathOf(resource, where.namespace), accept, query });
    };
    return {
        list: <R extends keyof Resources>(resource: R, where = {}) => items<Resources[R]>(resource, where),
        listMetadata: (resource, where = {}) => items<MetadataOnly>(resource, where, METADATA_ONLY),
        async read<R extends keyof Resources>(resource: R, name: string, namespace?: string) {
            const path = `${pathOf(resource, namespace)}/${encodeURIComponent(name)}`;
            const body = await orUndefined(readBody(api, { path }));
            return body === undefined ? undefined : objectIn<Resources[R]>(body, path, parseLean);
        },
    };
}

function pathOf(resource: keyof Resources, namespace: string | undefined): string {
    const [name = "", ...version] = resource.split("/").reverse();
    const root = version.length === 1 ? "api" : "apis";
    const within = namespace === undefined ? [] : ["namespaces", encodeURIComponent(namespace)];
    return ["", root, ...version.reverse(), ...within, name].join("/");
}
