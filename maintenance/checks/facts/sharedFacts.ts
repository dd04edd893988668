import type { ClusterInventory } from "../../../model/inventory";
import { etcdView } from "../../adapters/etcd/etcdViews";
import { settableBalancers } from "../../ports/balancers";
import type { EtcdView } from "../../ports/etcd";
import type { NodeView } from "../../ports/nodes";
import { serverViews } from "../../adapters/loadBalancers/serverViews";
import { valueOf } from "./queryResult";
import {
    knownAlarms,
    knownMembers,
    ownersOf,
    whyUnready,
    type ByHost,
    type ClusterFacts,
    type Observation,
} from "./clusterFacts";
import type { DisruptionFacts } from "../../ports/disruptionFacts";

/** The fields of a node that status, plans and gates all evaluate. */
export type SharedNode = Pick<NodeView, "name" | "ready" | "notReadyReason" | "cordoned"> &
    Partial<Pick<NodeView, "cordonedByRun" | "bootId">>;

/** The facts that `quorate status`, a plan and a gate all have. `DisruptionFacts` include them. */
export interface SharedFacts extends Pick<
    DisruptionFacts,
    | "inventory"
    | "unreachable"
    | "bootIds"
    | "etcd"
    | "apiServers"
    | "balancers"
    | "movableIngress"
    | "addressOwners"
    | "vipObstacles"
    | "rebooters"
    | "baseline"
    | "health"
> {
    /** A string is the error if no API server listed them. */
    readonly nodes: readonly SharedNode[] | string;
}

/** etcd's observed and declared state. */
export type MemberFacts = Pick<SharedFacts, "inventory" | "etcd"> & Partial<Pick<SharedFacts, "apiServers">>;

/** Derives the shared facts from what `quorate status` has gathered. */
export function sharedFacts({ inventory, facts }: Observation): SharedFacts {
    return {
        inventory,
        unreachable: errorsByHost(facts.units),
        bootIds: {},
        health: valueOf(facts.health),
        nodes: facts.kubernetes.answered ? facts.kubernetes.value.nodes : facts.kubernetes.why,
        etcd: observedEtcd(inventory, facts),
        apiServers: Object.fromEntries(
            Object.entries(facts.apiServers.direct).map(([host, answer]) => [host, whyUnready(answer)]),
        ),
        balancers: settableBalancers(inventory).flatMap((balancer) => {
            const answer = facts.balancers[balancer.host];
            if (answer === undefined) return [];
            const why = answer.answered ? undefined : answer.why;
            return { balancer: balancer.host, unreachable: why, servers: serverViews(valueOf(answer) ?? [], balancer) };
        }),
        movableIngress: valueOf(facts.movableIngress),
        vipObstacles: valueOf(facts.vipObstacles),
        addressOwners: ownersOf(facts, inventory.endpoint.address),
    };
}

function observedEtcd(inventory: ClusterInventory, facts: ClusterFacts): EtcdView | string {
    const members = knownMembers(facts);
    if (members === undefined) return Object.values(errorsByHost(facts.etcd.members)).join("; ");
    const statuses = Object.values(facts.etcd.status).flatMap((answer) => valueOf(answer) ?? []);
    const [leader, ...others] = new Set(statuses.map(({ leaderId }) => leaderId));
    const leaderId = others.length > 0 ? undefined : leader;
    return etcdView(inventory, { members, leaderId, alarms: knownAlarms(facts) }, (_member, host) => {
        const answer = facts.etcd.health[host];
        return answer?.answered ? answer.value : (answer?.why ?? "it was not queried");
    });
}

/** The error of each host whose query failed. */
function errorsByHost(answers: ByHost<unknown>): Record<string, string> {
    return Object.fromEntries(
        Object.entries(answers).flatMap(([host, answer]) => (answer.answered ? [] : [[host, answer.why]])),
    );
}
