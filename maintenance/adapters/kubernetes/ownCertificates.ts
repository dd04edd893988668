import { X509Certificate } from "node:crypto";
import type { Installer } from "../../../model/installers";
import { CLIENT_CERTIFICATE, type CertificateFacts, USER_CERTIFICATE } from "../../cluster/certificates";
import type { ClusterAccess } from "./kubeconfig";

/** The certificate that a kubeconfig shows to the cluster; none where it has a token or the like. */
export function ownCertificates(
    { clientCertificate }: Pick<ClusterAccess, "clientCertificate">,
    installer?: Installer,
): readonly CertificateFacts[] {
    if (clientCertificate === undefined) return [];
    const { validTo, serialNumber: serial } = new X509Certificate(clientCertificate);
    const path = installer === undefined ? CLIENT_CERTIFICATE : USER_CERTIFICATE;
    return [{ path, notAfter: new Date(Date.parse(validTo)), serial }];
}

/** What to do about a kubeconfig whose certificate has ended, which the API refuses with a mere "Unauthorized"; empty for any other. */
export function endedNote(access: Pick<ClusterAccess, "clientCertificate">, now: Date): string {
    return ownCertificates(access)
        .filter(({ notAfter }) => notAfter.getTime() <= now.getTime())
        .map(({ notAfter }) => {
            const day = notAfter.toISOString().slice(0, 10);
            return `; the certificate in your kubeconfig expired on ${day}: run \`pulumi up\` to issue a new one`;
        })
        .join("");
}
