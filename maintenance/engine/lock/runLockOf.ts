import { isUpRun } from "../../cluster/upRun";
import { machineName } from "../../base/machineName";
import { operatorName } from "../../base/operator";
import type { RunLease } from "../../cluster/runStore";
import { hasEnded } from "../journal/runEnded";
import { RunLock } from "./runLock";
import { systemClock } from "../../base/clock";
import { interruptibleClock, type StopRequest } from "../../base/stopRequest";
import type { Io } from "../../base/io";

/** What a process wants to do under the lock. */
export interface Purpose {
    readonly runId: string;
    /** Folder of all runs on this machine. */
    readonly runs: string;
    /** Whether the run is new: it has changed nothing yet. */
    readonly isNew: boolean;
    /** Whether it may go on beside what a run has left that stopped half-way. */
    readonly borrows?: boolean;
    /** Ends the wait for another holder. */
    readonly stop: StopRequest;
}

/** Takes the cluster's lock for this process. @throws LockHeldError, InterruptedError */
export function takeLock(
    store: RunLease,
    { runId, runs, isNew, borrows = false, stop }: Purpose,
    { stderr }: Io,
): Promise<RunLock> {
    return RunLock.acquire({
        store,
        clock: systemClock,
        holder: { user: operatorName(process.env), machine: machineName(), pid: process.pid, runId },
        isPlanning: isNew,
        borrows,
        isAlive,
        hasEnded: (other) => isUpRun(other) || hasEnded(runs, other),
        watch: {
            clock: interruptibleClock(systemClock, stop, () => true),
            report: (line) => stderr.write(`quorate: ${line}\n`),
        },
    });
}

/** Whether a lock's holder was a process of this machine that is dead. */
export function isDeadHere(holder: { readonly machine: string; readonly pid: number }): boolean {
    return holder.machine === machineName() && !isAlive(holder.pid);
}

function isAlive(pid: number): boolean {
    try {
        process.kill(pid, 0);
        return true;
    } catch (error) {
        return (error as NodeJS.ErrnoException).code === "EPERM";
    }
}
