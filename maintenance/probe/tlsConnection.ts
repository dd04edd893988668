import { isIP } from "node:net";
import { checkServerIdentity, connect, type ConnectionOptions, type TLSSocket } from "node:tls";
import type { HttpEndpoint } from "./target";

/** The CAs that a connection trusts, and the name that it sends (SNI) and verifies. */
export function tlsOptions({ servername, secureContext, rejectUnauthorized }: HttpEndpoint): ConnectionOptions {
    return {
        ...(servername !== undefined && nameOptions(servername)),
        ...(secureContext !== undefined && { secureContext }),
        ...(rejectUnauthorized !== undefined && { rejectUnauthorized }),
    };
}

/** SNI cannot carry an IP address (RFC 6066, 3). */
function nameOptions(name: string): ConnectionOptions {
    if (isIP(name) === 0) return { servername: name };
    return { servername: "", checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate) };
}

/** Starts a handshake that offers HTTP/2 and HTTP/1.1, as browsers do. */
export function connectTls(endpoint: HttpEndpoint): TLSSocket {
    const { host, port, lookup, servername = host } = endpoint;
    const options = { host, port, lookup, ALPNProtocols: ["h2", "http/1.1"] };
    return connect({ ...options, ...tlsOptions({ ...endpoint, servername }) }).setNoDelay();
}
