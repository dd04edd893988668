import { ConfigError } from "../../model/configError";
import type { ClusterInventory } from "../../model/inventory";
import { type Application, applicationsOf, isWebSocket, type Repeatable } from "./applications";
import type { IngressRequests, Method } from "./ingressRequests";
import type { RouteChoice } from "./routes/routeChoice";
import { type ServedStatuses, servedStatuses } from "./servedStatuses";
import { hostHeader, type HttpTarget, type Protocol, type HttpEndpoint, type Target } from "./target";

/** What to probe, and how often. Rates are in requests per second. */
export interface ProbePlan {
    /** The URLs of applications behind the ingress. */
    readonly ingressUrl: Repeatable;
    /** The routes that quorate has chosen, and what it knows about those URLs. */
    readonly choice?: RouteChoice | undefined;
    /** Their Host headers, where a URL's host is not the application's name. */
    readonly ingressHost: Repeatable;
    /** The CA certificates (PEM) that verify the applications. Default: those of Node.js. */
    readonly ingressCa?: string[] | undefined;
    /** The status codes that count as success. */
    readonly ingressServed: ServedStatuses;
    /** Default: GET requests. */
    readonly ingressRequests?: IngressRequests;
    /**
     * The total rate through the endpoint, split equally among HTTP applications, protocols and methods. Half uses new
     * connections, and half keep-alive connections.
     */
    readonly ingressRate: number;
    /** The total API rate, split equally among reads and writes on new and keep-alive connections. 0 skips the API. */
    readonly apiRate: number;
    /** The rate of direct requests to each ingress server and each API server. */
    readonly backendRate: number;
}

/** Keep-alive connections per target: enough that one to a healthy backend does not hide the others. */
const KEEP_ALIVE_CONNECTIONS = 4;
const API_KEEP_ALIVE_CONNECTIONS = 3;
const WEBSOCKET_SESSIONS = 20;

/**
 * Targets for each application through the endpoint, and for each backend server of the first HTTP application.
 * @param hasHttp2 whether an application is also measured over HTTP/2
 * @throws ConfigError for an invalid URL
 */
export function ingressTargets(
    inventory: ClusterInventory,
    plan: ProbePlan,
    hasHttp2: (application: Application) => boolean = () => false,
): HttpTarget[] {
    const applications = applicationsOf(plan.ingressUrl, plan.ingressHost);
    const overHttp = applications.filter((application) => !isWebSocket(application));
    const counted = applications.flatMap((application, index) => {
        const endpoint = parseEndpoint(application.url, application.host);
        const protocols: Protocol[] = hasHttp2(application) ? ["HTTP/1.1", "HTTP/2"] : ["HTTP/1.1"];
        const rate = plan.ingressRate / overHttp.length / protocols.length;
        const targets = isWebSocket(application)
            ? [webSocketTarget(endpoint)]
            : protocols.flatMap((protocol) => requestTargets(endpoint, protocol, rate, plan));
        const prefix = index === 0 ? "ingress" : `ingress-${index + 1}`;
        const { protocol: scheme, pathname } = new URL(application.url);
        const url = `${scheme}//${application.host ?? hostHeader(endpoint)}${pathname}`;
        const behind = plan.choice?.behindUrls?.[index] ?? undefined;
        return targets.map((target) => ({ ...target, name: `${prefix}/${target.name}`, url, behind }));
    });
    const [first] = overHttp;
    return [...counted, ...(first ? backendTargets(inventory, parseEndpoint(first.url, first.host), plan) : [])];
}

function requestTargets(url: HttpEndpoint, protocol: Protocol, total: number, plan: ProbePlan): HttpTarget[] {
    const methods = plan.ingressRequests?.methods ?? ["GET"];
    const rate = total / methods.length / 2;
    return methods.flatMap((method): HttpTarget[] => {
        const half = { ...requestOf(method, url, plan), protocol, rate, counted: true };
        const naive = method !== "GET" && protocol === "HTTP/1.1";
        const prefix = `${protocol === "HTTP/2" ? "h2-" : ""}${method === "GET" ? "" : `${method.toLowerCase()}-`}`;
        // At a low rate, use fewer connections. Otherwise each would be idle for longer than a naive client keeps it
        // open.
        const channels = naive ? Math.min(KEEP_ALIVE_CONNECTIONS, Math.ceil(rate)) : KEEP_ALIVE_CONNECTIONS;
        return [
            { ...half, name: `${prefix}new`, connection: "new", channels: 1 },
            { ...half, name: `${prefix}reused`, connection: "reused", channels, naive },
        ];
    });
}

function webSocketTarget(endpoint: HttpEndpoint): HttpTarget {
    const sessions = { protocol: "WebSocket", connection: "new", channels: WEBSOCKET_SESSIONS, rate: 0 } as const;
    return { ...sessions, name: "websocket", kind: "ingress", counted: true, served: servedStatuses("101"), endpoint };
}

function backendTargets(inventory: ClusterInventory, url: HttpEndpoint, plan: ProbePlan): HttpTarget[] {
    const methods = plan.ingressRequests?.methods ?? ["GET"];
    const { endpoint, ...direct } = requestOf(methods.includes("GET") ? "GET" : (methods[0] ?? "GET"), url, plan);
    return serversBehind(inventory, endpoint.port).map(({ name, address, port }) => ({
        ...directTarget(`backend/${name}`, plan),
        ...direct,
        endpoint: {
            ...endpoint,
            host: address,
            port,
            headers: { ...endpoint.headers, host: endpoint.headers.host ?? hostHeader(endpoint) },
            ...(endpoint.secure && { servername: endpoint.servername ?? endpoint.host }),
        },
    }));
}

type IngressRequest = Pick<HttpTarget, "kind" | "served" | "endpoint" | "confidential">;

function requestOf(method: Method, url: HttpEndpoint, plan: ProbePlan): IngressRequest {
    const get = { kind: "ingress", served: plan.ingressServed, endpoint: url } as const;
    if (method === "GET") return get;
    const { body, contentType } = plan.ingressRequests ?? {};
    const headers = { ...url.headers, ...(contentType !== undefined && { "content-type": contentType }) };
    return { ...get, endpoint: { ...url, method, headers, body }, confidential: body !== undefined };
}

/** Reads and writes through the endpoint. The watch has no rate: it expects one event for each write. */
export function apiTargets(plan: ProbePlan): Target[] {
    if (plan.apiRate === 0) return [];
    const quarter = { rate: plan.apiRate / 4, counted: true } as const;
    const fresh = { connection: "new", channels: 1 } as const;
    const keepAlive = { connection: "reused", channels: API_KEEP_ALIVE_CONNECTIONS } as const;
    return [
        { ...quarter, ...fresh, name: "api-read/new", kind: "api-read" },
        { ...quarter, ...keepAlive, name: "api-read/reused", kind: "api-read" },
        { ...quarter, ...fresh, name: "api-write/new", kind: "api-write" },
        { ...quarter, ...keepAlive, name: "api-write/reused", kind: "api-write" },
        { name: "api-watch", kind: "api-watch", connection: "reused", channels: 1, rate: 0, counted: true },
    ];
}

/**
 * Targets for each API server's `/readyz`. It fails on purpose during a graceful shutdown, so it does not count against
 * the error budget (TRAPS 69).
 */
export function readinessTargets(inventory: ClusterInventory, plan: ProbePlan): HttpTarget[] {
    if (plan.apiRate === 0) return [];
    return backendServers(inventory, "api").map(({ name, address, port }) => ({
        ...directTarget(`readyz/${name}`, plan),
        kind: "readyz",
        endpoint: { secure: true, host: address, port, path: "/readyz", headers: {} },
    }));
}

function directTarget(name: string, { backendRate }: ProbePlan) {
    return { name, connection: "new", channels: 1, rate: backendRate, counted: false } as const;
}

/** Parses a URL and an optional Host header. @throws ConfigError unless it is an HTTP or WebSocket URL */
export function parseEndpoint(text: string, host: string | undefined): HttpEndpoint {
    const url = URL.canParse(text) ? new URL(text) : undefined;
    if (url === undefined || !/^(http|ws)s?:$/.test(url.protocol)) {
        // The URL is not quoted, because it may contain a password or a token.
        throw new ConfigError("command line", [
            { path: "--ingress-url", message: "is not a valid URL; use for example http://10.89.0.10/" },
        ]);
    }
    const secure = ["https:", "wss:"].includes(url.protocol);
    return {
        secure,
        host: url.hostname.replace(/^\[|\]$/g, ""),
        port: Number(url.port || (secure ? 443 : 80)),
        path: `${url.pathname}${url.search}`,
        headers: host === undefined ? {} : { host },
        ...(secure && host !== undefined && { servername: host.replace(/:\d+$/, "").replace(/^\[|\]$/g, "") }),
    };
}

type Server = ClusterInventory["loadBalancers"][number]["backends"][number]["servers"][number];

/** Servers of the ingress backend whose frontend listens on the port. */
function serversBehind(inventory: ClusterInventory, port: number): Server[] {
    const names = inventory.loadBalancers
        .flatMap(({ frontends }) => frontends)
        .filter((frontend) => frontend.port === port)
        .map(({ backend }) => backend);
    return backendServers(inventory, "ingress", names);
}

/**
 * The distinct backend servers of all load balancers. Skips those that expect a PROXY header, because they may accept
 * connections only from a load balancer.
 */
function backendServers(inventory: ClusterInventory, purpose: "api" | "ingress", names?: readonly string[]): Server[] {
    const servers = inventory.loadBalancers
        .flatMap(({ backends }) => backends)
        .filter((backend) => backend.purpose === purpose && (names?.includes(backend.name) ?? true))
        .flatMap((backend) => (backend.proxyProtocol ? [] : backend.servers));
    return [...new Map(servers.map((server) => [`${server.address}:${server.port}`, server])).values()];
}
