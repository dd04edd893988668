import { connect, type ConnectionOptions, type TLSSocket } from "node:tls";
import { expectingName } from "../base/trust";
import type { HttpEndpoint } from "./target";

/** The CAs that a connection trusts, and the name that it sends (SNI) and verifies. */
export function tlsOptions({ servername, secureContext, rejectUnauthorized }: HttpEndpoint): ConnectionOptions {
    return {
        ...(servername !== undefined && expectingName(servername)),
        ...(secureContext !== undefined && { secureContext }),
        ...(rejectUnauthorized !== undefined && { rejectUnauthorized }),
    };
}

/** Starts a handshake that offers HTTP/2 and HTTP/1.1, as browsers do. */
export function connectTls(endpoint: HttpEndpoint): TLSSocket {
    const { host, port, lookup, servername = host } = endpoint;
    const options = { host, port, lookup, ALPNProtocols: ["h2", "http/1.1"] };
    return connect({ ...options, ...tlsOptions({ ...endpoint, servername }) }).setNoDelay();
}
