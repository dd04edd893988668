import { rolloutLimit, usesRecreate } from "../../../policies/graph/rollouts";
import type { Value } from "../../../policies/graph/value";
import { kindToAwait, readOwner } from "../objects/podOwners";
import type { EvictablePod } from "../../ports/pods";
import { labelTest } from "../objects/labelSelector";
import { serves } from "../objects/podView";
import type { ClusterReads } from "../../ports/clusterReads";

/**
 * How many more pods of this pod's owner may be missing now: what its PDB allows, or without one, its Deployment's
 * `maxUnavailable`. The last ready pod is never spare. The owner's status may lag behind, so its pods are also counted.
 */
export async function spareReplicas(reads: ClusterReads, pod: EvictablePod): Promise<number> {
    const { namespace, owner, uid } = pod;
    const { spec, status, metadata } = (await readOwner(reads, pod)) ?? {};
    const wanted = spec?.replicas ?? 1;
    // Of two replicas, only one can be missing anyway.
    if (wanted <= 2 || (status?.observedGeneration ?? 0) < (metadata?.generation ?? 0)) return 0;
    const [pods, budgets] = await Promise.all([
        reads.list("v1/pods", { namespace, labels: spec?.selector ?? {} }),
        reads.list("policy/v1/poddisruptionbudgets", { namespace }),
    ]);
    const own = pods.find((each) => each.metadata?.uid === uid);
    if (own === undefined) return 0;
    const serving = pods.filter(serves).length;
    // A pod is available only after minReadySeconds, which a PDB ignores.
    const available = Math.min(serving, status?.availableReplicas ?? 0, wanted);
    const [budget, ...others] = budgets.filter(
        (each) => each.spec?.selector && labelTest(each.spec.selector)(own.metadata?.labels ?? {}),
    );
    const allowed = (): number => {
        if (budget === undefined) return maxUnavailable(owner, spec as Value, wanted) - (wanted - available);
        // An operator that manages a PDB knows of state that the pods do not show.
        if (others.length > 0 || budget.metadata?.ownerReferences?.length) return 0;
        return (budget.status?.disruptionsAllowed ?? 0) - (serving - available);
    };
    return Math.max(0, Math.min(allowed(), available - 1));
}

function maxUnavailable(owner: string, spec: Value, wanted: number): number {
    if (kindToAwait(owner) !== "Deployment" || usesRecreate(spec)) return 0;
    return rolloutLimit(spec, "maxUnavailable", wanted) ?? 0;
}
