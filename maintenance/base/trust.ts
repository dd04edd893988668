import { isIP } from "node:net";
import { checkServerIdentity, type ConnectionOptions, type PeerCertificate, type SecureContextOptions } from "node:tls";

/**
 * TLS options that trust these certificates, by default the public CAs. As in Go and curl, a trusted certificate need
 * not be a root: a cluster's CA may be an intermediate below a company's.
 */
export function trusting(
    ca: string | string[] | undefined,
): Pick<SecureContextOptions, "ca" | "allowPartialTrustChain"> {
    return ca ? { ca, allowPartialTrustChain: true } : {};
}

/** TLS options that send a name (SNI), and verify the certificate for it. SNI cannot carry an IP address (RFC 6066, 3). */
export function expectingName(name: string): Pick<ConnectionOptions, "servername" | "checkServerIdentity"> {
    const servername = isIP(name) === 0 ? name : "";
    return { servername, checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate) };
}

/** kubeadm puts this name in every API server's certificate. */
export const API_SERVER_NAME = "kubernetes";

/**
 * Verifies the certificate of an API server that is dialed at its host's address. The certificate names only the
 * advertised address, which may be the host's IPv6 address, so {@link API_SERVER_NAME} is accepted too.
 */
export function checkApiServerIdentity(address: string, certificate: PeerCertificate): Error | undefined {
    return checkServerIdentity(API_SERVER_NAME, certificate) && checkServerIdentity(address, certificate);
}
