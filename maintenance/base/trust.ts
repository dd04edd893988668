import type { SecureContextOptions } from "node:tls";

/**
 * TLS options that trust these certificates, by default the public CAs. As in Go and curl, a trusted certificate need
 * not be a root: a cluster's CA may be an intermediate below a company's.
 */
export function trusting(
    ca: string | string[] | undefined,
): Pick<SecureContextOptions, "ca" | "allowPartialTrustChain"> {
    return ca ? { ca, allowPartialTrustChain: true } : {};
}
