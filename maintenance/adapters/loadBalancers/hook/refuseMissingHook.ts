import type { ClusterInventory } from "../../../../model/inventory";
import { whyNotRunnable } from "../../../base/localProgram";
import { RefusedError } from "../../../base/errors";
import { remediesFor } from "../../../ports/distributions/distribution";

/**
 * Refuses a command that needs the load balancer hook, before anything is changed.
 * @throws RefusedError if this machine cannot run the hook
 */
export function refuseMissingHook(command: string, inventory: ClusterInventory): void {
    const { balancerHook } = inventory;
    const why = balancerHook && whyNotRunnable(balancerHook.program);
    if (!why) return;
    const next = `install an executable there, or ${remediesFor(inventory).removeHook}`;
    throw new RefusedError(command, [`the balancer hook ${balancerHook.program} ${why} on this machine`], next);
}
