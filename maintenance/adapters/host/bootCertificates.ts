import { Duration } from "../../../model/duration";
import type { InventoryHost } from "../../../model/inventory";
import { isRenewable } from "../../ports/certificates";
import type { Remote } from "../ssh/remote";
import { certificatesIn, readCertificateFiles } from "./certificateFiles";

/** A certificate must outlast the host's drain and boot. */
const MARGIN = Duration.parse("1h");

/** The start of each line that steps/reboot/certificates.sh prints. */
const CERTIFICATE_LINE = "certificate ";

/** A host's obstacles to a restart, in which each line with a certificate becomes a problem if that has expired. */
export async function withExpiredCertificates(
    remote: Remote,
    host: InventoryHost,
    lines: readonly string[],
): Promise<string[]> {
    const isCertificate = (line: string) => line.startsWith(CERTIFICATE_LINE);
    return [
        ...lines.filter((line) => !isCertificate(line)),
        ...(await expiredAtBoot(remote, host, lines.filter(isCertificate))),
    ];
}

async function expiredAtBoot(remote: Remote, host: InventoryHost, lines: readonly string[]): Promise<string[]> {
    const now = Date.now();
    const expired = lines.flatMap((line) => {
        const [, kind, path = "", encoded = ""] = line.split(" ");
        const ends = certificatesIn(Buffer.from(encoded, "base64").toString()).map(({ validTo }) =>
            Date.parse(validTo),
        );
        // One valid CA of a bundle is enough. Any other file starts with the certificate itself.
        const end = kind === "ca" && ends.length > 0 ? Math.max(...ends) : (ends[0] ?? Infinity);
        return end < now + MARGIN.milliseconds ? { path, end, isCa: kind === "ca" } : [];
    });
    if (expired.length === 0) return [];
    const renewable = (await readCertificateFiles(remote, host)).filter(isRenewable).map(({ path }) => path);
    const problems = expired.map(({ path, end, isCa }) => {
        const when = end < now ? `expired on ${new Date(end).toISOString().slice(0, 10)}` : "expires within an hour";
        const byOthers = isCa ? "rotate the CA" : "renew it with the tool that issued it";
        const next = renewable.includes(path) ? `run \`quorate certs renew --host ${host.name}\`` : byOthers;
        return `the certificate in ${path} ${when}, and is needed after a restart: ${next}`;
    });
    return [...new Set(problems)];
}
