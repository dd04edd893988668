import { LAST_DAYS, warnDays } from "../ports/certificates";
import type { CertificateList } from "./certificateList";
import type { Paint } from "./paint";
import { plainTable } from "./plainTable";

const COLUMNS = ["host", "certificate", "expires", "days left", "renewed by"];

/** The list as a table, without a final newline. */
export function certificateTable({ cluster, certificates, unread }: CertificateList, paint: Paint): string {
    const rows = certificates.map(({ host, path, notAfter, daysLeft, renewedBy }) => {
        const colour = daysLeft < LAST_DAYS ? paint.bad : daysLeft < warnDays(path) ? paint.warn : String;
        return [host, path, notAfter.slice(0, 10), colour(String(daysLeft)), renewedBy];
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
