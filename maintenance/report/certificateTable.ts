import { LAST_DAYS, WARN_DAYS, type Renewer } from "../cluster/certificates";
import type { CertificateList } from "./certificateList";
import type { Paint } from "./paint";
import { plainTable } from "./plainTable";

const COLUMNS = ["host", "certificate", "expires", "days left", "renewed by"];

/** How tables print values of `renewedBy` that are no program's name. JSON keeps the released values. */
export const RENEWERS: Partial<Record<Renewer, string>> = { "whoever made it": "unmanaged", nobody: "not renewable" };

/** The list as a table, without a final newline. */
export function certificateTable({ cluster, certificates, unread }: CertificateList, paint: Paint): string {
    const rows = certificates.map(({ host, path, notAfter, daysLeft, renewedBy }) => {
        const colour = daysLeft < LAST_DAYS ? paint.bad : daysLeft < WARN_DAYS ? paint.warn : String;
        return [host, path, notAfter.slice(0, 10), colour(String(daysLeft)), RENEWERS[renewedBy] ?? renewedBy];
    });
    const lines = unread.map(({ host, why }) => `${paint.bad("NOT READ")} ${host}: ${why}`);
    const table = plainTable(
        COLUMNS,
        rows,
        paint,
        COLUMNS.filter((name) => name !== "days left"),
    );
    return [
        `${paint.title(`Certificates of ${cluster}`)}\n${table}`,
        ...(lines.length === 0 ? [] : [lines.join("\n")]),
    ].join("\n\n");
}
