import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import type { ApiCaller } from "../adapters/kubernetes/apiCaller";
import { inventoryHost } from "../adapters/ssh/inventoryHost";
import { execOk, type Remote } from "../adapters/ssh/remote";
import type { Clock } from "../base/clock";

/** What the parts of an endpoint are opened with. */
export interface EndpointContext {
    readonly remote: Remote;
    readonly inventory: ClusterInventory;
    readonly clock: Clock;
    /** Missing where a command must work without the API. */
    readonly api?: ApiCaller;
    /** Receives what may fail requests without being an error. */
    readonly warn?: (line: string) => void;
}

/** Runs a short script on a host. */
export function runOn({ remote, inventory }: EndpointContext, host: string, script: string, what: string) {
    return execOk(remote, inventoryHost(inventory, host), script, { timeout: Duration.seconds(10), what });
}
