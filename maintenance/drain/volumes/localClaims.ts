import type { V1PersistentVolume } from "@kubernetes/client-node";
import type { ClusterReads } from "../../ports/clusterReads";
import { selectsNode } from "../scheduling/placement";
import { boundClaim, claimsOf, lastingClaimsOf } from "../objects/podView";

/**
 * The PVCs, as `namespace/name`, whose bound volume only this node can reach. Those of ephemeral volumes are left out,
 * because they belong to their pods.
 */
export async function localClaims(reads: ClusterReads, node: string): Promise<string[]> {
    const volumes = (await reads.list("v1/persistentvolumes")).filter(mayBeLocal);
    if (volumes.length === 0) return [];
    const [nodes, pods] = await Promise.all([reads.list("v1/nodes"), reads.list("v1/pods", { node })]);
    const ephemeral = pods.flatMap((pod) => claimsOf(pod).filter((claim) => !lastingClaimsOf(pod).includes(claim)));
    return volumes
        .filter(({ spec }) => {
            const reaching = nodes.filter((each) => selectsNode(spec?.nodeAffinity?.required, each));
            return reaching.length === 1 && reaching[0]?.metadata?.name === node;
        })
        .map(boundClaim)
        .filter((claim) => !ephemeral.includes(claim));
}

/** A network volume of a zone or a region outlives the last node there. */
function mayBeLocal({ spec, status }: V1PersistentVolume): boolean {
    const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
    const keys = terms.flatMap(({ matchExpressions = [], matchFields = [] }) => [...matchExpressions, ...matchFields]);
    const isOnDisk = Boolean(spec?.local ?? spec?.hostPath) || keys.some(({ key }) => !/(zone|region)$/.test(key));
    return status?.phase === "Bound" && keys.length > 0 && isOnDisk;
}
