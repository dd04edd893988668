import pLimit from "p-limit";
import type { HostCertificates } from "../../cluster/certificates";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import { errorLine } from "../../base/errorLine";

/** Hosts that are asked at the same time. */
const PARALLEL = 20;

/** The certificates of these hosts, in their order. */
export async function readCertificates(
    hosts: readonly string[],
    { certificates }: Pick<ClusterPorts, "certificates">,
): Promise<HostCertificates> {
    const limit = pLimit(PARALLEL);
    const asked = hosts.map((host) =>
        limit(async () => [host, await certificates.onHost(host).catch(errorLine)] as const),
    );
    return Object.fromEntries(await Promise.all(asked));
}
