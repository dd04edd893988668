import type { V1Ingress } from "@kubernetes/client-node";
import type { IngressRoute } from "../../ports/hosts";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { freshReads, listPages } from "../kubernetes/client/freshReads";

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

/** The routes of all Ingresses. The ingress controller may not serve them: an Ingress can have another class. */
export async function ingressRoutes(api: ApiCaller): Promise<IngressRoute[]> {
    return selectRoutes(api, (await listPages<V1Ingress>(api, INGRESSES)).map(routesOf));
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
 * Distinct routes to request: those with a host name before those without, then those for `/`, then each object's first
 * before further ones. A wildcard becomes a name that it matches.
 */
export async function selectRoutes(api: ApiCaller, byObject: readonly DeclaredRoute[][]): Promise<IngressRoute[]> {
    const ranked = byObject.flatMap((routes) => routes.map((route, rank) => ({ route, rank })));
    const group = ({ hostHeader, path }: IngressRoute) => (hostHeader === undefined ? 2 : 0) + (path === "/" ? 0 : 1);
    ranked.sort((left, right) => group(left.route) - group(right.route) || left.rank - right.rank);
    const different = new Map(ranked.map(({ route }) => [`${route.hostHeader ?? ""}${route.path}`, route]));
    const requests = [...different.values()].slice(0, MAX_ROUTES).map(async (route) => {
        const path = (await harmlessPaths(api, route).next()).value;
        return path === undefined ? [] : [{ hostHeader: matchingName(route.hostHeader), path }];
    });
    return (await Promise.all(requests)).flat();
}

/**
 * The paths of a route that are meant to be requested: `/`, and that of its backend's readiness probe. Any other may
 * start work. A probe's query may hold a secret, so such a probe does not count.
 */
export async function* harmlessPaths(
    api: ApiCaller,
    route: Pick<DeclaredRoute, "path" | "service">,
): AsyncGenerator<string, undefined> {
    const prefix = literalPath(route.path);
    if (prefix === "/") yield prefix;
    const [namespace, name] = route.service?.split("/") ?? [];
    if (prefix === undefined || name === undefined) return;
    const reads = freshReads(api);
    const matchLabels = (await reads.read("v1/services", name, namespace))?.spec?.selector ?? {};
    if (Object.keys(matchLabels).length === 0) return;
    const [pod] = await reads.list("v1/pods", { namespace, labels: { matchLabels } });
    const probed = pod?.spec?.containers
        .flatMap(({ readinessProbe }) => readinessProbe?.httpGet?.path ?? [])
        .find((path) => path !== "/" && literalPath(path) === path && isBelow(path, prefix));
    if (probed !== undefined) yield probed;
}

/** Whether a prefix matches a path, segment by segment. */
export function isBelow(path: string, prefix: string): boolean {
    return `${path}/`.startsWith(prefix.replace(/\/?$/, "/"));
}

/** A path that the route matches; undefined for a regular expression, unless that is the usual one for a prefix. */
export function literalPath(path: string): string | undefined {
    return /^(\/[\w./~%-]*?)(?:\(\/\|\$\))?(?:\??\(\.\*\)|\.?\*)?$/.exec(path)?.[1];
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
