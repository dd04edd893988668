import type { ClusterConfig } from "../../model/clusterConfig";
import type { Duration } from "../../model/duration";
import { STATUS_PORT } from "../../model/ports";
import { CERTIFICATE_FILES, POUND_USER, SOCKETS } from "./behindPound";
import { type Frontend, frontends, isServedByPound } from "./haproxyConfig";

/** Debian's default socket for `poundctl`. */
export const CONTROL_SOCKET = "/run/poundctl.socket";

/**
 * Each connection, including each watch, holds a thread. Pound adds a thread only if all are busy when a connection
 * arrives, so some of a burst would wait forever; therefore all are started up front. An idle thread takes 10 KB, and
 * one with a watch 110 KB.
 */
export const THREADS = 4000;

/** Longer than Go's clients keep an idle connection (net/http, DefaultTransport: 90 s): they close first, and no request is lost. */
const IDLE_SECONDS = 120;

/**
 * Pound's whole configuration. It terminates the API's TLS; clients present a certificate of the cluster's CA, or a
 * token. A request with a header that only Pound may set is rejected. Pound sets those after choosing the service, and
 * only for clients with a certificate.
 *
 * A server is down when it refuses connections, and is rechecked every second (`Alive`). Pound has no other check, so a
 * server that accepts connections but hangs stays in rotation.
 */
export function renderPoundConfig(config: ClusterConfig): string {
    const { connectTimeout, streamTimeout } = config.endpoint;
    const served = frontends(config).filter((frontend) => isServedByPound(config, frontend));
    const sections = [
        `User "${POUND_USER}"
Group "${POUND_USER}"
LogLevel 0
Threads ${THREADS}
Alive 1
ConnTO ${seconds(connectTimeout)}
WSTimeOut ${seconds(streamTimeout)}
Control "${CONTROL_SOCKET}"`,
        listener({ name: "status", port: STATUS_PORT, idle: IDLE_SECONDS }, [backend(SOCKETS.status, 5)]),
        ...served.map((frontend) =>
            frontend.backend.purpose === "api" ? api(frontend, streamTimeout) : ingress(frontend, streamTimeout),
        ),
    ];
    return `${sections.join("\n\n")}\n`;
}

function api({ name, port }: Frontend, streamTimeout: Duration): string {
    const tls = `    Cert "${CERTIFICATE_FILES.endpoint}"
    ClientCert 1 1
    CAlist "${CERTIFICATE_FILES.authority}"
    VerifyList "${CERTIFICATE_FILES.authority}"
    Disable TLSv1_1
    Include "${CERTIFICATE_FILES.sealForPound}"
    Service "forged"
        Header "^X-SSL-"
        Error 400
    End`;
    return listener({ name, port, idle: IDLE_SECONDS, tls }, [backend(SOCKETS.api, seconds(streamTimeout))]);
}

/**
 * Disables keep-alive. Pound cannot ask a client to leave later, when the VIP moves, and each open connection holds a
 * thread.
 */
const NO_KEEP_ALIVE = `        Rewrite response
            Not Header "^Upgrade:"
            SetHeader "Connection: close"
        End`;

/** Pound appends the client's address to the first of these headers before it rewrites; only that address is kept. */
const RESET_FORWARDED_FOR = `        Rewrite request
            Header -icase "^X-Forwarded-For:.*[ ,]([^ ,]+)$"
            DeleteHeader -icase "^X-Forwarded-For:"
            SetHeader "X-Forwarded-For: $1"
        End`;

function ingress(frontend: Frontend, streamTimeout: Duration): string {
    const { name, port } = frontend;
    const { servers, responseTimeout, resetsForwardedFor } = frontend.backend;
    const wait = seconds(responseTimeout ?? streamTimeout);
    return listener({ name, port, idle: wait }, [
        ...(resetsForwardedFor ? [RESET_FORWARDED_FOR] : []),
        NO_KEEP_ALIVE,
        ...servers.map((server) => backend(server.address, wait, server.port)),
    ]);
}

interface Listener {
    readonly name: string;
    readonly port: number;
    /** The idle timeout for clients, in seconds. */
    readonly idle: number;
    readonly tls?: string;
}

/** `xHTTP 2`: all methods of HTTP, OPTIONS and PATCH among them. */
function listener({ name, port, idle, tls }: Listener, service: readonly string[]): string {
    return `${tls === undefined ? "ListenHTTP" : "ListenHTTPS"} "${name}"
    Address 0.0.0.0
    Port ${port}
${tls === undefined ? "" : `${tls}\n`}    xHTTP 2
    Client ${idle}
    RewriteLocation 0
    Service "${name}"
${service.join("\n")}
    End
End`;
}

/** Without `Family unix`, Pound would first try to resolve a socket's path in DNS. */
function backend(address: string, wait: number, port?: number): string {
    return `        Backend
            Address "${address}"
            ${port === undefined ? "Family unix" : `Port ${port}`}
            TimeOut ${wait}
        End`;
}

/** Pound counts whole seconds. */
function seconds(duration: Duration): number {
    return Math.max(1, Math.ceil(duration.milliseconds / 1000));
}
