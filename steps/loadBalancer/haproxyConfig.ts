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
import { apiBehindPound, CERTIFICATE_USER, certifiedName, statusBehindPound, uncheckedName } from "./behindPound";
import { renderHosts } from "./aliveHosts";
import { checkTimes } from "./checkTimes";
import { END_SESSIONS, endSessionsLines } from "./endSessions";

export const ADMIN_SOCKET = "/run/haproxy/admin.sock";

/** Holds the PID of a HAProxy that still runs without `idle-close-on-response` (loadBalancer.sh, endConnections.sh). */
export const RELOAD_DEFERRED = "/run/haproxy/reload-deferred";

/** An empty directory. It has no /dev/log, so HAProxy logs to the journal through standard error. */
export const CHROOT = "/etc/haproxy/quorate/empty";

export interface Server {
    readonly name: string;
    readonly address: string;
    readonly port: number;
    /** Gets connections only while no other one is up. */
    readonly backup?: boolean;
}

export interface Backend {
    readonly name: string;
    readonly purpose: "api" | "ingress";
    /** `tcp` passes bytes through; `http` reads requests and can send one anew. */
    readonly mode: "tcp" | "http";
    readonly servers: readonly Server[];
    /** HTTP path that says 200 while the server can take requests; a TCP connection is the check without it. */
    readonly checkPath?: string;
    readonly checkOverTls: boolean;
    /** How long a server may leave a request unanswered, in `http` mode. */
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
    /** That it listens on; all of the host when left out. */
    readonly address?: string;
    readonly port: number;
    readonly backend: Backend;
}

type BalancedConfig = Pick<ClusterConfig, "endpoint" | "hosts"> & ClusterConfig;

/** What the load balancers listen on and where it goes: the API first, then each ingress port. */
export function frontends(config: BalancedConfig): readonly Frontend[] {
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

/** Every API server. */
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

/** Whether Pound listens for it: it passes on HTTP only, of the API and of ingress. */
export function isServedByPound({ endpoint }: Pick<ClusterConfig, "endpoint">, { backend }: Frontend): boolean {
    return endpoint.kind === "pound" && (backend.purpose === "api" || backend.mode === "http");
}

/**
 * HAProxy's whole configuration, the tight profile: a hung server is out after about fall x timeout + interval.
 *
 * The API goes through as TCP: clients keep their certificates and HTTP/2. A server that is out has its sessions ended, because
 * client-go would hold on to them for 45 s (TRAPS 21, endSessions.lua); streams live for `streamTimeout` (TRAPS 22).
 *
 * While no server passes its checks, connections go to all of them: they are rather slow than all dead at once (Envoy calls that
 * its panic threshold), and one that is dead costs a connection no more than a look at the next.
 *
 * Ingress sessions are not cut by a check that fails: a proxy that says it is leaving still answers what it has accepted. They are
 * when its whole host is silent, and in `http` mode their requests go to another server if they may be sent twice.
 *
 * Servers are addressed by number, so nothing is resolved at start (TRAPS 20). Connections are bounded by the host's own
 * limit of open files, of which HAProxy takes at most 100,000.
 */
export function renderHaproxyConfig(config: BalancedConfig): string {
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
${behindPound ? statusBehindPound() : `    bind :${STATUS_PORT}`}
    timeout client 5s
    monitor-uri /healthz
    http-request use-service prometheus-exporter if { path /metrics }`,
        renderHosts(frontends(config)),
        ...frontends(config).flatMap((frontend) => {
            const { apiCheck } = config.endpoint;
            if (!isServedByPound(config, frontend)) return [renderProxy(frontend, apiCheck)];
            return frontend.backend.purpose === "api" ? apiBehindPound(frontend.backend, apiCheck) : [];
        }),
    ]);
}

/** A configuration of its sections, with an empty line between them. */
export function renderSections(sections: readonly string[]): string {
    return `${sections.join("\n\n")}\n`;
}

/** @param more how much it may take of its host, and what else only one of them has */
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

/** A frontend with its backend, and with the same servers once more without checks, and once more for requests that only read. */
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

/** Names of a backend and of those beside it with the same servers: a server's sessions are those in all of them. */
export function backendNames(backend: string): readonly string[] {
    return [backend, readsName(backend), certifiedName(backend)];
}

/** Names of the backends that get its requests while none of its servers is ready. */
export function uncheckedNames(backend: string): readonly string[] {
    return [backend, certifiedName(backend)].map(uncheckedName);
}

/**
 * For requests that only read, and have no body. A server that acknowledges nothing for 1.5 s has lost its power, and the request
 * goes to another one. Others have no such limit, which would also end them where a server merely reads slowly; nor has a connection
 * that is quiet, which one lost keep-alive would end (tcp(7), TCP_USER_TIMEOUT). In a `default-server` line it has no effect (seen
 * with HAProxy 2.6.12).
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
 * An idle connection whose peer acknowledges nothing for 4 s is dead. What is under way to such a peer is seen to by the checks
 * (endSessions.lua): `tcp-ut` would also end connections whose server only reads slowly.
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
        // Also the idle timeout, so it bounds that wait.
        "    timeout http-request 10s",
        `    timeout client ${responseTimeout}`,
        "    acl reads method GET HEAD OPTIONS",
        // HTTP/2 does not say at first whether a body follows.
        "    acl sends fc_http_major 2",
        ...["content-length", "transfer-encoding", "upgrade"].map((name) => `    acl sends req.hdr(${name}) -m found`),
    ];
}

/** @param check left out where no server is to be checked */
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
 * Requests that RFC 9110 (9.2.1) calls safe are sent to another server when theirs closed without an answer, or answered 502: it has
 * found no pod that takes a connection. Twice at most, because the 502 may be the application's own.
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
