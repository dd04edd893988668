import { CoordinationV1Api } from "@kubernetes/client-node";
import type { LeaderReadings } from "../../cluster/leaders";
import type { ApiCaller } from "./apiCaller";
import { leaseFacts, LEASES } from "./kubernetes";

/** Leases of scheduler and controller manager over the Kubernetes API. */
export function openLeaders(api: ApiCaller): LeaderReadings {
    const read = async (name: string) =>
        leaseFacts(
            await api.call(CoordinationV1Api, (leases, options) =>
                leases.readNamespacedLease({ namespace: "kube-system", name }, options),
            ),
        );
    return { leases: () => Promise.all(LEASES.map(read)) };
}
