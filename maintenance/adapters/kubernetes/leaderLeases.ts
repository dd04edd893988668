import type { V1Lease } from "@kubernetes/client-node";
import type { LeaderReadings, LeaseFacts } from "../../ports/leaders";
import type { ApiCaller } from "./client/apiCaller";
import { readJson } from "./client/apiRead";

/** Leases of scheduler and controller manager over the Kubernetes API. */
export function openLeaders(api: ApiCaller): LeaderReadings {
    const path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
    const read = async (name: string): Promise<LeaseFacts> => {
        const { metadata, spec } = await readJson<V1Lease>(api, `${path}/${name}`);
        return {
            name: metadata?.name ?? "",
            holder: spec?.holderIdentity ?? "",
            renewedAt: spec?.renewTime === undefined ? undefined : new Date(spec.renewTime),
            durationSeconds: spec?.leaseDurationSeconds ?? 0,
        };
    };
    return { leases: () => Promise.all(["kube-scheduler", "kube-controller-manager"].map(read)) };
}
