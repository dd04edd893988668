import {
    type CertificateFacts,
    daysLeft,
    type HostCertificates,
    LAST_DAYS,
    type Renewer,
    renewerOf,
    warnDays,
} from "../ports/certificates";
import { withoutName } from "../base/withoutName";
import type { Paint } from "./paint";
import { plainTable } from "./plainTable";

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

const COLUMNS = ["host", "certificate", "expires", "days left", "renewed by"];

/** The list as a table, without a final newline. */
export function certificateTable({ cluster, certificates, unread }: CertificateList, paint: Paint): string {
    const rows = certificates.map(({ host, path, notAfter, daysLeft, renewedBy }) => {
        const colour = daysLeft < LAST_DAYS ? paint.bad : daysLeft < warnDays(path) ? paint.warn : String;
        return [host, path, notAfter.slice(0, 10), colour(String(daysLeft)), renewedBy];
    });
    const lines = unread.map(({ host, why }) => `${paint.bad("NOT READ")} ${host}: ${why}`);
    const left = COLUMNS.filter((name) => name !== "days left");
    const table = [paint.title(`Certificates of ${cluster}`), plainTable(COLUMNS, rows, paint, left)];
    return [...table, ...(lines.length === 0 ? [] : ["", ...lines])].join("\n");
}
