import { existsSync, readdirSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { certificatesIn } from "../../../../model/caCertificates";
import { attempt } from "../../../base/attempt";

/** The CA bundles of Debian, Red Hat, SUSE, and Alpine or macOS. */
const BUNDLES = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
];

/**
 * The CAs that kubectl trusts if its kubeconfig names none, in PEM: those of `$SSL_CERT_FILE`, else the operating
 * system's, and those in `$SSL_CERT_DIR`. Empty if there are none.
 */
export function systemAuthorities({ SSL_CERT_FILE, SSL_CERT_DIR = "" }: NodeJS.ProcessEnv): string {
    const bundle = SSL_CERT_FILE || BUNDLES.find((path) => existsSync(path));
    // Like Go, skip what is missing, forbidden or a directory.
    const others = SSL_CERT_DIR.split(delimiter).flatMap(
        (directory) => attempt(() => readdirSync(directory).map((name) => join(directory, name))) ?? [],
    );
    const files = [...(bundle ? [bundle] : []), ...others];
    const certificates = files.flatMap((path) => attempt(() => certificatesIn(readFileSync(path, "utf8"))) ?? []);
    return [...new Set(certificates)].join("\n");
}
