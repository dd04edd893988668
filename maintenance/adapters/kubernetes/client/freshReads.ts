import { orUndefined } from "../../../ports/apiErrors";
import type { ApiCaller } from "./apiCaller";
import { readBody } from "./apiRead";
import { parseLean } from "./leanJson";
import { listPages } from "./listPages";
import { objectIn } from "./listResponse";
import type { ClusterReads, Resources, ListFilter, MetadataOnly } from "../../../ports/clusterReads";
import { selectorText } from "../../../drain/objects/labelSelector";

/** As in https://kubernetes.io/docs/reference/using-api/api-concepts/ ("Metadata-only fetches"). */
export const METADATA_ONLY = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

/** Reads without a cache: every call sends a request. */
export function freshReads(api: ApiCaller): ClusterReads {
    const items = <T>(resource: keyof Resources, where: ListFilter, accept = "application/json") => {
        const fieldSelector = Object.entries({
            "metadata.name": where.name,
            "spec.nodeName": where.node,
            ...where.fields,
        })
            .flatMap(([field, value]) => (value === undefined ? [] : `${field}=${value}`))
            .join();
        const query = {
            ...(fieldSelector !== "" && { fieldSelector }),
            ...(where.labels && { labelSelector: selectorText(where.labels) }),
        };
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
