import { Duration } from "../../../model/duration";
import { type ClusterInventory, inventoryNodes } from "../../../model/inventory";
import { traitsOf } from "../../adapters/loadBalancers/design";
import type { BalancerView, ServerView } from "../../ports/balancers";
import type { LaneSources, NodeState } from "../../ports/laneSources";
import type { LaneEvent } from "../maintenanceEvents";

/** The state of a subject that could not be queried. */
export const NO_ANSWER = "no answer";
/** The state of a subject that is in the inventory, but missing from the response. */
export const ABSENT = "absent";

/** A query that is polled for one lane (a row of states) of the availability report. */
export interface LaneQuery {
    readonly lane: LaneEvent["lane"];
    /** The pause between a result and the next poll. */
    readonly pause: Duration;
    /** The subjects that are marked as unreachable if the query fails. */
    readonly subjects: readonly string[];
    poll(): Promise<readonly LaneValue[]>;
}

/** Failures are correlated with phases, which last a second or longer, so faster polling would add nothing. */
const PAUSE = Duration.seconds(1);
/** etcdctl is slow to start and does a TLS handshake each time, and the leader changes only once per host. */
const LEADER_PAUSE = Duration.seconds(2);

/** The queries for a cluster. Without load balancers in the inventory, the VIP and backends are not polled. */
export function laneQueries(inventory: ClusterInventory, sources: LaneSources): LaneQuery[] {
    const { clusterName, endpoint } = inventory;
    const ofBalancers: LaneQuery[] = [
        {
            lane: "virtual-address",
            pause: PAUSE,
            subjects: [endpoint.address],
            poll: async () => [{ subject: endpoint.address, value: (await sources.addressOwner()) ?? "nobody" }],
        },
        {
            lane: "balancer-server",
            pause: PAUSE,
            subjects: serverValues(inventory, []).map(({ subject }) => subject),
            poll: async () => serverValues(inventory, await sources.balancers()),
        },
    ];
    return [
        ...(inventory.loadBalancers.length === 0 ? [] : ofBalancers),
        {
            lane: "etcd-leader",
            pause: LEADER_PAUSE,
            subjects: [clusterName],
            poll: async () => [{ subject: clusterName, value: (await sources.etcdLeader()) ?? "nobody" }],
        },
        {
            lane: "node",
            pause: PAUSE,
            subjects: nodeNames(inventory),
            poll: async () => nodeValues(inventory, await sources.nodeStates()),
        },
    ];
}

/** The values to record when a query fails. */
export function unreachableValues({ subjects }: LaneQuery): LaneValue[] {
    return subjects.map((subject) => ({ subject, value: NO_ANSWER }));
}

/** Each server of each backend as each balancer runs it: `up`, `down`, `drain` or `maint`. Pure. */
export function serverValues(inventory: ClusterInventory, views: readonly BalancerView[]): LaneValue[] {
    return inventory.loadBalancers.flatMap((declared) => {
        const { host: balancer, backends } = declared;
        const view = views.find((one) => one.balancer === balancer);
        // This load balancer has no admin socket.
        if (!traitsOf(declared).alwaysListsServers && view?.servers.length === 0 && !view.unreachable) return [];
        return backends.flatMap(({ name: backend, servers }) =>
            servers.map(({ name: host }) => ({
                subject: `${balancer}/${backend}/${host}`,
                value: view === undefined || view.unreachable !== undefined ? NO_ANSWER : inView(view, backend, host),
            })),
        );
    });
}

function inView({ servers }: BalancerView, backend: string, host: string): string {
    const server = servers.find((one) => one.backend === backend && one.host === host);
    return server === undefined ? ABSENT : serverState(server);
}

/** A server in maintenance has no health checks, so the administrative state takes precedence. */
function serverState({ administrative, up }: ServerView): string {
    if (administrative !== "ready") return administrative;
    return up ? "up" : "down";
}

/** Each node of the inventory: `Ready`, `Ready, cordoned`, `NotReady` and so on. Pure. */
export function nodeValues(inventory: ClusterInventory, states: readonly NodeState[]): LaneValue[] {
    return nodeNames(inventory).map((subject) => {
        const state = states.find(({ name }) => name === subject);
        if (state === undefined) return { subject, value: ABSENT };
        return { subject, value: state.cordoned ? `${state.condition}, cordoned` : state.condition };
    });
}

/** The names of the hosts that are Kubernetes nodes. */
function nodeNames(inventory: ClusterInventory): string[] {
    return inventoryNodes(inventory).map(({ name }) => name);
}

/** The state of one subject, as the availability report shows it. */
export type LaneValue = Pick<LaneEvent, "subject" | "value">;

/** States by subject. */
export type LaneValues = ReadonlyMap<string, string>;

/** An event for each subject that is new or has changed. Pure. @param time milliseconds since 1970 */
export function laneChanges(
    lane: LaneEvent["lane"],
    before: LaneValues,
    now: readonly LaneValue[],
    time: number,
): LaneEvent[] {
    return now
        .filter(({ subject, value }) => before.get(subject) !== value)
        .map(({ subject, value }) => ({ time, lane, subject, value }));
}
