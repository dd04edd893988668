import { existsSync } from "node:fs";
import { rootCertificates } from "node:tls";
import type { Cluster } from "@kubernetes/client-node";

/** The CA bundles of Debian, Red Hat, SUSE, and Alpine or macOS. */
const BUNDLES = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
];

/** The CAs that kubectl trusts if its kubeconfig names none: those of `$SSL_CERT_FILE`, else the operating system's. */
export function systemAuthorities({ SSL_CERT_FILE }: NodeJS.ProcessEnv): Pick<Cluster, "caFile" | "caData"> {
    const caFile = SSL_CERT_FILE || BUNDLES.find((path) => existsSync(path));
    return caFile ? { caFile } : { caData: Buffer.from(rootCertificates.join("\n")).toString("base64") };
}
