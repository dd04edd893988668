import type { V1Ingress } from "@kubernetes/client-node";
import type { IngressRoute } from "../../cluster/hosts";
import type { ApiCaller } from "../kubernetes/apiCaller";
import { k8s } from "../kubernetes/client";

/**
 * Enough to find a working route among those of other controllers and dead paths, and few enough to probe in seconds.
 */
const MAX_ROUTES = 20;

/**
 * The routes of all Ingresses. The ingress controller may not serve them: an Ingress can have another class, and a path
 * can be a regular expression.
 */
export async function ingressRoutes(api: ApiCaller): Promise<IngressRoute[]> {
    const list = await api.call(k8s().NetworkingV1Api, (networking, o) =>
        networking.listIngressForAllNamespaces({}, o),
    );
    return selectRoutes(list.items.map(routesOf));
}

/**
 * Distinct routes to request: each object's first before further ones, and those with a host name before those without.
 * A wildcard becomes a name that it matches.
 */
export function selectRoutes(byObject: readonly (readonly IngressRoute[])[]): IngressRoute[] {
    const ranked = byObject.flatMap((routes) => routes.map((route, rank) => ({ route, rank })));
    const sorted = ranked
        .sort((left, right) => left.rank - right.rank)
        .map(({ route }) => ({ ...route, hostHeader: route.hostHeader?.replace(/^\*/, "any") }));
    const named = sorted.filter(({ hostHeader }) => hostHeader !== undefined);
    const all = [...named, ...sorted.filter(({ hostHeader }) => hostHeader === undefined)];
    const different = new Map(all.map((route) => [`${route.hostHeader ?? ""}${route.path}`, route]));
    return [...different.values()].slice(0, MAX_ROUTES);
}

function routesOf({ spec }: V1Ingress): IngressRoute[] {
    return (spec?.rules ?? [])
        .flatMap(({ host, http }) =>
            (http?.paths ?? [{ path: "/" }]).map(({ path = "/" }) => ({ hostHeader: host, path })),
        )
        .filter(({ path }) => path.startsWith("/"));
}
