import { X509Certificate } from "node:crypto";
import type { ClusterInventory } from "../../../model/inventory";
import { QUORATE_REMEDIES } from "../../../model/remedies";
import { CLIENT_CERTIFICATE, type CertificateFacts, USER_CERTIFICATE } from "../../cluster/certificates";
import { distributionOf } from "../../distributions/distribution";
import type { ClusterAccess } from "./kubeconfig";

/** The certificate that a kubeconfig shows to the cluster; none where it has a token or the like. */
export function ownCertificates(
    { clientCertificate }: Pick<ClusterAccess, "clientCertificate">,
    inventory: Pick<ClusterInventory, "installer"> = {},
): readonly CertificateFacts[] {
    if (clientCertificate === undefined) return [];
    const { validTo, serialNumber: serial } = new X509Certificate(clientCertificate);
    const path = distributionOf(inventory).hasStack ? CLIENT_CERTIFICATE : USER_CERTIFICATE;
    return [{ path, notAfter: new Date(Date.parse(validTo)), serial }];
}

/** What to do about a kubeconfig whose certificate has ended, which the API refuses with a mere "Unauthorized"; empty for any other. */
export function endedNote(access: Pick<ClusterAccess, "clientCertificate" | "remedies">, now: Date): string {
    const notAfter = ownCertificates(access)[0]?.notAfter;
    if (notAfter === undefined || notAfter > now) return "";
    const { renewKubeconfig } = access.remedies ?? QUORATE_REMEDIES;
    return `; the certificate in your kubeconfig expired on ${notAfter.toISOString().slice(0, 10)}: ${renewKubeconfig}`;
}
