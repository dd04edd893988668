import { holderText, type LeaseRecord } from "../../maintenance/ports/runStore";
import { machineName } from "../../maintenance/base/machineName";

/** The cluster lock's Lease, just acquired by a process on this machine. */
export function leaseHeldBy(holder: { readonly runId: string; readonly pid: number }): LeaseRecord {
    const now = new Date();
    return {
        holder: holderText({ user: "ann", machine: machineName(), ...holder }),
        lender: "",
        acquiredAt: now,
        renewedAt: now,
        durationSeconds: 60,
        resourceVersion: "1",
    };
}
