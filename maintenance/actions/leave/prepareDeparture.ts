import { isNode } from "../../../model/hosts";
import type { ClusterInventory } from "../../../model/inventory";
import type { HostLeaveRequest, LeavingHost } from "../../../model/leaveRequest";
import type { ClusterPorts } from "../../cluster/clusterPorts";
import type { NodeReadings } from "../../cluster/nodes";
import type { Action } from "../../engine/action";
import { errorLine } from "../../base/errorLine";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError, until } from "../../base/until";
import { departureOf, type Remains } from "./departure";
import { hostState } from "./hostState";
import { answers, answersOrIsGone, isReadySoon } from "./hostSoon";
import { API_DEADLINE, clusterIsGone, type ServingReadings, awaitServing, type Waiting } from "./servingControlPlanes";

/** A cluster as it is reached through its control planes. */
export interface ReachedCluster {
    /** The host that leaves is in it. */
    readonly inventory: ClusterInventory;
    readonly ports: ClusterPorts;
}

/** What a departure looks at before anything is changed. */
export interface DepartureReadings extends ServingReadings {
    /** @param isOurs whether anything may be asked of the host that leaves, or done on it */
    reach(serving: readonly [LeavingHost, ...LeavingHost[]], isOurs: boolean): Promise<ReachedCluster>;
}

/** A departure that can begin. */
export interface Departure extends ReachedCluster {
    /**
     * What there is to do, as seen now: others may have had their turn since the first look. Undefined when nothing is left.
     * @throws RefusedError when etcd does not list its members
     */
    action(): Promise<Action | undefined>;
}

/**
 * Finds out what of a host is still there and through whom it can be taken out. Changes nothing. What does not serve right now, an API
 * server, etcd or the host itself, is waited for.
 * @returns undefined when nothing is left to do: the host, or the whole cluster, is gone already
 * @throws RefusedError when the cluster cannot be asked although the host is still part of it, or the host lives and cannot be asked
 */
export async function prepareDeparture(
    request: HostLeaveRequest,
    looks: DepartureReadings,
    watch: Waiting,
): Promise<Departure | undefined> {
    const { host } = request;
    const { serving, seen } = await awaitServing(request, looks, watch, ({ mayServe }) => mayServe);
    const [first, ...others] = serving;
    if (first !== undefined && request.outOfService) {
        const { ports } = await looks.reach([first, ...others], false);
        if ((await ports.nodes.node(host.name))?.ready) throw stillRunning(host);
    } else if (first !== undefined && !request.gone && isNode(host) && !(await answers(request, looks.traces))) {
        const { ports } = await looks.reach([first, ...others], false);
        await answersOrIsGone(request, looks.traces, ownNodes(request, ports), watch);
    }
    const state = await hostState(request, first, looks.traces, watch.progress);
    if (host.role === "load-balancer" && state !== "installed") return undefined;
    if (first === undefined) {
        const isLeft = state === "clean" || state === "foreign";
        if (isLeft || (await clusterIsGone(request, state, looks.traces))) return undefined;
        throw noCluster(host, seen);
    }
    const cluster = await looks.reach([first, ...others], state === "installed");
    const remains = () => remainsOf(request, state === "installed", cluster, watch);
    if (departureOf({ ...(await remains()), nodeReady: true }) === undefined) return undefined;
    // A successor joins only after this removal, so it is the same machine, or a copy of its disk.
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

/** Without the node of the same name that the host's successor has registered. @throws RefusedError for a third machine's */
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
    watch: Waiting,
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
    { clock, progress }: Waiting,
): Promise<boolean> {
    try {
        const members = await until({
            what: "etcd to list its members",
            deadline: API_DEADLINE,
            clock,
            observe: () => etcd.view().then(({ members }) => members, errorLine),
            satisfied: (seen) => typeof seen !== "string",
            describe: (seen) => String(seen),
            report: (line) => progress.report(line),
        });
        // `host` goes by the address, at which a member of another name may run by now.
        return (
            typeof members !== "string" && members.some((each) => each.host === name && (each.name ?? name) === name)
        );
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        throw new RefusedError(
            `removal of ${name}`,
            [`etcd does not list its members through consensus (${error.lastObservation})`],
            "bring the other members back to quorum first, then run again",
        );
    }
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

function noCluster({ name }: LeavingHost, seen: readonly string[]): RefusedError {
    const reasons = seen.length === 0 ? ["no other control plane would be left"] : seen;
    return new RefusedError(
        `removal of ${name}`,
        reasons,
        "bring a control plane's API server back, then run again; to give up the whole cluster, run `pulumi destroy`",
    );
}
