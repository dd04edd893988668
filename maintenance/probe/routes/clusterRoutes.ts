import type { V1Service, V1Pod } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { type ApiCaller, openApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { apiServers, type ClusterAccess } from "../../adapters/kubernetes/client/kubeconfig";
import { freshReads, listPages } from "../../adapters/kubernetes/client/freshReads";
import { selectorText } from "../../drain/objects/labelSelector";
import { ownerLabel, ownerNames } from "../../drain/objects/podOwners";
import { qualifiedName, serves } from "../../drain/objects/podView";
import { declaredHttpRoutes } from "../../adapters/proofs/httpRoutes";
import {
    type DeclaredRoute,
    declaredIngressRoutes,
    literalPath,
    matchingName,
} from "../../adapters/proofs/ingressRoutes";
import { errorLine } from "../../base/errors";
import type { Application } from "../applications";
import { namespaceOf } from "../services/outages";
import type { RouteServices } from "../target";
import type { EntryPoints } from "./entryPoints";
import type { Candidate } from "./tryRoute";

/** What a cluster declares about reaching its applications. */
export interface ClusterRoutes {
    readonly routes: readonly DeclaredRoute[];
    readonly services: readonly V1Service[];
    /** The lists that could not be read, each with the reason. */
    readonly unread: readonly string[];
}

/** How many routes of one Service are tried. */
const ROUTES_PER_SERVICE = 3;

/** The API for choosing routes. Its timeout is short, because a run waits for the choice. */
export function openRouteReader(access: ClusterAccess, inventory: ClusterInventory): ApiCaller {
    return openApiCaller(access, apiServers(access, inventory), Duration.seconds(5));
}

/** Lists the Ingresses, HTTPRoutes and Services. Never throws. */
export async function readClusterRoutes(api: ApiCaller): Promise<ClusterRoutes> {
    const unread: string[] = [];
    const orNone = <T>(what: string, list: Promise<readonly T[]>): Promise<readonly T[]> =>
        list.catch((error: unknown) => (unread.push(`${what}, which cannot be listed (${errorLine(error)})`), []));
    const [ofIngresses, ofGateways, services] = await Promise.all([
        orNone("Ingresses", declaredIngressRoutes(api)),
        orNone("HTTPRoutes", declaredHttpRoutes(api)),
        orNone("Services", freshReads(api).list("v1/services")),
    ]);
    return { routes: [...ofIngresses, ...ofGateways].flat(), services, unread: unread.sort() };
}

/** Whether a Service leads to pods of this cluster. */
export function selectsPods({ spec }: V1Service): boolean {
    return spec?.type !== "ExternalName" && Object.keys(spec?.selector ?? {}).length > 0;
}

/**
 * The routes to Services that have pods, in the order in which to try them: each Service's first route before further
 * ones, and one namespace after the other, so that no tenant fills the choice.
 */
export function candidatesOf({ routes, services }: ClusterRoutes, entryPoints: EntryPoints): Candidate[] {
    const byService = Map.groupBy(routes, ({ service }) => service);
    const lists = services
        .filter(selectsPods)
        .map((object): Candidate[] => {
            const service = qualifiedName(object);
            const declared = (byService.get(service) ?? []).flatMap((route) => {
                const path = literalPath(route.path);
                return path === undefined ? [] : [{ route, hostHeader: matchingName(route.hostHeader), path }];
            });
            const entries = entryPoints.ofService(object);
            return [
                ...declared
                    .slice(0, ROUTES_PER_SERVICE)
                    .map(({ route, ...request }) => ({ ...request, service, entries: entryPoints.ofRoute(route) })),
                ...(entries.length === 0 ? [] : [{ path: "/", service, entries }]),
            ];
        })
        .filter((list) => list.length > 0);
    return interleave(interleave([...Map.groupBy(lists, ([first]) => namespaceOf(first?.service ?? "")).values()]));
}

/** The first item of each list, then the second of each, and so on. */
function interleave<T>(lists: readonly (readonly T[])[]): T[] {
    const ranked = lists.flatMap((list) => list.map((item, rank) => ({ item, rank })));
    return ranked.sort((left, right) => left.rank - right.rank).map(({ item }) => item);
}

/** The workload of a Service's ready pods, as in `Deployment shop/web`; undefined if it has none. */
export async function workloadBehind(api: ApiCaller, { metadata, spec }: V1Service): Promise<string | undefined> {
    const namespace = metadata?.namespace ?? "";
    const query = { labelSelector: selectorText({ matchLabels: spec?.selector ?? {} }) };
    const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods`;
    const pod = (await listPages<V1Pod>(api, { path, query })).find(serves);
    if (pod === undefined) return undefined;
    const [owner] = await ownerNames(freshReads(api), [pod]);
    return ownerLabel({ namespace, owner: owner || `Pod/${pod.metadata?.name}` });
}

/** The Services of the route that serves an application's URL; null if none does. */
export function servicesOfUrl(
    { routes }: ClusterRoutes,
    entries: EntryPoints,
    { url, host }: Application,
): RouteServices | null {
    if (!URL.canParse(url)) return null;
    const { hostname, pathname } = new URL(url);
    const name = host?.replace(/:\d+$/, "") ?? hostname;
    const [route] = routes
        .filter(({ hostHeader, path }) => hostHeader === name && pathname.startsWith(literalPath(path) ?? path))
        .sort((left, right) => right.path.length - left.path.length);
    if (route?.service === undefined) return null;
    return { service: route.service, controller: entries.ofRoute(route).find(({ service }) => service)?.service };
}
