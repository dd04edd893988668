import { X509Certificate } from "node:crypto";
import type { ClusterInventory } from "../../../../model/inventory";
import { QUORATE_REMEDIES } from "../../../../model/remedies";
import { CLIENT_CERTIFICATE, type CertificateFacts, USER_CERTIFICATE } from "../../../ports/certificates";
import { distributionOf } from "../../../ports/distributions/distribution";
import type { ClusterAccess } from "./kubeconfig";

/** The client certificate of a kubeconfig; none if it uses other credentials, such as a token. */
export function ownCertificates(
    { clientCertificate }: Pick<ClusterAccess, "clientCertificate">,
    inventory: Pick<ClusterInventory, "installer"> = {},
): readonly CertificateFacts[] {
    if (clientCertificate === undefined) return [];
    const { validTo, serialNumber: serial } = new X509Certificate(clientCertificate);
    const path = distributionOf(inventory).hasStack ? CLIENT_CERTIFICATE : USER_CERTIFICATE;
    return [{ path, notAfter: new Date(Date.parse(validTo)), serial }];
}

/**
 * Advice for a kubeconfig whose certificate has expired, which the API reports only as "Unauthorized". Otherwise empty.
 */
export function expiredCertificateHint(
    access: Pick<ClusterAccess, "clientCertificate" | "remedies">,
    now: Date,
): string {
    const notAfter = ownCertificates(access)[0]?.notAfter;
    if (notAfter === undefined || notAfter > now) return "";
    const { renewKubeconfig } = access.remedies ?? QUORATE_REMEDIES;
    return `; the certificate in your kubeconfig expired on ${notAfter.toISOString().slice(0, 10)}: ${renewKubeconfig}`;
}
