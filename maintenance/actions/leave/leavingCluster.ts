import { Duration } from "../../../model/duration";
import type { HostLeaveRequest, LeavingHost } from "../../../model/leaveRequest";
import { unreadyApiServer } from "../../adapters/host/apiServerOnHost";
import { openHostTeardown } from "../../adapters/host/hostTeardown";
import { type AccessOverSsh, openAccessOverSsh } from "../../adapters/kubernetes/client/accessOverSsh";
import { openApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { readInventoryRecord } from "../../adapters/kubernetes/inventoryRecord";
import { openClusterPorts } from "../../adapters/open/openClusterPorts";
import type { Remote, Tunnels } from "../../adapters/ssh/remote";
import { withoutHost } from "../../adapters/ssh/withoutHost";
import { systemClock } from "../../base/clock";
import { RefusedError } from "../../base/errors";
import { leavingInventory } from "./leavingInventory";
import type { DepartureReadings, ReachedCluster } from "./prepareDeparture";

const API_TIMEOUT = Duration.seconds(10);

/**
 * Access to the cluster from which a host is removed. Uses only SSH: `pulumi up` may have no kubeconfig and no route to
 * the API.
 */
export class LeavingCluster implements DepartureReadings {
    private access: AccessOverSsh | undefined;

    constructor(
        private readonly remote: Remote & Tunnels,
        private readonly request: HostLeaveRequest,
        private readonly warn: (line: string) => void,
    ) {}

    readonly storedState: DepartureReadings["storedState"] = (host) => openHostTeardown(this.remote).storedState(host);

    readonly whyUnready: DepartureReadings["whyUnready"] = (host) => unreadyApiServer(this.remote, host);

    async reach(serving: readonly [LeavingHost, ...LeavingHost[]], isOurs: boolean): Promise<ReachedCluster> {
        const { host } = this.request;
        this.access?.close();
        const access = (this.access = await openAccessOverSsh(this.remote, serving));
        const recorded = await readInventoryRecord(openApiCaller(access, access.forwards, API_TIMEOUT));
        if (recorded === undefined) {
            const next = "run `pulumi up` without --target, which records it before any host leaves";
            throw new RefusedError(`removal of ${host.name}`, ["the cluster has no inventory of its hosts yet"], next);
        }
        const inventory = leavingInventory(recorded, this.request);
        const ports = openClusterPorts(isOurs ? this.remote : withoutHost(this.remote, host), access, {
            inventory,
            route: undefined,
            clock: systemClock,
            timeout: API_TIMEOUT,
            warn: this.warn,
        });
        return { inventory, ports };
    }

    close(): void {
        this.access?.close();
    }
}
