import { errorLine } from "../../../base/errors";
import type { ClusterReads, Resources, ListFilter } from "../../../ports/clusterReads";
import { isForbidden } from "../../../ports/apiErrors";

const CLUSTER_SCOPED: readonly (keyof Resources)[] = [
    "v1/namespaces",
    "v1/nodes",
    "v1/persistentvolumes",
    "storage.k8s.io/v1/volumeattachments",
];
/** An empty list of these would say that a pod lacks what it refers to, so a failure is thrown. */
const REFERENCED: readonly (keyof Resources)[] = ["v1/configmaps", "v1/secrets", "v1/serviceaccounts"];

/** How the reason for a forbidden read starts. */
export const NO_PERMISSION = "no permission";

/** Reads that continue without the resources that cannot be read. */
export interface PartialReads extends ClusterReads {
    /** Why each of those resources could not be read. The caller must not take their empty lists for facts. */
    readonly failures: ReadonlyMap<keyof Resources, string>;
}

/** Treats a resource that cannot be read as empty, and records it. @param namespace limits all lists to this namespace */
export function partialReads(reads: ClusterReads, namespace?: string): PartialReads {
    const failures = new Map<keyof Resources, string>();
    const scoped = (resource: keyof Resources, where: ListFilter = {}): ListFilter =>
        CLUSTER_SCOPED.includes(resource) ? where : { ...where, namespace: where.namespace ?? namespace };
    const attempt = <T>(resource: keyof Resources, verb: string, read: Promise<T>, empty: T): Promise<T> =>
        read.catch((error: unknown) => {
            if (REFERENCED.includes(resource)) throw error;
            const name = resource.split("/").at(-1);
            const reason = isForbidden(error)
                ? `${NO_PERMISSION} to ${verb} ${name}`
                : `cannot ${verb} ${name}: ${errorLine(error)}`;
            failures.getOrInsert(resource, reason);
            return empty;
        });
    return {
        failures,
        list: (resource, where) => attempt(resource, "list", reads.list(resource, scoped(resource, where)), []),
        listMetadata: (resource, where) =>
            attempt(resource, "list", reads.listMetadata(resource, scoped(resource, where)), []),
        read: (resource, name, within) => attempt(resource, "get", reads.read(resource, name, within), undefined),
    };
}
