import { Duration } from "../../../model/duration";
import { inService, inventoryBalancers, type ClusterInventory } from "../../../model/inventory";
import type { HostLeaveRequest } from "../../../model/leaveRequest";
import { memberOn } from "../../../steps/cluster/inventory";
import { SHOW_RESTORES } from "../../../steps/restore/restoreScripts";
import { unreadyApiServer } from "../../adapters/host/apiServerOnHost";
import { openHostTeardown } from "../../adapters/host/hostTeardown";
import { parseStoredState } from "../../adapters/host/restoreOutput";
import { type AccessOverSsh, openAccessOverSsh } from "../../adapters/kubernetes/client/accessOverSsh";
import { openApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { readInventoryRecord } from "../../adapters/kubernetes/inventoryRecord";
import { openNodeControl } from "../../adapters/kubernetes/nodeControl";
import { openDrainStore, openRunLease } from "../../adapters/kubernetes/runRecords";
import { endpointPorts } from "../../adapters/loadBalancers/endpoint";
import { openClusterPorts } from "../../adapters/open/openClusterPorts";
import { execOk, type Remote, type Tunnels } from "../../adapters/ssh/remote";
import { withoutHost } from "../../adapters/ssh/withoutHost";
import { systemClock } from "../../base/clock";
import { RefusedError } from "../../base/errors";
import type { ChangeReadings, ChangedCluster } from "./admitChange";
import type { ReadStoredState } from "./hostState";
import type { DepartureReadings, ReachedCluster } from "./prepareDeparture";
import type { Serving } from "./servingControlPlanes";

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

    async reach(serving: Serving, isOurs: boolean): Promise<ReachedCluster> {
        const { host } = this.request;
        this.access?.close();
        const access = await openAccessOverSsh(this.remote, serving);
        this.access = access;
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

/**
 * The inventory that the last `pulumi up` stored in the cluster, plus the host that is being removed. That host is in
 * it only while it is being replaced; otherwise load balancers send it no traffic. All load balancers have the same
 * settings and run on hosts of one role. Other workers that are out of service are left out.
 */
export function leavingInventory(
    stored: ClusterInventory,
    { host, cluster, successor, disposable }: HostLeaveRequest,
): ClusterInventory {
    const recorded = inService(stored);
    const [balancer] = recorded.loadBalancers;
    const hadMember = host.role === (recorded.etcd.topology === "external" ? "etcd" : "control-plane");
    const isBalancer = inventoryBalancers(recorded).some(({ role }) => role === host.role);
    const ingress = recorded.hosts.some((each) => each.name === host.name && each.ingress);
    return {
        ...recorded,
        ...(recorded.outOfService && { outOfService: recorded.outOfService.filter((name) => name !== host.name) }),
        ...(successor && { disposable }),
        // Taken from the request: the ownership markers of earlier versions have no cluster ID.
        foundingId: cluster?.foundingId,
        hosts: [...recorded.hosts.filter(({ name }) => name !== host.name), { ...host, ingress }],
        loadBalancers: [
            ...recorded.loadBalancers.filter((other) => other.host !== host.name),
            ...(balancer !== undefined && isBalancer ? [{ ...balancer, host: host.name }] : []),
        ],
        etcd: {
            ...recorded.etcd,
            members: [
                ...recorded.etcd.members.filter((other) => other.host !== host.name),
                ...(hadMember ? [memberOn(host)] : []),
            ],
        },
    };
}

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

    async reach(serving: Serving): Promise<ChangedCluster> {
        const access = await openAccessOverSsh(this.remote, serving);
        this.access = access;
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
