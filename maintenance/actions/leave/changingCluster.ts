import { Duration } from "../../../model/duration";
import type { LeavingHost } from "../../../model/leaveRequest";
import { SHOW_RESTORES } from "../../../steps/restore/restoreScripts";
import { unreadyApiServer } from "../../adapters/host/apiServerOnHost";
import { openHostTeardown } from "../../adapters/host/hostTeardown";
import { parseStoredState } from "../../adapters/host/restoreOutput";
import { type AccessOverSsh, openAccessOverSsh } from "../../adapters/kubernetes/client/accessOverSsh";
import { openApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { readInventoryRecord } from "../../adapters/kubernetes/inventoryRecord";
import { openNodeControl } from "../../adapters/kubernetes/nodeControl";
import { openDrainStore, openRunLease } from "../../adapters/kubernetes/runRecords";
import { execOk, type Remote, type Tunnels } from "../../adapters/ssh/remote";
import { systemClock } from "../../base/clock";
import type { ChangeReadings, ChangedCluster } from "./admitChange";
import type { ReadStoredState } from "./hostState";
import { endpointPorts } from "../../adapters/loadBalancers/endpoint";

const API_TIMEOUT = Duration.seconds(10);

/** A cluster that `pulumi up` is about to change, over SSH alone. */
export class ChangingCluster implements ChangeReadings {
    private access: AccessOverSsh | undefined;

    constructor(
        private readonly remote: Remote & Tunnels,
        private readonly warn: (line: string) => void,
    ) {}

    readonly storedState: ReadStoredState = (host) => openHostTeardown(this.remote).storedState(host);

    readonly whyUnready: ChangeReadings["whyUnready"] = (host) => unreadyApiServer(this.remote, host);

    readonly restores: ChangeReadings["restores"] = async (host) =>
        parseStoredState(
            await execOk(this.remote, host, SHOW_RESTORES, { timeout: API_TIMEOUT, what: "looking for restores" }),
            host.name,
        );

    async reach(serving: readonly [LeavingHost, ...LeavingHost[]]): Promise<ChangedCluster> {
        const access = (this.access = await openAccessOverSsh(this.remote, serving));
        const api = openApiCaller(access, access.forwards, API_TIMEOUT);
        return {
            lease: openRunLease(api),
            drains: openDrainStore(api),
            nodes: openNodeControl(api),
            recorded: await readInventoryRecord(api),
            virtualAddress: (inventory) =>
                endpointPorts({ remote: this.remote, inventory, clock: systemClock, warn: this.warn }).virtualAddress,
        };
    }

    close(): void {
        this.access?.close();
    }
}
