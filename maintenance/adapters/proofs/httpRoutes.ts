import type { IngressRoute } from "../../cluster/hosts";
import { type ApiCaller, ApiError } from "../kubernetes/apiCaller";
import { listPages } from "../kubernetes/listPages";
import { selectRoutes } from "./ingressRoutes";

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
        readonly rules?: readonly { readonly matches?: readonly Match[] }[];
    };
}

interface Gateway {
    readonly metadata: Metadata;
    readonly spec: { readonly listeners: readonly { readonly name: string; readonly hostname?: string }[] };
}

/**
 * Routes of the Gateway API's HTTPRoutes that a plain GET matches; none if that API is not installed or may not be read.
 * Their Gateways need not be behind the load balancers.
 */
export async function httpRoutes(api: ApiCaller): Promise<IngressRoute[]> {
    const routes = await list<HttpRoute>(api, "httproutes");
    const gateways = routes.length === 0 ? [] : await list<Gateway>(api, "gateways");
    return selectRoutes(
        routes.map((route) =>
            hostnamesOf(route, gateways).flatMap((hostHeader) => pathsOf(route).map((path) => ({ hostHeader, path }))),
        ),
    );
}

function list<T>(api: ApiCaller, resource: string): Promise<readonly T[]> {
    return listPages<T>(api, { path: `/apis/gateway.networking.k8s.io/v1/${resource}` }).catch((error: unknown) => {
        if (error instanceof ApiError && [403, 404].includes(error.code)) return [];
        throw error;
    });
}

/** A route without host names inherits those of its listeners. Undefined stands for any name. */
function hostnamesOf({ metadata, spec }: HttpRoute, gateways: readonly Gateway[]): readonly (string | undefined)[] {
    if (spec.hostnames?.length) return spec.hostnames;
    return (spec.parentRefs ?? []).flatMap(({ name, namespace = metadata.namespace, sectionName }) =>
        gateways
            .filter((gateway) => gateway.metadata.name === name && gateway.metadata.namespace === namespace)
            .flatMap((gateway) => gateway.spec.listeners)
            .filter((listener) => sectionName === undefined || listener.name === sectionName)
            .map(({ hostname }) => hostname),
    );
}

function pathsOf({ spec }: HttpRoute): string[] {
    return (spec.rules ?? [])
        .flatMap(({ matches }): readonly Match[] => (matches?.length ? matches : [{}]))
        .filter(
            ({ method = "GET", headers, queryParams }) => method === "GET" && !headers?.length && !queryParams?.length,
        )
        .filter(({ path }) => path?.type !== "RegularExpression")
        .map(({ path }) => path?.value ?? "/");
}
