import { readEach } from "../../base/concurrently";
import type { ClusterReads } from "../../ports/clusterReads";
import { claimsOf, isFinished, podsOnNodes } from "../objects/podView";

/**
 * Names of the PersistentVolumes that are attached to a node for one of these PVCs, unless a pod that stays on the node
 * also uses the PVC. Attachments of DaemonSet pods, and orphaned ones, persist through a reboot
 * (kubernetes-sigs/cluster-api#6285). In-tree drivers create no VolumeAttachment, so they are not waited for.
 * @param claims PVCs as `namespace/name`
 */
export async function attachedVolumes(reads: ClusterReads, node: string, claims: readonly string[]): Promise<string[]> {
    if (claims.length === 0) return [];
    const [pods, attachments] = await Promise.all([
        podsOnNodes(reads, [node]),
        reads.list("storage.k8s.io/v1/volumeattachments"),
    ]);
    const used = new Set(pods.filter((pod) => !isFinished(pod)).flatMap(claimsOf));
    const free = claims.filter((claim) => !used.has(claim));
    const names = attachments
        .filter(({ spec }) => spec.nodeName === node)
        .flatMap(({ spec }) => spec.source.persistentVolumeName ?? []);
    const volumes = await readEach(names, (name) => reads.read("v1/persistentvolumes", name));
    return names.filter((_, index) => {
        const claim = volumes[index]?.spec?.claimRef;
        return claim !== undefined && free.includes(`${claim.namespace}/${claim.name}`);
    });
}
