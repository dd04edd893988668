import type { ClusterConfig } from "../../model/clusterConfig";
import type { Duration } from "../../model/duration";
import { STATUS_PORT } from "../../model/ports";
import { CERTIFICATE_FILES, POUND_USER, SOCKETS } from "./behindPound";
import { type Frontend, frontends, isServedByPound } from "./haproxyConfig";

/** Where `poundctl` finds Pound, by Debian's own choice. */
export const CONTROL_SOCKET = "/run/poundctl.socket";

/**
 * Every connection has a thread for as long as it lives, and each watch is a connection. Pound makes a new thread only when all are
 * busy at the moment a connection comes, so some of several that come together would wait for ever; all are there from the start
 * then. A thread that waits takes 10 KB, one with a watch 110 KB.
 */
export const THREADS = 4000;

/** Longer than Go's clients keep an idle connection (net/http, DefaultTransport: 90 s): they close first, and no request is lost. */
const IDLE_SECONDS = 120;

/**
 * Pound's whole configuration. TLS of the API ends here; clients show a certificate of the cluster's CA, or none and a token. Whoever
 * sends a header that only Pound may set is refused: it sets them after it has chosen the service, and only for clients with a
 * certificate.
 *
 * A server is out when it takes no connection, and asked again every second (`Alive`). One that takes connections and answers
 * nothing stays in: Pound has no other check.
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
 * Clients are told to open a connection for each request. Pound cannot tell them later, when the virtual address moves, and one that
 * is kept would have a thread.
 */
const GOODBYE = `        Rewrite response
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
        GOODBYE,
        ...servers.map((server) => backend(server.address, wait, server.port)),
    ]);
}

interface Listener {
    readonly name: string;
    readonly port: number;
    /** Seconds until a client that sends nothing is left. */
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

/** `Family unix`: Pound would ask name servers for the path of a socket first. */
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
