import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import type { LaneEvent } from "../maintenanceEvents";
import type { LaneValue } from "./laneChanges";
import type { LaneSources } from "../../ports/laneSources";
import { NO_ANSWER, nodeNames, nodeValues, serverValues } from "./laneWords";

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
