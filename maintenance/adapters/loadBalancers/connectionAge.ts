import { CONNECTION_AGE_SECONDS } from "../../../model/connectionAge";

const AGE = `${CONNECTION_AGE_SECONDS}s`;

/** For each ingress controller, the setting that makes it close a busy connection with a response. */
export const AGE_LIMITS = {
    Traefik: `--entryPoints.NAME.transport.keepAliveMaxTime=${AGE}`,
    nginx: `keepalive_time ${AGE}`,
    Skipper: `-keepalive-server=${AGE}`,
} as const;

/** The advice at the end of a message about connections that a run cuts. */
export const AGE_LIMIT_ADVICE: string =
    "for HTTPS, limit the age of connections where TLS terminates (" +
    Object.entries(AGE_LIMITS)
        .map(([program, setting]) => `${program}: \`${setting}\``)
        .join(", ") +
    "); WebSockets and other streams must reconnect";
