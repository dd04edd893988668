import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, type Remote } from "../ssh/remote";
import type { Clock } from "../../base/clock";

/** The dependencies of the load balancer and VIP adapters. */
export interface EndpointContext {
    readonly remote: Remote;
    readonly inventory: ClusterInventory;
    readonly clock: Clock;
    /** Missing where a command must work without the API. */
    readonly api?: ApiCaller;
    /** Receives conditions that are not errors, but may make requests fail. */
    readonly warn?: (line: string) => void;
}

/** Runs a short script on a host. */
export function runOn({ remote, inventory }: EndpointContext, host: string, script: string, what: string) {
    return execOk(remote, inventoryHost(inventory, host), script, { timeout: Duration.seconds(10), what });
}
