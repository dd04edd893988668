import type { V1Ingress } from "@kubernetes/client-node";
import type { IngressRoute } from "../../ports/hosts";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { listPages } from "../kubernetes/client/freshReads";

/** A route of an Ingress or HTTPRoute, with what its object says about reaching it. */
export interface DeclaredRoute extends IngressRoute {
    /** Its backend, as `namespace/name`; undefined if that is no Service. */
    readonly service: string | undefined;
    /** Whether it is served over TLS. */
    readonly isSecure: boolean;
    /** The addresses that its controller has published. */
    readonly addresses: readonly string[];
}

const INGRESSES = { path: "/apis/networking.k8s.io/v1/ingresses" };

/**
 * Enough to find a working route among those of other controllers and dead paths, and few enough to probe in seconds.
 */
const MAX_ROUTES = 20;

/**
 * The routes of all Ingresses. The ingress controller may not serve them: an Ingress can have another class, and a path
 * can be a regular expression.
 */
export async function ingressRoutes(api: ApiCaller): Promise<IngressRoute[]> {
    return selectRoutes((await listPages<V1Ingress>(api, INGRESSES)).map(routesOf));
}

/** The routes of each Ingress, including that of its default backend. */
export async function declaredIngressRoutes(api: ApiCaller): Promise<DeclaredRoute[][]> {
    const ingresses = await listPages<V1Ingress>(api, INGRESSES);
    return ingresses.map(({ spec = {}, ...ingress }) => {
        const fallback = spec.defaultBackend ? [{}] : [];
        return routesOf({ ...ingress, spec: { ...spec, rules: spec.rules?.length ? spec.rules : fallback } });
    });
}

/**
 * Distinct routes to request: each object's first before further ones, and those with a host name before those without.
 * A wildcard becomes a name that it matches.
 */
export function selectRoutes(byObject: readonly (readonly IngressRoute[])[]): IngressRoute[] {
    const ranked = byObject.flatMap((routes) => routes.map((route, rank) => ({ route, rank })));
    const sorted = ranked
        .sort((left, right) => left.rank - right.rank)
        .map(({ route }) => ({ hostHeader: matchingName(route.hostHeader), path: route.path }));
    const named = sorted.filter(({ hostHeader }) => hostHeader !== undefined);
    const all = [...named, ...sorted.filter(({ hostHeader }) => hostHeader === undefined)];
    const different = new Map(all.map((route) => [`${route.hostHeader ?? ""}${route.path}`, route]));
    return [...different.values()].slice(0, MAX_ROUTES);
}

/** A name that a route's host name matches, which may be a wildcard. */
export function matchingName(host: string | undefined): string | undefined {
    return host?.replace(/^\*/, "any");
}

function routesOf({ metadata, spec, status }: V1Ingress): DeclaredRoute[] {
    const addresses = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []);
    const isSecure = (spec?.tls ?? []).length > 0;
    return (spec?.rules ?? [])
        .flatMap(({ host, http }) =>
            (http?.paths ?? [{ path: "/", backend: spec?.defaultBackend }]).map(({ path = "/", backend }) => {
                const service = backend?.service && `${metadata?.namespace}/${backend.service.name}`;
                return { hostHeader: host, path, service, isSecure, addresses };
            }),
        )
        .filter(({ path }) => path.startsWith("/"));
}
