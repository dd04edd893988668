import type { V1Lease } from "@kubernetes/client-node";
import type { LeaderReadings, LeaseFacts } from "../../ports/leaders";
import type { ApiCaller } from "./client/apiCaller";
import { readJson } from "./client/apiRead";

/** Leases of scheduler and controller manager over the Kubernetes API. */
export function openLeaders(api: ApiCaller): LeaderReadings {
    const path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
    const read = async (name: string) => leaseFacts(await readJson<V1Lease>(api, `${path}/${name}`));
    return { leases: () => Promise.all(["kube-scheduler", "kube-controller-manager"].map(read)) };
}

/** What `quorate` reads from a Lease of a scheduler or controller manager. */
function leaseFacts(lease: V1Lease): LeaseFacts {
    const renewed = lease.spec?.renewTime;
    return {
        name: lease.metadata?.name ?? "",
        holder: lease.spec?.holderIdentity ?? "",
        renewedAt: renewed === undefined ? undefined : new Date(renewed),
        durationSeconds: lease.spec?.leaseDurationSeconds ?? 0,
    };
}
