import type { Io } from "../../base/io";
import { takeLock, type Purpose } from "../../engine/lock/runLockOf";
import { NoAnswerError } from "../../adapters/kubernetes/apiCaller";
import { systemClock } from "../../base/clock";
import { LockHeldError } from "../../base/lockErrors";
import { parseHolder } from "../../cluster/lockHolder";
import type { RunLock } from "../../engine/lock/runLock";
import type { RunLease } from "../../cluster/runStore";
import { interruptibleClock } from "../../base/stopRequest";
import { isUpRun } from "../../cluster/upRun";
import { API_DEADLINE } from "./servingControlPlanes";

/** Between two looks whether another part is over. */
const TURN_MILLISECONDS = 1000;

/**
 * Takes the lock of all maintenance for a part of `pulumi up`. Waits for other parts, such as hosts that leave, and for nobody else. A
 * run that stopped half-way lends it: a host that leaves may be the very reason, and `quorate resume` passes over it when it has left.
 * @throws LockHeldError naming a run of other maintenance
 * @throws InterruptedError when it is stopped while it waits
 */
export async function takeTurn(store: RunLease, purpose: Purpose, io: Io): Promise<RunLock> {
    const clock = interruptibleClock(systemClock, purpose.stop, () => true);
    let silentSince: number | undefined;
    for (;;) {
        try {
            return await takeLock(store, { ...purpose, borrows: true }, io);
        } catch (error) {
            // The part that has the lock may be taking a control plane away.
            if (error instanceof NoAnswerError) silentSince ??= clock.monotonic();
            else if (error instanceof LockHeldError && isPartOfUp(error)) silentSince = undefined;
            else throw error;
            if (silentSince !== undefined && clock.monotonic() - silentSince > API_DEADLINE.milliseconds) throw error;
            await clock.pause(TURN_MILLISECONDS);
        }
    }
}

function isPartOfUp({ holder }: LockHeldError): boolean {
    return isUpRun(parseHolder(holder)?.runId ?? "");
}
