import { X509Certificate } from "node:crypto";
import { Duration } from "../../../model/duration";
import type { InventoryHost } from "../../../model/inventory";
import { showCertificatesScript } from "../../../steps/certificates/certificateScripts";
import { type CertificateFacts, isRenewable } from "../../ports/certificates";
import { execOk, type Remote } from "../ssh/remote";

const TIMEOUT = Duration.seconds(10);
const UNMANAGED = /^unmanaged$/m;

/** Every Kubernetes and etcd certificate on a host. They are parsed here, so that the host forks little. */
export async function readCertificateFiles(remote: Remote, host: InventoryHost): Promise<CertificateFacts[]> {
    const script = showCertificatesScript(host.layout);
    return parseCertificates(await execOk(remote, host, script, { timeout: TIMEOUT, what: "reading certificates" }));
}

/** Reads what `showCertificatesScript` prints. @throws Error naming a file without a readable certificate */
export function parseCertificates(text: string): CertificateFacts[] {
    return (
        text
            .split(/^file /m)
            .slice(1)
            .map((section) => {
                const end = section.indexOf("\n");
                const path = section.slice(0, end);
                const text = section.slice(end + 1);
                return { path, text: text.replace(UNMANAGED, ""), isUnmanaged: UNMANAGED.test(text) };
            })
            // A kubeconfig may refer to a certificate file instead of embedding one.
            .filter(({ path, text }) => text.trim() !== "" || !path.endsWith(".conf"))
            .map(({ path, text, isUnmanaged }) => ({
                path,
                ...firstToExpire(path, text),
                ...(isUnmanaged && { isUnmanaged }),
                ...(certificatesIn(text).slice(1).some(isRotatedCa) && { hasChain: true }),
            }))
    );
}

const PEM_BLOCK = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Every PEM certificate in a text. Other content is ignored. */
export function certificatesIn(pem: string): X509Certificate[] {
    return (pem.match(PEM_BLOCK) ?? []).map((block) => new X509Certificate(block));
}

/** Whether a rotation has created this CA, which its name says. */
export function isRotatedCa({ subject }: X509Certificate): boolean {
    return /-generation-\d+$/.test(subject);
}

function firstToExpire(path: string, text: string): Omit<CertificateFacts, "path"> {
    const pem = text.startsWith("-----") ? text : Buffer.from(text, "base64").toString("utf8");
    const [first] = certificatesIn(pem)
        .map(({ validTo, serialNumber }) => ({ notAfter: new Date(Date.parse(validTo)), serial: serialNumber }))
        .sort((left, right) => left.notAfter.getTime() - right.notAfter.getTime());
    if (first === undefined) throw new Error(`${path} holds no certificate; expected PEM`);
    return first;
}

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
    const others = lines.filter((line) => !line.startsWith(CERTIFICATE_LINE));
    const now = Date.now();
    const expired = lines.flatMap((line) => {
        if (!line.startsWith(CERTIFICATE_LINE)) return [];
        const [, kind, path = "", encoded = ""] = line.split(" ");
        const ends = certificatesIn(Buffer.from(encoded, "base64").toString()).map(({ validTo }) =>
            Date.parse(validTo),
        );
        // One valid CA of a bundle is enough. Any other file starts with the certificate itself.
        const end = kind === "ca" && ends.length > 0 ? Math.max(...ends) : (ends[0] ?? Infinity);
        return end < now + MARGIN.milliseconds ? { path, end, isCa: kind === "ca" } : [];
    });
    if (expired.length === 0) return others;
    const renewable = (await readCertificateFiles(remote, host)).filter(isRenewable).map(({ path }) => path);
    const problems = expired.map(({ path, end, isCa }) => {
        const when = end < now ? `expired on ${new Date(end).toISOString().slice(0, 10)}` : "expires within an hour";
        const byOthers = isCa ? "rotate the CA" : "renew it with the tool that issued it";
        const next = renewable.includes(path) ? `run \`quorate certs renew --host ${host.name}\`` : byOthers;
        return `the certificate in ${path} ${when}, and is needed after a restart: ${next}`;
    });
    return [...others, ...new Set(problems)];
}
