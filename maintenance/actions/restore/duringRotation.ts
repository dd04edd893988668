import { RefusedError } from "../../base/errors";
import { servingHosts } from "../../ports/recoveryPorts";
import { FINISH_ROTATION } from "../../ports/rotation";
import type { LockState } from "../../engine/lock/hostLock";
import type { SshCluster } from "../../engine/session";

/**
 * Refuses a restore while a key rotation is unfinished, unless the API is down: a rotation cannot continue without it.
 * Each stage then repeats what the restored data lacks.
 * @throws RefusedError
 */
export async function refuseDuringRotation(
    subject: string,
    { inventory, recovery }: SshCluster,
    { storedState }: LockState,
): Promise<void> {
    if (![...storedState.values()].some(({ isRotating }) => isRotating)) return;
    if ((await servingHosts(inventory, recovery)).length === 0) return;
    throw new RefusedError(subject, ["a key rotation is not finished"], `nothing was changed; ${FINISH_ROTATION}`);
}
