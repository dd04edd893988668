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
} from "@kubernetes/client-node";
import pLimit from "p-limit";
import { orUndefined, type ApiCaller } from "./apiCaller";
import { readBody } from "./apiRead";
import type { Deployment } from "./deployment";
import { parseLean } from "./leanJson";
import { listPages } from "./listPages";
import type { Node } from "./node";
import type { ObjectIdentity, Pod } from "./pod";

/** Objects by group, version and resource, without `managedFields`. Their times are texts, as the server writes them. */
export interface Resources {
    "v1/namespaces": V1Namespace;
    "v1/nodes": Node;
    "v1/persistentvolumeclaims": V1PersistentVolumeClaim;
    "v1/persistentvolumes": V1PersistentVolume;
    "v1/pods": Pod;
    "v1/replicationcontrollers": V1ReplicationController;
    "v1/resourcequotas": V1ResourceQuota;
    "v1/services": V1Service;
    "apps/v1/daemonsets": V1DaemonSet;
    "apps/v1/deployments": Deployment;
    "apps/v1/replicasets": V1ReplicaSet;
    "apps/v1/statefulsets": V1StatefulSet;
    "batch/v1/jobs": V1Job;
    "discovery.k8s.io/v1/endpointslices": V1EndpointSlice;
    "policy/v1/poddisruptionbudgets": V1PodDisruptionBudget;
    "storage.k8s.io/v1/volumeattachments": V1VolumeAttachment;
}

/** Which objects of a resource; all when it is left out. */
export interface Where {
    readonly namespace?: string | undefined;
    readonly name?: string;
    /** For pods only. */
    readonly node?: string;
}

/** Any object, without what people and controllers say of it. */
export interface MetadataOnly {
    readonly metadata?: ObjectIdentity;
}

/** Reads of the Kubernetes API, in the form that costs least. */
export interface ClusterReads {
    list<R extends keyof Resources>(resource: R, where?: Where): Promise<readonly Resources[R][]>;
    /** Undefined when there is no such object. */
    read<R extends keyof Resources>(resource: R, name: string, namespace?: string): Promise<Resources[R] | undefined>;
    /** The same as `list` with nothing but who they are and whose. */
    listMetadata(resource: keyof Resources, where?: Where): Promise<readonly MetadataOnly[]>;
}

/** As in https://kubernetes.io/docs/reference/using-api/api-concepts/ ("Metadata-only fetches"). */
export const METADATA_ONLY = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

/** Questions under way at once: each beyond these would need a connection of its own, which costs more than its answer. */
const PARALLEL = 4;

/** Asks about each of these, a few at a time, and no more after a failure. In their order. */
export async function readEach<T, Answer>(
    about: readonly T[],
    read: (one: T) => Promise<Answer>,
): Promise<readonly Answer[]> {
    if (about.length <= PARALLEL) return Promise.all(about.map(read));
    const limit = pLimit(PARALLEL);
    try {
        return await Promise.all(about.map((one) => limit(() => read(one))));
    } finally {
        limit.clearQueue();
    }
}

/** Asks anew for every answer. */
export function freshReads(api: ApiCaller): ClusterReads {
    const items = <T>(resource: keyof Resources, where: Where, accept = "application/json") => {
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
            return body === undefined ? undefined : (parseLean(body) as Resources[R]);
        },
    };
}

function pathOf(resource: keyof Resources, namespace: string | undefined): string {
    const [name = "", ...version] = resource.split("/").reverse();
    const root = version.length === 1 ? "api" : "apis";
    const within = namespace === undefined ? [] : ["namespaces", encodeURIComponent(namespace)];
    return ["", root, ...version.reverse(), ...within, name].join("/");
}
