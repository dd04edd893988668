import { isNode } from "../../../model/hosts";
import type { ClusterInventory } from "../../../model/inventory";
import type { HostLeaveRequest, LeavingHost } from "../../../model/leaveRequest";
import type { ClusterPorts } from "../../ports/clusterPorts";
import { departureRun, parseHolder } from "../../ports/runStore";
import type { NodeReadings } from "../../ports/nodes";
import type { Action } from "../../engine/action";
import { errorLine, RefusedError } from "../../base/errors";
import { untilOrLast } from "../../base/until";
import { departureOf, type Remains } from "./departure";
import { hostState } from "./hostState";
import { isReachable, awaitReachableOrLost, isReadySoon } from "./awaitHost";
import {
    API_DEADLINE,
    clusterIsGone,
    type Serving,
    type ServingReadings,
    awaitServing,
    type WaitContext,
} from "./servingControlPlanes";

// Prepares the removal (departure) of one host from a running cluster, which `pulumi up` starts when the host is
// deleted from the configuration.

/** Access to a cluster through its control planes. */
export interface ReachedCluster {
    /** Includes the host that is being removed. */
    readonly inventory: ClusterInventory;
    readonly ports: ClusterPorts;
}

/** Read-only queries that precede a removal. */
export interface DepartureReadings extends ServingReadings {
    /** @param isOurs whether commands may be run on the host that is being removed */
    reach(serving: Serving, isOurs: boolean): Promise<ReachedCluster>;
}

/** A removal that is ready to start. */
export interface Departure extends ReachedCluster {
    /**
     * The remaining work, read again because other removals may have run since; undefined if there is none.
     * @throws RefusedError if etcd cannot list its members
     */
    action(): Promise<Action | undefined>;
}

/**
 * Finds what remains of a host, and the control planes through which it can be removed. Changes nothing. Waits for an
 * API server, etcd or the host itself if it is briefly unavailable.
 * @returns undefined if the host or the whole cluster is already gone, and no earlier attempt has left its lock
 * @throws RefusedError if the host is still part of a cluster that cannot be queried, or is running but unreachable
 */
export async function prepareDeparture(
    request: HostLeaveRequest,
    readings: DepartureReadings,
    watch: WaitContext,
): Promise<Departure | undefined> {
    const { host } = request;
    const { serving, seen } = await awaitServing(request, readings, watch, ({ mayServe }) => mayServe);
    if (serving && request.outOfService) {
        const { ports } = await readings.reach(serving, false);
        if ((await ports.nodes.node(host.name))?.ready) throw stillRunning(host);
    } else if (serving && !request.gone && isNode(host) && !(await isReachable(request, readings.storedState))) {
        const { ports } = await readings.reach(serving, false);
        await awaitReachableOrLost(request, readings.storedState, ownNodes(request, ports), watch);
    }
    const state = await hostState(request, serving?.[0], readings.storedState, watch.progress);
    if (serving === undefined) {
        if (host.role === "load-balancer" && state !== "installed") return undefined;
        const isLeft = state === "clean" || state === "foreign";
        if (isLeft || (await clusterIsGone(request, state, readings.storedState))) return undefined;
        throw new RefusedError(
            `removal of ${host.name}`,
            seen.length === 0 ? ["no other control plane would be left"] : seen,
            "bring a control plane's API server back, then run again; to give up the whole cluster, run `pulumi destroy`",
        );
    }
    const cluster = await readings.reach(serving, state === "installed");
    const remains = () => remainsOf(request, state === "installed", cluster, watch);
    if (departureOf({ ...(await remains()), nodeReady: true }) === undefined) {
        const hasLock =
            parseHolder((await cluster.ports.lease.read())?.holder ?? "")?.runId === departureRun(host.name);
        return hasLock ? { ...cluster, action: () => Promise.resolve(undefined) } : undefined;
    }
    // A real successor joins only after this removal. If it has already joined, it is the same machine, or a copy of
    // its disk.
    if (request.successor?.hasJoined) throw sameMachine(host);
    return {
        ...cluster,
        async action() {
            const left = await remains();
            const nodeReady = left.onHost && left.node && (await isReadySoon(host, cluster.ports.nodes, watch));
            return departureOf({ ...left, nodeReady });
        },
    };
}

/**
 * Omits a node of the same name that the host's successor has registered. @throws RefusedError if a third machine
 * registered it
 */
function ownNodes({ host, successor }: HostLeaveRequest, { nodes }: ClusterPorts): Pick<NodeReadings, "node"> {
    return {
        async node(name) {
            const node = await nodes.node(name);
            if (successor === undefined || node?.address === undefined) return node;
            if (node.address === successor.address) return undefined;
            if (node.address === host.address) return node;
            throw new RefusedError(
                `replacement of ${name}`,
                [`its node is at ${node.address}, where a machine joined in a \`pulumi up\` that did not finish`],
                `finish that update with the address ${node.address} first; if that machine is gone, run \`kubectl delete node ${name}\``,
            );
        },
    };
}

async function remainsOf(
    request: HostLeaveRequest,
    onHost: boolean,
    { inventory, ports }: ReachedCluster,
    watch: WaitContext,
): Promise<Omit<Remains, "nodeReady">> {
    const { host, successor } = request;
    const node = isNode(host) && (await ownNodes(request, ports).node(host.name)) !== undefined;
    const mayBeMember = host.role !== "worker" && host.role !== "load-balancer";
    const member = mayBeMember && (await hasMember(host, ports, watch));
    const balances = inventory.loadBalancers.some((balancer) => balancer.host === host.name);
    return { role: host.role, onHost, node, member, balances, inRotation: successor !== undefined };
}

async function hasMember(
    { name }: LeavingHost,
    { etcd }: ClusterPorts,
    { clock, progress }: WaitContext,
): Promise<boolean> {
    const members = await untilOrLast({
        deadline: API_DEADLINE,
        clock,
        observe: () => etcd.view().then(({ members }) => members, errorLine),
        satisfied: (seen) => typeof seen !== "string",
        describe: (seen) => String(seen),
        report: (line) => progress.report(line),
    });
    if (typeof members === "string")
        throw new RefusedError(
            `removal of ${name}`,
            [`etcd does not list its members through consensus (${members})`],
            "bring the other members back to quorum first, then run again",
        );
    // `host` is matched by address, and a member with another name may have that address by now.
    return members.some((each) => each.host === name && (each.name ?? name) === name);
}

function stillRunning({ name }: LeavingHost): RefusedError {
    return new RefusedError(
        `removal of ${name}`,
        [`${name} is out of service, so it would not be drained or reset, but its node is Ready`],
        "turn it off and run again once it is NotReady; or restore its entry without outOfService, run `pulumi up`, then remove it",
    );
}

function sameMachine({ name, address }: LeavingHost): RefusedError {
    return new RefusedError(
        `replacement of ${name}`,
        [`the machine at its new address is already set up as ${name}, and a machine cannot change its address`],
        `use a new machine; or revert to ${address}, remove the host with one \`pulumi up\`, and add it with the next`,
    );
}
