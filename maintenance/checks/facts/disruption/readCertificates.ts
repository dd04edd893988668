import pLimit from "p-limit";
import { errorLine } from "../../../base/errors";
import type { CertificateReadings, HostCertificates } from "../../../ports/certificates";

/** Hosts that are queried concurrently. */
const PARALLEL = 20;

/** The certificates of these hosts, in their order. */
export async function readCertificates(
    hosts: readonly string[],
    { certificates }: { readonly certificates: CertificateReadings },
): Promise<HostCertificates> {
    const read = async (host: string) => [host, await certificates.onHost(host).catch(errorLine)] as const;
    return Object.fromEntries(await pLimit(PARALLEL).map(hosts, read));
}
