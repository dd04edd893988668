import { holderText } from "../../maintenance/cluster/lockHolder";
import { machineName } from "../../maintenance/base/machineName";
import type { LeaseRecord } from "../../maintenance/cluster/runStore";

/** The lock as a process of this machine has taken it just now. */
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
