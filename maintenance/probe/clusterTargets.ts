import { ConfigError } from "../../model/configError";
import type { ClusterInventory } from "../../model/inventory";
import { type Application, applicationsOf, isWebSocket, type Repeatable } from "./applications";
import type { IngressRequests, Method } from "./ingressRequests";
import { type ServedStatuses, servedStatuses } from "./servedStatuses";
import { hostHeader, type HttpTarget, type Protocol, type HttpEndpoint, type Target } from "./target";

/** What is to be probed, and how often. Rates are requests a second. */
export interface ProbePlan {
    /** URLs of applications behind the ingress, as users write them; no ingress traffic when left out. */
    readonly ingressUrl: Repeatable;
    /** Their Host headers, where a URL's host is not the application's name. */
    readonly ingressHost: Repeatable;
    /** PEM certificates of the CAs that their certificates are verified with; those of Node.js when left out. */
    readonly ingressCa?: string[] | undefined;
    /** Answers of the application that count as served. */
    readonly ingressServed: ServedStatuses;
    /** GETs when left out. */
    readonly ingressRequests?: IngressRequests;
    /** Over the endpoint, in equal shares for the HTTP applications, their protocols and the methods: half on new connections, half on kept ones. */
    readonly ingressRate: number;
    /** Reads and writes, new and kept connections: a quarter each; 0 leaves the API out. */
    readonly apiRate: number;
    /** Each ingress server and each API server, directly. */
    readonly backendRate: number;
}

/** Kept connections of a target: enough that one on a healthy backend does not hide the others. */
const KEPT = 4;
const API_KEPT = 3;
const WEBSOCKET_SESSIONS = 20;

/**
 * The applications through the endpoint, and each server of the first HTTP application directly.
 * @param hasHttp2 whether an application is also measured over HTTP/2
 * @throws ConfigError for a text that is no URL
 */
export function ingressTargets(
    inventory: ClusterInventory,
    plan: ProbePlan,
    hasHttp2: (application: Application) => boolean = () => false,
): HttpTarget[] {
    const applications = applicationsOf(plan.ingressUrl, plan.ingressHost);
    const overHttp = applications.filter((application) => !isWebSocket(application));
    const counted = applications.flatMap((application, index) => {
        const question = parseEndpoint(application.url, application.host);
        const protocols: Protocol[] = hasHttp2(application) ? ["HTTP/1.1", "HTTP/2"] : ["HTTP/1.1"];
        const rate = plan.ingressRate / overHttp.length / protocols.length;
        const targets = isWebSocket(application)
            ? [webSocketTarget(question)]
            : protocols.flatMap((protocol) => requestTargets(question, protocol, rate, plan));
        const prefix = index === 0 ? "ingress" : `ingress-${index + 1}`;
        const { protocol: scheme, pathname } = new URL(application.url);
        const url = `${scheme}//${application.host ?? hostHeader(question)}${pathname}`;
        return targets.map((target) => ({ ...target, name: `${prefix}/${target.name}`, url }));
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
        // At a low rate, more connections would be idle for longer than a naive client keeps them.
        const channels = naive ? Math.min(KEPT, Math.ceil(rate)) : KEPT;
        return [
            { ...half, name: `${prefix}new`, connection: "new", channels: 1 },
            { ...half, name: `${prefix}reused`, connection: "reused", channels, naive },
        ];
    });
}

function webSocketTarget(question: HttpEndpoint): HttpTarget {
    const sessions = { protocol: "WebSocket", connection: "new", channels: WEBSOCKET_SESSIONS, rate: 0 } as const;
    return { ...sessions, name: "websocket", kind: "ingress", counted: true, served: servedStatuses("101"), question };
}

function backendTargets(inventory: ClusterInventory, url: HttpEndpoint, plan: ProbePlan): HttpTarget[] {
    const methods = plan.ingressRequests?.methods ?? ["GET"];
    const { question, ...direct } = requestOf(methods.includes("GET") ? "GET" : (methods[0] ?? "GET"), url, plan);
    return serversBehind(inventory, question.port).map(({ name, address, port }) => ({
        ...directly(`backend/${name}`, plan),
        ...direct,
        question: {
            ...question,
            host: address,
            port,
            headers: { ...question.headers, host: question.headers.host ?? hostHeader(question) },
            ...(question.secure && { servername: question.servername ?? question.host }),
        },
    }));
}

type IngressRequest = Pick<HttpTarget, "kind" | "served" | "question" | "confidential">;

function requestOf(method: Method, url: HttpEndpoint, plan: ProbePlan): IngressRequest {
    const get = { kind: "ingress", served: plan.ingressServed, question: url } as const;
    if (method === "GET") return get;
    const { body, contentType } = plan.ingressRequests ?? {};
    const headers = { ...url.headers, ...(contentType !== undefined && { "content-type": contentType }) };
    return { ...get, question: { ...url, method, headers, body }, confidential: body !== undefined };
}

/** Reads and writes through the endpoint. The watch has no rate: it expects one event for each write. */
export function apiTargets(plan: ProbePlan): Target[] {
    if (plan.apiRate === 0) return [];
    const quarter = { rate: plan.apiRate / 4, counted: true } as const;
    const fresh = { connection: "new", channels: 1 } as const;
    const kept = { connection: "reused", channels: API_KEPT } as const;
    return [
        { ...quarter, ...fresh, name: "api-read/new", kind: "api-read" },
        { ...quarter, ...kept, name: "api-read/reused", kind: "api-read" },
        { ...quarter, ...fresh, name: "api-write/new", kind: "api-write" },
        { ...quarter, ...kept, name: "api-write/reused", kind: "api-write" },
        { name: "api-watch", kind: "api-watch", connection: "reused", channels: 1, rate: 0, counted: true },
    ];
}

/** `/readyz` of each API server directly. It says no on purpose while a server leaves, so it only informs (TRAPS 69). */
export function readinessTargets(inventory: ClusterInventory, plan: ProbePlan): HttpTarget[] {
    if (plan.apiRate === 0) return [];
    return backendServers(inventory, "api").map(({ name, address, port }) => ({
        ...directly(`readyz/${name}`, plan),
        kind: "readyz",
        question: { secure: true, host: address, port, path: "/readyz", headers: {} },
    }));
}

function directly(name: string, { backendRate }: ProbePlan) {
    return { name, connection: "new", channels: 1, rate: backendRate, counted: false } as const;
}

/** The request for a URL and a Host header. @throws ConfigError when the text is no HTTP or WebSocket URL */
export function parseEndpoint(text: string, host: string | undefined): HttpEndpoint {
    const url = URL.canParse(text) ? new URL(text) : undefined;
    if (url === undefined || !/^(http|ws)s?:$/.test(url.protocol)) {
        // The text may hold a password or a token.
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

/** Each server once: all balancers have the same. Not those that expect a PROXY header, which they may take only from a balancer. */
function backendServers(inventory: ClusterInventory, purpose: "api" | "ingress", names?: readonly string[]): Server[] {
    const servers = inventory.loadBalancers
        .flatMap(({ backends }) => backends)
        .filter((backend) => backend.purpose === purpose && (names?.includes(backend.name) ?? true))
        .flatMap((backend) => (backend.proxyProtocol ? [] : backend.servers));
    return [...new Map(servers.map((server) => [`${server.address}:${server.port}`, server])).values()];
}
