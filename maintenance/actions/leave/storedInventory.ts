import type { ClusterInventory } from "../../../model/inventory";
import type { InventoryRequest } from "../../../model/leaveRequest";
import { RefusedError } from "../../base/errors";
import type { ChangeReadings } from "./admitChange";
import { awaitServing, type WaitContext } from "./servingControlPlanes";

/**
 * The inventory that the last `pulumi up` stored in the cluster, for a stack that has lost its state. Changes nothing.
 * @throws RefusedError if no control plane serves, or the cluster has none
 */
export async function storedInventory(
    request: InventoryRequest,
    readings: Omit<ChangeReadings, "restores">,
    context: WaitContext,
): Promise<ClusterInventory> {
    const refused = (seen: readonly string[], next: string) => new RefusedError("adopting the cluster", seen, next);
    const { serving, seen } = await awaitServing(request, readings, context, ({ mayServe }) => mayServe);
    if (serving === undefined) throw refused(seen, "bring a control plane's API server back, then run again");
    const { recorded } = await readings.reach(serving);
    if (recorded !== undefined) return recorded;
    const next = "check the hosts' addresses; only a cluster whose first `pulumi up` has finished can be adopted";
    throw refused(["it stores no inventory"], next);
}
