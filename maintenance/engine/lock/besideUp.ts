import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import { sharedHosts, upAtWork } from "../../facts/upAtWork";
import { LockHeldError } from "../../base/lockErrors";

/** Between two steps of an `up` none is at work for a moment. */
const LOOKS = 3;
const PAUSE = Duration.milliseconds(400);

/**
 * `pulumi up` asks for the lock before it changes balancers and control planes, and does not keep it. So a run that has the lock looks
 * whether one is at work there. A host that does not answer is for the plan to judge.
 * @throws LockHeldError naming the step
 */
export async function refuseBesideUp(
    inventory: ClusterInventory,
    { hosts, clock }: Pick<ClusterPorts, "hosts" | "clock">,
): Promise<void> {
    let asked: readonly string[] = sharedHosts(inventory);
    for (let look = 1; look <= LOOKS; look++) {
        const { step, answered } = await upAtWork(hosts, asked);
        if (step !== undefined) throw new LockHeldError(step, undefined, "wait until it has ended, then run again");
        asked = answered;
        if (look < LOOKS) await clock.pause(PAUSE.milliseconds);
    }
}
