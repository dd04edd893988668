import { securityOf } from "../../model/cluster/security";
import {
    type ClusterConfig,
    type HealthCheck,
    type HostConfig,
    hostsWithRole,
    ingressHosts,
} from "../../model/clusterConfig";
import type { Duration } from "../../model/duration";
import { PORTS, STATUS_PORT } from "../../model/ports";
import { apiBehindPound, CERTIFICATE_USER, certifiedName, STATUS_BEHIND_POUND, uncheckedName } from "./behindPound";
import { renderHosts, type Server } from "./aliveHosts";
import { checkTimes } from "./checkTimes";
import { END_SESSIONS, endSessionsLines } from "./endSessions";

export const ADMIN_SOCKET = "/run/haproxy/admin.sock";

/** Holds the PID of a HAProxy that still runs without `idle-close-on-response` (loadBalancer.sh, endConnections.sh). */
export const RELOAD_DEFERRED = "/run/haproxy/reload-deferred";

/** An empty directory. It has no /dev/log, so HAProxy logs to the journal through standard error. */
export const CHROOT = "/etc/haproxy/quorate/empty";

export interface Backend {
    readonly name: string;
    readonly purpose: "api" | "ingress";
    /** `tcp` forwards bytes; `http` parses requests, and can retry them. */
    readonly mode: "tcp" | "http";
    readonly servers: readonly Server[];
    /** The HTTP path of the health check. Without one, the check is a TCP connection. */
    readonly checkPath?: string;
    readonly checkOverTls: boolean;
    /** The timeout for a server's response, in `http` mode. */
    readonly responseTimeout?: Duration;
    /** Whether a client's own X-Forwarded-For is deleted, in `http` mode. */
    readonly resetsForwardedFor?: boolean;
    /**
     * Whether the client's address is appended to a client's own X-Forwarded-For, not sent in another line. Skipper keeps only the
     * first line when it appends an address, as it does with the PROXY protocol on any port.
     */
    readonly appendsForwardedFor?: boolean;
    /** Whether connections to its servers, and their checks, start with a PROXY header. */
    readonly proxyProtocol?: boolean;
}

export interface Frontend {
    readonly name: string;
    /** The address to listen on; by default, all. */
    readonly address?: string;
    readonly port: number;
    readonly backend: Backend;
}

/** The load balancers' frontends and their backends: the API first, then each ingress port. */
export function frontends(config: ClusterConfig): readonly Frontend[] {
    const { trustForwardedFor } = securityOf(config);
    const appendsForwardedFor = trustForwardedFor && config.endpoint.ingress.some((one) => one.proxyProtocol === true);
    const ingress = config.endpoint.ingress.map(
        ({ name, port, targetPort, protocol, checkPath, responseTimeout, proxyProtocol }) => ({
            name,
            port,
            backend: {
                name,
                purpose: "ingress" as const,
                mode: protocol,
                ...(protocol === "http"
                    ? {
                          responseTimeout,
                          resetsForwardedFor: !trustForwardedFor,
                          ...(appendsForwardedFor && { appendsForwardedFor }),
                      }
                    : {}),
                servers: ingressHosts(config).map((host) => server(host, targetPort ?? port)),
                ...(checkPath === undefined ? {} : { checkPath }),
                checkOverTls: false,
                ...(proxyProtocol === true && { proxyProtocol }),
            },
        }),
    );
    return [{ name: "k8s-api", port: config.endpoint.port, backend: apiBackend(config) }, ...ingress];
}

/** The backend with every API server. */
export function apiBackend(config: ClusterConfig): Backend {
    return {
        name: "k8s-api",
        purpose: "api",
        mode: "tcp",
        servers: hostsWithRole(config, "control-plane").map((host) => server(host, PORTS.apiServer)),
        checkPath: "/readyz",
        checkOverTls: true,
    };
}

function server(host: HostConfig, port: number): Server {
    return { name: host.name, address: host.address, port };
}

/** Whether Pound listens for this frontend. It forwards only HTTP: the API, and HTTP ingress. */
export function isServedByPound({ endpoint }: Pick<ClusterConfig, "endpoint">, { backend }: Frontend): boolean {
    return endpoint.kind === "pound" && (backend.purpose === "api" || backend.mode === "http");
}

/**
 * HAProxy's whole configuration. A hung server is out of rotation after about fall x timeout + interval.
 *
 * The API is forwarded as TCP, so clients keep their certificates and HTTP/2. The sessions of a server that is down are
 * closed, because client-go would keep them for 45 s (TRAPS 21, endSessions.lua). Streams last up to `streamTimeout`
 * (TRAPS 22).
 *
 * While no server passes its checks, connections go to all of them, because they are more likely slow than all dead
 * (Envoy's panic threshold). A dead one only costs a retry on the next.
 *
 * A failed check does not close ingress sessions, because a terminating controller still finishes its requests. They
 * are closed when its whole host is down, and in `http` mode their safe requests are retried on another server.
 *
 * Servers are given by IP address, so startup needs no DNS (TRAPS 20). Connections are bounded by the host's limit of
 * open files, of which HAProxy takes at most 100,000.
 */
export function renderHaproxyConfig(config: ClusterConfig): string {
    const behindPound = config.endpoint.kind === "pound";
    return renderSections([
        renderGlobal(ADMIN_SOCKET, [
            ...endSessionsLines(END_SESSIONS, config.endpoint),
            "fd-hard-limit 100000",
            ...(behindPound ? [`lua-load ${CERTIFICATE_USER}`] : []),
        ]),
        renderDefaults(config.endpoint),
        `frontend status
    mode http
${behindPound ? STATUS_BEHIND_POUND : `    bind :${STATUS_PORT}`}
    timeout client 5s
    monitor-uri /healthz
    http-request use-service prometheus-exporter if { path /metrics }`,
        renderHosts(frontends(config).flatMap(({ backend }) => backend.servers)),
        ...frontends(config).flatMap((frontend) => {
            const { apiCheck } = config.endpoint;
            if (!isServedByPound(config, frontend)) return [renderProxy(frontend, apiCheck)];
            const { name, purpose, servers } = frontend.backend;
            return purpose === "api" ? apiBehindPound(name, servers, apiCheck) : [];
        }),
    ]);
}

/** Joins sections into a configuration, with an empty line between them. */
export function renderSections(sections: readonly string[]): string {
    return `${sections.join("\n\n")}\n`;
}

/** The `global` section. @param more resource limits, and other lines that differ between the kinds of load balancer */
export function renderGlobal(adminSocket: string, more: readonly string[]): string {
    return `global
    chroot ${CHROOT}
    log stderr format short local0 notice
    stats socket ${adminSocket} mode 660 level admin expose-fd listeners
    stats timeout 30s
${more.map((line) => `    ${line}\n`).join("")}    user haproxy
    group haproxy`;
}

export function renderDefaults({ connectTimeout, streamTimeout, apiCheck }: ClusterConfig["endpoint"]): string {
    return `defaults
    mode tcp
    log global
    option dontlognull
    option clitcpka
    option srvtcpka
    option redispatch 1
    retries 3
    timeout connect ${connectTimeout}
    timeout client ${streamTimeout}
    timeout server ${streamTimeout}
    timeout tunnel ${streamTimeout}
    timeout check ${apiCheck.timeout}`;
}

/** A frontend and its backend, plus two copies of the backend: one without checks, and one for read-only requests. */
export function renderProxy(frontend: Frontend, check: HealthCheck): string {
    const { backend } = frontend;
    const servers = backend.servers.map((one) => ({ ...one, backup: false }));
    const unchecked = { ...backend, name: uncheckedName(backend.name), servers };
    return [
        renderFrontend(frontend),
        renderBackend(backend, check),
        ...(backend.mode === "http" ? [renderReads(backend)] : []),
        renderBackend(unchecked),
    ].join("\n\n");
}

const readsName = (backend: string) => `${backend}-reads`;

/** The names of a backend and its copies. A server's sessions are spread over all of them. */
export function backendNames(backend: string): readonly string[] {
    return [backend, readsName(backend), certifiedName(backend)];
}

/** Names of the backends that get its requests while none of its servers is ready. */
export function uncheckedNames(backend: string): readonly string[] {
    return [backend, certifiedName(backend)].map(uncheckedName);
}

/**
 * The backend for read-only requests without a body. A server that acknowledges nothing for 1.5 s has lost power, and
 * the request is retried elsewhere. Other requests have no such limit, because it would also cut uploads to a slow
 * server; nor do idle connections, which one lost keep-alive would close (tcp(7), TCP_USER_TIMEOUT). The option has no
 * effect in a `default-server` line (seen with HAProxy 2.6.12).
 */
function renderReads(backend: Backend): string {
    return [
        `backend ${readsName(backend.name)}`,
        ...httpBackend(backend),
        "    balance leastconn",
        "    no option srvtcpka",
        ...backend.servers.map((one) => `${serverLine(backend, one)} track ${backend.name}/${one.name} tcp-ut 1500ms`),
    ].join("\n");
}

/**
 * An idle connection whose peer acknowledges nothing for 4 s is dead. Connections with data in flight are left to the
 * checks (endSessions.lua), because `tcp-ut` would also close those whose server only reads slowly.
 */
const DEAD_PEER = ["srvtcpka-idle 1s", "srvtcpka-intvl 1s", "srvtcpka-cnt 3"];

function renderFrontend({ name, address = "", port, backend }: Frontend): string {
    const lines = [`frontend ${name}`, `    bind ${address}:${port}`];
    if (backend.mode === "http") lines.push(...httpFrontend(backend));
    return [
        ...lines,
        `    use_backend ${uncheckedName(backend.name)} if { nbsrv(${backend.name}) eq 0 }`,
        ...(backend.mode === "http" ? [`    use_backend ${readsName(backend.name)} if reads !sends`] : []),
        `    default_backend ${backend.name}`,
    ].join("\n");
}

function httpFrontend({ responseTimeout, resetsForwardedFor, appendsForwardedFor }: Backend): string[] {
    return [
        "    mode http",
        ...(resetsForwardedFor ? ["    http-request del-header X-Forwarded-For"] : []),
        ...(appendsForwardedFor
            ? ["    http-request replace-header X-Forwarded-For (.*) '\\1, %[src]'", "    option forwardfor if-none"]
            : ["    option forwardfor"]),
        "    http-request set-header X-Forwarded-Proto http",
        // After a reload, an idle connection stays open until a response can say `Connection: close`: no client retries a POST.
        "    option idle-close-on-response",
        // This is also the keep-alive timeout, so it bounds how long an idle connection delays a reload.
        "    timeout http-request 10s",
        `    timeout client ${responseTimeout}`,
        "    acl reads method GET HEAD OPTIONS",
        // With HTTP/2, the headers do not show whether a body follows, so assume that one does.
        "    acl sends fc_http_major 2",
        ...["content-length", "transfer-encoding", "upgrade"].map((name) => `    acl sends req.hdr(${name}) -m found`),
    ];
}

/** @param check omitted for a backend without health checks */
function renderBackend(backend: Backend, check?: HealthCheck): string {
    return [
        `backend ${backend.name}`,
        ...(backend.mode === "http" ? httpBackend(backend) : []),
        "    balance leastconn",
        ...(check === undefined || backend.checkPath === undefined
            ? []
            : [`    option httpchk GET ${backend.checkPath}`, "    http-check expect status 200"]),
        ...DEAD_PEER.map((line) => `    ${line}`),
        ...(check === undefined ? [] : [`    default-server ${checkOptions(backend, check).join(" ")}`]),
        ...backend.servers.map((one) => `${serverLine(backend, one)}${one.backup ? " backup" : ""}`),
    ].join("\n");
}

/**
 * Safe requests (RFC 9110, 9.2.1) are retried on another server after an empty response or a 502, which means that the
 * controller reached no pod. At most twice, because the 502 may be the application's own.
 */
function httpBackend({ responseTimeout }: Backend): string[] {
    return [
        "    mode http",
        `    timeout server ${responseTimeout}`,
        "    retries 2",
        "    retry-on conn-failure empty-response 502",
        "    http-request disable-l7-retry unless { method GET HEAD OPTIONS }",
    ];
}

/** Version 1 of the PROXY protocol, because curl sends no other in quorate's own checks (chooseRoute.sh). */
function serverLine({ proxyProtocol }: Backend, { name, address, port }: Server): string {
    return `    server ${name} ${address}:${port}${proxyProtocol ? " send-proxy" : ""}`;
}

function checkOptions({ checkOverTls }: Backend, check: HealthCheck): string[] {
    return ["check", ...(checkOverTls ? ["check-ssl verify none"] : []), checkTimes(check)];
}
