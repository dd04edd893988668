import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { ApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { harmlessPaths, isBelow } from "../../adapters/proofs/ingressRoutes";
import { errorLine } from "../../base/errors";
import { shortList } from "../../base/shortList";
import { qualifiedName } from "../../drain/objects/podView";
import type { Application } from "../applications";
import {
    candidatesOf,
    type ClusterRoutes,
    readClusterRoutes,
    selectsPods,
    servicesOfUrl,
    workloadBehind,
} from "./clusterRoutes";
import { EntryPoints } from "./entryPoints";
import type { ChosenRoute, RouteChoice } from "./routeChoice";
import { type Candidate, RouteTrials } from "./tryRoute";

const MAX_ROUTES = 10;
/** Routes are tried in groups of this size, until there are enough, or one of the other two limits is reached. */
const SEARCH = { concurrently: 20, routes: 500, time: Duration.seconds(10) };

/** What restricts the choice. */
export interface RouteRequest {
    /** Applications that the operator has named. They replace the choice. */
    readonly named: readonly Application[];
    /** The choice of an earlier attempt of the same run. */
    readonly earlier?: RouteChoice | undefined;
}

/** Chooses up to ten routes of different workloads that respond steadily. Never throws. */
export async function chooseRoutes(
    inventory: ClusterInventory,
    api: ApiCaller,
    { named, earlier }: RouteRequest,
): Promise<RouteChoice> {
    const cluster = await readClusterRoutes(api);
    const entries = new EntryPoints(inventory, cluster.services);
    if (named.length > 0)
        return { routes: [], unmeasured: [], behindUrls: named.map((each) => servicesOfUrl(cluster, entries, each)) };
    const candidates = candidatesOf(cluster, entries);
    // A route that the run has broken does not respond, so a new choice would hide it.
    const kept = (earlier?.routes ?? []).filter(
        (route) => cluster.unread.length > 0 || candidates.some((candidate) => isSameRoute(candidate, route)),
    );
    if (kept.length > 0) return { routes: kept, unmeasured: earlier?.unmeasured ?? [] };
    const { routes, failed, covered } = await search(api, cluster, candidates);
    // A Service is no candidate if each of its paths is a regular expression.
    const withPods = new Set(cluster.services.filter(selectsPods).map(qualifiedName));
    const routed = [...candidates, ...cluster.routes].map(({ service = "" }) => service);
    const others = new Set(routed.filter((each) => withPods.has(each) && !covered.has(each)));
    const broken = [...failed].filter(([service]) => others.delete(service));
    const unmeasured = [
        ...cluster.unread,
        ...(broken.length === 0 ? [] : [shortList(broken.map(([service, why]) => `Service ${service} (${why})`))]),
        ...(others.size === 0
            ? []
            : [`${others.size} more ${others.size === 1 ? "Service" : "Services"} with a route`]),
    ];
    return { routes, unmeasured };
}

function isSameRoute(candidate: Candidate, { service, hostHeader, path }: ChosenRoute): boolean {
    const isSameHost = candidate.entries.some((entry) => hostHeader === entry.hostHeader) && !candidate.hostHeader;
    return (
        candidate.service === service &&
        (candidate.hostHeader === hostHeader || isSameHost) &&
        isBelow(path, candidate.path)
    );
}

/** `covered` has the Services whose workload is measured, and `failed` why a Service's first route is not. */
async function search(api: ApiCaller, { services }: ClusterRoutes, candidates: readonly Candidate[]) {
    const trials = new RouteTrials();
    const objects = new Map(services.map((service) => [qualifiedName(service), service]));
    const tryOne = async (candidate: Candidate): Promise<ChosenRoute | string> => {
        const { service } = candidate;
        // First, because a request would wake an application that is scaled to zero.
        const workload = await workloadBehind(api, objects.get(service) ?? {}).catch(() => `Service ${service}`);
        if (workload === undefined) return "no ready pod";
        const trial = await trials.try(candidate, harmlessPaths(api, candidate));
        if ("why" in trial) return trial.why;
        const { entry, path, status } = trial;
        const { secure, addresses, port, service: controller, isLocal } = entry;
        const hostHeader = candidate.hostHeader ?? entry.hostHeader;
        return { workload, service, controller, isLocal, secure, addresses, port, hostHeader, path, status };
    };
    const [routes, failed, covered] = [[] as ChosenRoute[], new Map<string, string>(), new Set<string>()];
    const end = performance.now() + SEARCH.time.milliseconds;
    let left = candidates.slice(0, SEARCH.routes);
    while (left.length > 0 && routes.length < MAX_ROUTES && performance.now() < end) {
        const group = left.slice(0, SEARCH.concurrently);
        const results = await Promise.all(
            group.map(async (each) => [each.service, await tryOne(each).catch(errorLine)] as const),
        );
        for (const [service, result] of results) {
            if (typeof result === "string") failed.set(service, failed.get(service) ?? result);
            else if (routes.some(({ workload }) => workload === result.workload)) covered.add(service);
            else if (routes.length < MAX_ROUTES) {
                routes.push(result);
                covered.add(service);
            }
        }
        left = left.slice(group.length).filter(({ service }) => !covered.has(service));
    }
    return { routes, failed, covered };
}
