import type { IngressRoute } from "../../ports/hosts";
import { orEmpty } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { listPages } from "../kubernetes/client/freshReads";
import { type DeclaredRoute, selectRoutes } from "./ingressRoutes";

interface Metadata {
    readonly namespace: string;
    readonly name: string;
}

interface Match {
    readonly path?: { readonly type?: string; readonly value?: string };
    readonly method?: string;
    readonly headers?: readonly unknown[];
    readonly queryParams?: readonly unknown[];
}

interface HttpRoute {
    readonly metadata: Metadata;
    readonly spec: {
        readonly parentRefs?: readonly (Partial<Metadata> & { readonly sectionName?: string })[];
        readonly hostnames?: readonly string[];
        readonly rules?: readonly {
            readonly matches?: readonly Match[];
            readonly backendRefs?: readonly (Partial<Metadata> & {
                readonly kind?: string;
                readonly weight?: number;
            })[];
        }[];
    };
}

interface Gateway {
    readonly metadata: Metadata;
    readonly spec: {
        readonly listeners: readonly {
            readonly name: string;
            readonly hostname?: string;
            readonly protocol?: string;
        }[];
    };
    readonly status?: { readonly addresses?: readonly { readonly value: string }[] };
}

/**
 * Routes of the Gateway API's HTTPRoutes that a plain GET matches; none if that API is not installed or may not be read.
 * Their Gateways need not be behind the load balancers.
 */
export async function httpRoutes(api: ApiCaller): Promise<IngressRoute[]> {
    return selectRoutes(api, await declaredHttpRoutes(api));
}

/** Like {@link httpRoutes}, but all routes of each HTTPRoute. */
export async function declaredHttpRoutes(api: ApiCaller): Promise<DeclaredRoute[][]> {
    const routes = await list<HttpRoute>(api, "httproutes");
    const gateways = routes.length === 0 ? [] : await list<Gateway>(api, "gateways");
    return routes.map((route) => routesOf(route, gateways));
}

function list<T>(api: ApiCaller, resource: string): Promise<readonly T[]> {
    return orEmpty(listPages<T>(api, { path: `/apis/gateway.networking.k8s.io/v1/${resource}` }));
}

function routesOf({ metadata, spec }: HttpRoute, gateways: readonly Gateway[]): DeclaredRoute[] {
    const parents = (spec.parentRefs ?? []).flatMap(({ name, namespace = metadata.namespace, sectionName }) =>
        gateways
            .filter((gateway) => gateway.metadata.name === name && gateway.metadata.namespace === namespace)
            .map(({ spec: { listeners }, status }) => ({
                listeners: listeners.filter((listener) => sectionName === undefined || listener.name === sectionName),
                addresses: (status?.addresses ?? []).map(({ value }) => value),
            })),
    );
    const listeners = parents.flatMap((parent) => parent.listeners);
    const addresses = parents.flatMap((parent) => parent.addresses);
    const isSecure = listeners.some(({ protocol }) => protocol === "HTTPS");
    // A route without host names inherits those of its listeners. Undefined stands for any name.
    const hostnames = spec.hostnames?.length ? spec.hostnames : listeners.map(({ hostname }) => hostname);
    return hostnames.flatMap((hostHeader) =>
        (spec.rules ?? []).flatMap(({ matches, backendRefs }) => {
            const backend = backendRefs?.find(({ kind = "Service", weight }) => kind === "Service" && weight !== 0);
            const service = backend && `${backend.namespace ?? metadata.namespace}/${backend.name}`;
            return pathsOf(matches).map((path) => ({ hostHeader, path, service, isSecure, addresses }));
        }),
    );
}

function pathsOf(matches: readonly Match[] | undefined): string[] {
    return (matches?.length ? matches : [{}])
        .filter(
            ({ method = "GET", headers, queryParams }) => method === "GET" && !headers?.length && !queryParams?.length,
        )
        .filter(({ path }) => path?.type !== "RegularExpression")
        .map(({ path }) => path?.value ?? "/");
}
