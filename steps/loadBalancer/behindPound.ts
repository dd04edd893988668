import type { HealthCheck } from "../../model/clusterConfig";
import type { Server } from "./aliveHosts";
import { checkTimes } from "./checkTimes";

// The parts of HAProxy's configuration for load balancers on which Pound, a reverse proxy, terminates TLS in front of
// it.

/** Debian's user for Pound. Only it may use HAProxy's sockets. */
export const POUND_USER = "_pound";

/** The Unix sockets from Pound to HAProxy. Any process on the host could connect to a TCP port. */
export const SOCKETS = { api: "/run/haproxy/pound-api.sock", status: "/run/haproxy/pound-status.sock" };

/** The certificates are created on a control plane, and delivered as a secret. */
export const CERTIFICATE_FOLDER = "/etc/haproxy/quorate/certificates";
export const CERTIFICATE_FILES = {
    /** The serving certificate, with its key. */
    endpoint: `${CERTIFICATE_FOLDER}/endpoint.pem`,
    authority: `${CERTIFICATE_FOLDER}/ca.crt`,
    /** API servers trust this certificate's holder to name a request's user. */
    frontProxyClient: `${CERTIFICATE_FOLDER}/front-proxy-client.pem`,
    /** A secret that Pound adds to each request, so that HAProxy knows that Pound has checked it. */
    seal: `${CERTIFICATE_FOLDER}/seal`,
    /** The same secret, as a Pound include file. */
    sealForPound: `${CERTIFICATE_FOLDER}/seal.pound`,
};

export const CERTIFICATE_USER = "/etc/haproxy/quorate/certificateUser.lua";

/** The header in which Pound sends that secret. */
export const SEAL_HEADER = "X-Quorate-Seal";

const bindFor = (socket: string) => `    bind unix@${socket} user ${POUND_USER} mode 600 proto h1`;

/** Backend settings that balance over all servers, and retry a safe request on another one. */
const RESENDING = `    mode http
    balance leastconn
    retry-on conn-failure empty-response
    http-request disable-l7-retry unless { method GET HEAD OPTIONS }`;

/** The API's companion backend for requests with a client certificate. */
export const certifiedName = (backend: string): string => `${backend}-certified`;

/** The backend with the same servers and no health checks, which gets the requests while no server passes them. */
export const uncheckedName = (backend: string): string => `${backend}-unchecked`;

/** The health and metrics endpoints. Pound forwards them, so a response shows that both proxies run. */
export const STATUS_BEHIND_POUND = bindFor(SOCKETS.status);

/**
 * The API behind Pound, which has terminated TLS and verified the client certificates. HAProxy does what Pound 4.16
 * cannot: verify the servers' certificates (config.c, backend_parse_https: SSL_VERIFY_NONE), set a header twice, and
 * check a path.
 *
 * A request with a client certificate is forwarded with that user's name and the front-proxy client certificate
 * (kubernetes.io, "Authenticating proxy"). Other requests are forwarded without that certificate, because an API server
 * would reject an anonymous request that has it. A client's own values of these headers are never forwarded.
 *
 * Pound keeps a connection to HAProxy for each client. After a reload, the previous process keeps it until it can
 * respond with `Connection: close`, which Pound forwards. That is how keep-alive clients leave when the VIP moves.
 *
 * endSessions.lua closes the sessions of the unchecked backend for certificates when a server's host is down, but not
 * when only the server hangs. A change of that file would reload every HAProxy, also one whose reload is deferred
 * (loadBalancer.sh).
 */
export function apiBehindPound(name: string, servers: readonly Server[], check: HealthCheck): readonly string[] {
    const certified = certifiedName(name);
    const verified = `ssl verify required ca-file ${CERTIFICATE_FILES.authority} verifyhost kubernetes`;
    const asFrontProxy = `${verified} crt ${CERTIFICATE_FILES.frontProxyClient}`;
    const backend = (title: string, options: string, more: (server: string) => string = () => ""): string =>
        [
            `backend ${title}`,
            RESENDING,
            options,
            ...servers.map((one) => `    server ${one.name} ${one.address}:${one.port}${more(one.name)}`),
        ].join("\n");
    return [
        `frontend ${name}
    mode http
${bindFor(SOCKETS.api)}
    option idle-close-on-response
    http-request deny deny_status 400 unless { req.hdr(${SEAL_HEADER}) -m str -f ${CERTIFICATE_FILES.seal} }
    http-request return status 400 content-type text/plain string "Pound passes on WebSocket only: use kubectl 1.31 or newer" if { req.hdr(upgrade) -m beg -i spdy }
    http-request del-header ${SEAL_HEADER}
    http-request del-header X-Remote- -m beg
    http-request set-var(txn.certified) bool(true) if { req.hdr(X-SSL-Certificate) -m found }
    http-request lua.certificate_user if { var(txn.certified) -m bool }
    http-request deny deny_status 401 if { var(txn.certified) -m bool } !{ req.hdr(X-Remote-User) -m found }
    http-request del-header X-SSL- -m beg
    use_backend ${uncheckedName(certified)} if { nbsrv(${name}) eq 0 } { var(txn.certified) -m bool }
    use_backend ${uncheckedName(name)} if { nbsrv(${name}) eq 0 }
    use_backend ${certified} if { var(txn.certified) -m bool }
    default_backend ${name}`,
        backend(
            name,
            `    option httpchk GET /readyz
    http-check expect status 200
    default-server ${verified} check ${checkTimes(check)}`,
        ),
        backend(certified, `    default-server ${asFrontProxy}`, (server) => ` track ${name}/${server}`),
        backend(uncheckedName(name), `    default-server ${verified}`),
        backend(uncheckedName(certified), `    default-server ${asFrontProxy}`),
    ];
}
