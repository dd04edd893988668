import { X509Certificate } from "node:crypto";
import { Duration } from "../../../model/duration";
import type { HostLayout } from "../../../model/hostLayout";
import { showCertificatesScript } from "../../../steps/certificates/certificateScripts";
import type { CertificateFacts } from "../../cluster/certificates";
import { execOk, type Remote, type RemoteHost } from "../ssh/remote";

/** Certificates on hosts. */
export interface Certificates {
    /** Every Kubernetes and etcd certificate that is there; an empty list where nothing is installed. */
    onHost(host: RemoteHost & { readonly layout?: HostLayout | undefined }): Promise<CertificateFacts[]>;
}

const TIMEOUT = Duration.seconds(10);
const UNMANAGED = /^unmanaged$/m;

/** Files on the hosts, over SSH; read here, so that a host forks little. */
export function openCertificates(remote: Remote): Certificates {
    return {
        async onHost(host) {
            const text = await execOk(remote, host, showCertificatesScript(host.layout), {
                timeout: TIMEOUT,
                what: "reading certificates",
            });
            return parseCertificates(text);
        },
    };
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
            // A kubeconfig may name a file of its own instead.
            .filter(({ path, text }) => text.trim() !== "" || !path.endsWith(".conf"))
            .map(({ path, text, isUnmanaged }) => ({
                path,
                ...firstToEnd(path, text),
                ...(isUnmanaged && { isUnmanaged }),
            }))
    );
}

const PEM_BLOCK = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Every certificate of a text in PEM, whatever else stands there. */
export function certificatesIn(pem: string): X509Certificate[] {
    return (pem.match(PEM_BLOCK) ?? []).map((block) => new X509Certificate(block));
}

function firstToEnd(path: string, text: string): Omit<CertificateFacts, "path"> {
    const pem = text.startsWith("-----") ? text : Buffer.from(text, "base64").toString("utf8");
    const [first] = certificatesIn(pem)
        .map(({ validTo, serialNumber }) => ({ notAfter: new Date(Date.parse(validTo)), serial: serialNumber }))
        .sort((left, right) => left.notAfter.getTime() - right.notAfter.getTime());
    if (first === undefined) throw new Error(`${path} holds no certificate; expected PEM`);
    return first;
}
