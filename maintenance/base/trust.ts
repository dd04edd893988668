import { isIP } from "node:net";
import { checkServerIdentity, type ConnectionOptions, type SecureContextOptions } from "node:tls";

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
    if (isIP(name) === 0) return { servername: name };
    return { servername: "", checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate) };
}
