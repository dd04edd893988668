import { z } from "zod";
import { QUORATE_VERSION } from "../../../model/quorateVersion";
import { servedStatuses, TOO_MANY_REQUESTS } from "../servedStatuses";
import { hostHeader, type HttpEndpoint, type HttpTarget } from "../target";

const chosenRoute = z.object({
    /** As in `Deployment shop/web`. */
    workload: z.string(),
    /** As `namespace/name`. */
    service: z.string(),
    /** Only in the choice of version 0.5.0, which took any path of an Ingress. */
    namespaces: z.array(z.string()).optional(),
    /** The Service of its ingress controller. */
    controller: z.string().optional(),
    /** It is measured at the nodes, of which only those with a pod respond. */
    isLocal: z.boolean().optional(),
    secure: z.boolean(),
    /** One address of a load balancer, or several of nodes. */
    addresses: z.array(z.union([z.ipv4(), z.ipv6()])).min(1),
    port: z.int(),
    hostHeader: z.string().optional(),
    path: z.string(),
    /** Its status before the run. */
    status: z.int().min(200).max(499),
});

/** What a run measures. Stored as `routes.json` in its directory, so that a resumed run measures the same. */
export const routeChoiceSchema = z.object({
    routes: z.array(chosenRoute),
    /** What is not measured, each with its reason. */
    unmeasured: z.array(z.string()),
    /** For each application that the operator has named, the Services behind its URL, if a route has them. */
    behindUrls: z.array(chosenRoute.pick({ service: true, controller: true }).nullable()).optional(),
});

/** A route that responded steadily before the run. */
export type ChosenRoute = z.output<typeof chosenRoute>;
/** The routes that a run measures, and what it leaves out. */
export type RouteChoice = z.output<typeof routeChoiceSchema>;
/** Where a request goes. */
export type RouteAddress = Pick<ChosenRoute, "secure" | "addresses" | "port" | "hostHeader" | "path">;

/** The choice of a measurement that chooses nothing. */
export const NO_ROUTES: RouteChoice = { routes: [], unmeasured: [] };

/** The request for a route. It carries no secret, and many clusters have a private CA, so any certificate is accepted. */
export function routeEndpoint({ secure, addresses: [host = ""], port, hostHeader, path }: RouteAddress): HttpEndpoint {
    const headers = { "user-agent": `quorate/${QUORATE_VERSION}`, ...(hostHeader && { host: hostHeader }) };
    return {
        secure,
        host,
        port,
        path,
        headers,
        rejectUnauthorized: false,
        ...(hostHeader && { servername: hostHeader }),
    };
}

/** A route's URL, as its clients know it. */
export function routeUrl(route: RouteAddress): string {
    return `${route.secure ? "https" : "http"}://${route.hostHeader ?? hostHeader(routeEndpoint(route))}${route.path}`;
}

/** One GET a second, each on a new connection. Nothing of a response is kept but its status. */
export function routeTarget(route: ChosenRoute, index: number): HttpTarget {
    const { workload, service, controller, isLocal, addresses, status } = route;
    return {
        ...{ name: `route-${index + 1}/new`, kind: "ingress", url: routeUrl(route), workload, isLocal },
        behind: { service, controller },
        ...{ connection: "new", channels: 1, rate: 1, counted: true, confidential: true },
        ...(addresses.length > 1 && { alternatives: addresses }),
        served: servedStatuses(`2xx,${status},${TOO_MANY_REQUESTS}`),
        endpoint: routeEndpoint(route),
    };
}

/** What is measured and what is not, a line each. */
export function choiceLines({ routes, unmeasured }: RouteChoice): string[] {
    return [
        ...routes.map(measuredLine),
        ...(routes.length === 0 ? ["sends no request to an application; name one with --probe-ingress URL"] : []),
        ...unmeasured.map((text) => `does not measure ${text}`),
    ];
}

function measuredLine(route: ChosenRoute): string {
    const line = `measures ${route.workload} at ${routeUrl(route)} (HTTP ${route.status})`;
    const isAtNodes = route.addresses.length > 1;
    return isAtNodes
        ? `${line} directly at the nodes, so load balancers in front of them are not measured; --probe-ingress URL measures those`
        : line;
}
