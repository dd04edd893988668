import type { V1EndpointSlice } from "@kubernetes/client-node";
import { readEach } from "../../base/concurrently";
import type { ClusterReads } from "../../ports/clusterReads";
import type { EvictedPod } from "../../ports/pods";

const SERVICE_LABEL = "kubernetes.io/service-name";

/** The Service of a slice, as `namespace/name`; undefined if it has none. */
export function serviceOf({ metadata }: V1EndpointSlice): string | undefined {
    const name = metadata?.labels?.[SERVICE_LABEL];
    return name && `${metadata?.namespace}/${name}`;
}

/** The EndpointSlices of these namespaces. Duplicate names are read once. */
export async function endpointSlices(
    reads: ClusterReads,
    namespaces: readonly string[],
): Promise<readonly V1EndpointSlice[]> {
    const read = (namespace: string) => reads.list("discovery.k8s.io/v1/endpointslices", { namespace });
    return (await readEach([...new Set(namespaces)], read)).flat();
}

/** For each Service, the UIDs of the pods that are ready endpoints and not terminating. */
export type ReadyEndpoints = readonly ReadonlySet<string>[];

/** The ready endpoints of a namespace. With `publishNotReadyAddresses`, a terminating endpoint stays ready. */
export async function readyEndpoints(reads: ClusterReads, namespace: string): Promise<ReadyEndpoints> {
    const services = Map.groupBy(await endpointSlices(reads, [namespace]), serviceOf);
    return [...services.values()].map((own) => {
        const ready = own
            .flatMap(({ endpoints }) => endpoints ?? [])
            .filter(({ conditions }) => conditions?.ready !== false && conditions?.terminating !== true);
        return new Set(ready.flatMap(({ targetRef }) => targetRef?.uid ?? []));
    });
}

/** Endpoints that still list an evicted pod (TRAPS 65). A StatefulSet's new pod with the same name does not count. */
export async function endpointsNaming(
    reads: ClusterReads,
    evicted: readonly Pick<EvictedPod, "namespace" | "uid">[],
): Promise<string[]> {
    const known = evicted.filter(({ uid }) => uid !== undefined);
    const slices = await endpointSlices(
        reads,
        known.map(({ namespace }) => namespace),
    );
    const uids = new Set(known.map(({ uid }) => uid));
    return slices.flatMap(({ metadata: { namespace, name } = {}, endpoints }) =>
        (endpoints ?? [])
            .filter(({ targetRef }) => targetRef?.uid !== undefined && uids.has(targetRef.uid))
            .map(({ targetRef }) => `${namespace}/${targetRef?.name} is still an endpoint of ${name}`),
    );
}

/** The EndpointSlices of one Service. */
export function slicesOf(
    reads: ClusterReads,
    namespace: string | undefined,
    service = "",
): Promise<readonly V1EndpointSlice[]> {
    const labels = { matchLabels: { [SERVICE_LABEL]: service } };
    return reads.list("discovery.k8s.io/v1/endpointslices", { namespace, labels });
}
