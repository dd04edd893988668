import type { LookupFunction } from "node:net";
import type { SecureContext } from "node:tls";
import type { Method } from "./ingressRequests";
import type { Sample } from "./sample";
import type { ServedStatuses } from "./servedStatuses";

export const PROTOCOLS = ["HTTP/1.1", "HTTP/2", "WebSocket"] as const;
export type Protocol = (typeof PROTOCOLS)[number];

/** The Service of an application and that of its ingress controller, each as `namespace/name`. */
export interface RouteServices {
    readonly service: string;
    readonly controller?: string | undefined;
}

/** A stream of repeated requests whose results are evaluated together. */
export interface Target {
    /** Unique in a run, for example `ingress/new`, `api-write/reused`, `backend/cp1`. */
    readonly name: string;
    /** An application, an API read, an API write, a write's watch event, or an API server's readiness. */
    readonly kind: Sample["kind"];
    /** Default: HTTP/1.1. */
    readonly protocol?: Protocol;
    /** The application's URL with its host name, but without credentials and query, which may be secret. */
    readonly url?: string;
    /** Only for a route that quorate has chosen: its workload, as in `Deployment shop/web`. */
    readonly workload?: string;
    /** The Services that its requests pass, whose outages can excuse its failures. */
    readonly behind?: RouteServices | undefined;
    /** Addresses of nodes that all serve it, for when the run takes one of them down. */
    readonly alternatives?: readonly string[];
    /** With `externalTrafficPolicy: Local`: a node without a pod drops its requests. */
    readonly isLocal?: boolean | undefined;
    /** Whether each request opens a new connection, or uses a keep-alive connection. */
    readonly connection: "new" | "reused";
    /** The number of keep-alive connections or WebSocket sessions; 1 for new connections. */
    readonly channels: number;
    /** Requests a second; 0 for WebSocket sessions, and for the watch, which expects one event for each write. */
    readonly rate: number;
    /**
     * Whether failures count against the error budget. False for direct requests to backends, which clients do not
     * send.
     */
    readonly counted: boolean;
    /** The status codes that count as success. Default: 2xx. */
    readonly served?: ServedStatuses;
    /** Its keep-alive connections are those of a `NaiveClient`. */
    readonly naive?: boolean;
    /** Its requests may contain a secret that a response repeats, so samples quote nothing of a response. */
    readonly confidential?: boolean;
}

/** The destination and content of an HTTP request. */
export interface HttpEndpoint {
    readonly secure: boolean;
    readonly host: string;
    readonly port: number;
    readonly path: string;
    /** Default: GET. */
    readonly method?: Method;
    readonly body?: string | Buffer | undefined;
    readonly headers: Readonly<Record<string, string | string[]> & { host?: string }>;
    /** The name that the certificate must have. Default: `host`. */
    readonly servername?: string;
    /** Default: the system's resolver. */
    readonly lookup?: LookupFunction | undefined;
    /** The CAs and the client certificate. Created once, because creating them costs more than a handshake. */
    readonly secureContext?: SecureContext | undefined;
    /** False only for a chosen route, and for a kubeconfig with `insecure-skip-tls-verify`. */
    readonly rejectUnauthorized?: boolean | undefined;
}

/** The host and port as a URL or a Host header has them. */
export function hostHeader({ secure, host, port }: HttpEndpoint): string {
    const name = host.includes(":") ? `[${host}]` : host;
    return port === (secure ? 443 : 80) ? name : `${name}:${port}`;
}

export interface HttpTarget extends Target {
    readonly endpoint: HttpEndpoint;
}
