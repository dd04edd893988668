import type { ClusterInventory } from "../../../model/inventory";
import type { ChangeRequest } from "../../../model/leaveRequest";
import { inventoryBalancers } from "../../../model/inventory";
import { HostKeyError, type RemoteHost, UnreachableError } from "../../adapters/ssh/remote";
import { RefusedError } from "../../base/errors";
import type { ReadStoredState } from "./hostState";
import { ownership } from "./ownership";

/**
 * The names of the load balancers that still run but are no longer configured. Those that are unreachable or belong to
 * someone else are left to their own removal.
 * @param recorded the inventory of the last `pulumi up`
 * @throws RefusedError if no current one would stay: a new one does not receive their advertisements, and would claim
 * the VIP at once
 */
export async function leavingBalancers(
    recorded: ClusterInventory,
    { cluster, loadBalancers }: Pick<ChangeRequest, "cluster" | "loadBalancers">,
    storedState: ReadStoredState,
): Promise<readonly string[]> {
    const before = inventoryBalancers(recorded);
    const removed = before.filter(({ name }) => !loadBalancers.includes(name));
    const serve = await Promise.all(removed.map((host) => isOurs(host, cluster, storedState)));
    const leaving = removed.filter((_, index) => serve[index]).map(({ name }) => name);
    if (leaving.length === 0 || removed.length < before.length) return leaving;
    throw new RefusedError(
        "replacement of all load balancers at once",
        [`${leaving.join(" and ")} would keep the VIP until the new ones are there, and these would take it, too`],
        "keep one of them in `hosts`, and replace it with the next `pulumi up`",
    );
}

async function isOurs(
    host: RemoteHost,
    cluster: ChangeRequest["cluster"],
    storedState: ReadStoredState,
): Promise<boolean> {
    try {
        return ownership(host, await storedState(host), cluster).kind === "ours";
    } catch (error) {
        if (error instanceof UnreachableError || error instanceof HostKeyError) return false;
        throw error;
    }
}
