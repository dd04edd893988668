import type { Clock } from "../../base/clock";
import { RefusedError } from "../../base/errors";
import { parseHolder, type RunLease } from "../../ports/runStore";
import { staysUnrenewed } from "./silence";

export interface UnlockOptions {
    readonly store: RunLease;
    readonly clock: Clock;
    /** The run to unlock. Naming it serves as the confirmation. */
    readonly runId: string;
    /** Whether a holder's process on this machine is dead; false for other machines. */
    isDead(holder: { readonly machine: string; readonly pid: number }): boolean;
    /** Receives progress. */
    report(line: string): void;
}

/**
 * Takes the lock from a run that no longer renews it, and returns that holder; undefined if the lock is free. Unless
 * the process is known to be dead, the Lease is first watched for its whole duration. A borrowed lock returns to the
 * run that lent it.
 * @throws RefusedError if another run holds the lock, or this run or its borrower is alive
 */
export async function unlock({ store, clock, runId, isDead, report }: UnlockOptions): Promise<string | undefined> {
    const record = await store.read();
    if (record === undefined || record.holder === "") return undefined;
    const holder = parseHolder(record.holder);
    const isLender = parseHolder(record.lender)?.runId === runId;
    const refused = (seen: string, next: string) => new RefusedError("unlock", [seen], next);
    if (holder !== undefined && holder.runId !== runId && !isLender) {
        throw refused(
            `the lock is held by ${record.holder}, not by run ${runId}`,
            `check whether it is still running, then run \`quorate unlock --run ${holder.runId}\``,
        );
    }
    const hasStoppedRenewing =
        (holder !== undefined && isDead(holder)) || (await staysUnrenewed(record, { store, clock, report }));
    if (!hasStoppedRenewing) {
        throw refused(
            `${record.holder} has just renewed or released the lock`,
            "stop that run first: interrupt it and let it roll back",
        );
    }
    const next = isLender ? "" : record.lender;
    if ((await store.replace({ ...record, holder: next, lender: "" })) === undefined) {
        throw refused("the lock has just changed", "run again to see who has it");
    }
    if (next !== "") report(`${next} has the lock again, which it had lent`);
    return isLender ? record.lender : record.holder;
}
