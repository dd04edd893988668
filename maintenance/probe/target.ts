import type { LookupFunction } from "node:net";
import type { SecureContext } from "node:tls";
import type { Method } from "./ingressRequests";
import type { ServedStatuses } from "./servedStatuses";

/** What a request asks for: a page, an object read, an object written, the news of a write, or readiness. */
export type TargetKind = "ingress" | "api-read" | "api-write" | "api-watch" | "readyz";

/** What a target's client speaks. */
export const PROTOCOLS = ["HTTP/1.1", "HTTP/2", "WebSocket"] as const;
export type Protocol = (typeof PROTOCOLS)[number];

/** Something that is asked again and again, and judged on its own. */
export interface Target {
    /** Unique in a run, for example `ingress/new`, `api-write/reused`, `backend/cp1`. */
    readonly name: string;
    readonly kind: TargetKind;
    /** HTTP/1.1 when left out. */
    readonly protocol?: Protocol;
    /** Of an application, with its host name, and without the credentials and the query, which may be secret. */
    readonly url?: string;
    /** What the client means to use: a connection for each request, or kept ones. */
    readonly connection: "new" | "reused";
    /** Kept connections that requests take in turn; 1 for new connections. WebSocket: the sessions. */
    readonly channels: number;
    /** Requests a second; 0 for WebSocket sessions, and for the watch, which expects one event for each write. */
    readonly rate: number;
    /** True when clients come this way, so that a failure counts against the budget. Direct backends only inform. */
    readonly counted: boolean;
    /** Answers that count as served; 200 to 299 when left out. */
    readonly served?: ServedStatuses;
    /** Its keep-alive connections are those of a `NaiveClient`. */
    readonly naive?: boolean;
    /** Its requests may contain a secret that a response repeats, so samples quote nothing of a response. */
    readonly confidential?: boolean;
}

/** Where and what to ask over HTTP. */
export interface HttpEndpoint {
    readonly secure: boolean;
    readonly host: string;
    readonly port: number;
    readonly path: string;
    /** GET when left out. */
    readonly method?: Method;
    readonly body?: string | Buffer | undefined;
    readonly headers: Readonly<Record<string, string>>;
    /** Name that the certificate must carry; the host itself when left out. */
    readonly servername?: string;
    /** Finds the host's addresses; the system's resolver when left out. */
    readonly lookup?: LookupFunction | undefined;
    /** Trust and client certificate, made once: making them for each connection costs more than the handshake. */
    readonly secureContext?: SecureContext | undefined;
    /** Only for a kubeconfig that asks for no verification. */
    readonly rejectUnauthorized?: boolean | undefined;
}

/** The host and port as a URL or a Host header has them. */
export function hostHeader({ secure, host, port }: HttpEndpoint): string {
    const name = host.includes(":") ? `[${host}]` : host;
    return port === (secure ? 443 : 80) ? name : `${name}:${port}`;
}

/** A target that is asked over HTTP. */
export interface HttpTarget extends Target {
    readonly question: HttpEndpoint;
}
