import { daysLeft, renewerOf, type CertificateFacts, type HostCertificates, type Renewer } from "../ports/certificates";
import { withoutName } from "../base/withoutName";

/** One certificate, as `-o json` prints it. */
export interface ListedCertificate {
    /** `(kubeconfig)` for the one in the kubeconfig that was used. */
    readonly host: string;
    /** A file, or `https://...` for what an API server presents. */
    readonly path: string;
    /** ISO 8601, UTC. */
    readonly notAfter: string;
    /** Whole days, rounded down; negative once it has expired. */
    readonly daysLeft: number;
    readonly renewedBy: Renewer;
}

export interface CertificateList {
    readonly cluster: string;
    /** Sorted by expiry, soonest first. */
    readonly certificates: readonly ListedCertificate[];
    readonly unread: readonly { readonly host: string; readonly why: string }[];
}

/** Every certificate of a cluster. Pure. */
export function certificateList(cluster: string, found: HostCertificates, now: Date): CertificateList {
    const hosts = Object.entries(found);
    const certificates = hosts.flatMap(([host, certificatesOrError]) =>
        typeof certificatesOrError === "string"
            ? []
            : certificatesOrError.map((certificate) => listedCertificate(host, certificate, now)),
    );
    return {
        cluster,
        certificates: certificates.toSorted((left, right) => left.notAfter.localeCompare(right.notAfter)),
        unread: hosts.flatMap(([host, certificatesOrError]) =>
            typeof certificatesOrError === "string" ? [{ host, why: withoutName(certificatesOrError, host) }] : [],
        ),
    };
}

/** A certificate's entry in a report. */
export function listedCertificate(
    host: string,
    { path, notAfter, isUnmanaged }: Pick<CertificateFacts, "path" | "notAfter" | "isUnmanaged">,
    now: Date,
): ListedCertificate {
    return {
        host,
        path,
        notAfter: notAfter.toISOString(),
        daysLeft: daysLeft({ notAfter }, now),
        renewedBy: renewerOf(path, isUnmanaged),
    };
}
