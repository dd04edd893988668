import { inventoryHosts, inventoryNodes } from "../../model/inventory";
import { hostOfMember } from "../adapters/etcd/etcdViews";
import type { Readiness } from "../ports/components";
import { drainOf } from "../ports/drains";
import type { EtcdMember } from "../ports/etcd";
import { valueOf, type QueryResult } from "../checks/facts/queryResult";
import { etcdLag, knownAlarms, knownMembers, type Observation } from "../checks/facts/clusterFacts";
import { apiFrontendPort, apiServerPort, directBalancers } from "../checks/facts/topology";
import { serversOf } from "../adapters/loadBalancers/serverViews";
import type { ApiServerRow, BalancerServerRow, EtcdRow, HostRow, NodeRow } from "./statusShape";

/** One row per host of the inventory. */
export function hostRows({ inventory, facts }: Observation): HostRow[] {
    return inventory.hosts.map(({ name, role, address }) => {
        const units = facts.units[name];
        return {
            name,
            role,
            address,
            reachable: units?.answered === true,
            error: units?.answered === false ? units.why : null,
            units: valueOf(units) ?? {},
        };
    });
}

/** The part of an observation that concerns etcd. */
export interface EtcdObservation extends Pick<Observation, "inventory"> {
    readonly facts: Pick<Observation["facts"], "etcd">;
}

/** One row per member, declared ones first. If the member list is unavailable, only the declared ones. */
export function etcdRows(observation: EtcdObservation): EtcdRow[] {
    const { inventory, facts } = observation;
    const live = knownMembers(facts);
    if (live === undefined) return inventory.etcd.members.map(({ host }) => etcdRow(observation, host, undefined));
    const rows = live.map((member) => etcdRow(observation, hostOfMember(inventory, member) || null, member));
    const order = [...inventory.hosts.map(({ name }) => name), null];
    const place = (host: string | null) => order.indexOf(host);
    return rows.sort((a, b) => place(a.host) - place(b.host));
}

function etcdRow({ inventory, facts }: EtcdObservation, host: string | null, member: EtcdMember | undefined): EtcdRow {
    const status = host === null ? undefined : valueOf(facts.etcd.status[host]);
    const health = host === null ? undefined : facts.etcd.health[host];
    return {
        host,
        name: member?.name ?? host ?? "",
        id: member?.id ?? null,
        role: roleOf(member, status?.leaderId),
        healthy: health?.answered === true && health.value.healthy,
        reason:
            health?.answered === true
                ? health.value.reason
                : (health?.why ?? (drainOf(inventory, host ?? "") ? "drained" : "")),
        revision: status?.revision ?? null,
        revisionLag: host === null ? null : (etcdLag(facts.etcd, host, "revision") ?? null),
        raftLag: host === null ? null : (etcdLag(facts.etcd, host, "raftIndex") ?? null),
        databaseBytes: status?.databaseBytes ?? null,
        databaseBytesInUse: status?.databaseBytesInUse ?? null,
        version: status?.version ?? null,
        alarms: knownAlarms(facts)
            .filter(({ memberId }) => memberId === member?.id)
            .map(({ alarm }) => alarm),
    };
}

function roleOf(member: EtcdMember | undefined, leaderId: string | undefined): EtcdRow["role"] {
    if (member === undefined) return "unknown";
    if (!member.started) return "unstarted";
    if (member.learner) return "learner";
    if (leaderId === undefined) return "unknown";
    return leaderId === member.id ? "leader" : "follower";
}

/** One row per route to the API: `via` is `direct`, `balancer` or `endpoint`. */
export function apiServerRows({ inventory, facts }: Observation): ApiServerRow[] {
    const { direct, throughBalancer, endpoint, byName } = facts.apiServers;
    const { address: endpointAddress, name: endpointName, port: endpointPort } = inventory.endpoint;
    return [
        ...inventoryHosts(inventory, "control-plane").map(({ name, address }) =>
            apiServerRow("direct", name, address, apiServerPort(inventory, name), direct[name]),
        ),
        ...directBalancers(inventory).map(({ name, address }) =>
            apiServerRow("balancer", name, address, apiFrontendPort(inventory, name), throughBalancer[name]),
        ),
        apiServerRow("endpoint", "endpoint", endpointAddress, endpointPort, endpoint),
        ...(endpointName === undefined
            ? []
            : [apiServerRow("endpoint", "endpoint", endpointName, endpointPort, byName)]),
    ];
}

function apiServerRow(
    via: ApiServerRow["via"],
    name: string,
    address: string,
    port: number,
    answer: QueryResult<Readiness> | undefined,
): ApiServerRow {
    const readiness = valueOf(answer);
    return {
        via,
        name,
        address,
        port,
        ready: readiness?.status === 200 && readiness.certificateProblem === undefined,
        status: readiness?.status ?? null,
        milliseconds: readiness?.milliseconds ?? null,
        error: answer?.answered === false ? answer.why : (readiness?.certificateProblem ?? ""),
    };
}

/** One row per server of the declared backends. For an external load balancer, all of its servers. */
export function balancerRows({ inventory, facts }: Observation): BalancerServerRow[] {
    return Object.entries(facts.balancers).flatMap(([balancer, answer]) => {
        const servers = valueOf(answer) ?? [];
        const declared = inventory.loadBalancers.find(({ host }) => host === balancer)?.backends;
        const rows = declared?.flatMap(({ name }) => serversOf(name, servers)) ?? servers;
        return rows.map((server) => ({ balancer, ...server }));
    });
}

/** One row per node: the existing ones, then the declared ones that are missing. */
export function nodeRows({ inventory, facts }: Observation): NodeRow[] {
    const live = valueOf(facts.kubernetes)?.nodes;
    if (live === undefined) return [];
    const declared = inventoryNodes(inventory);
    const missing = declared.filter(({ name }) => !live.some((node) => node.name === name));
    const names = [...declared.map(({ name }) => name), ...(inventory.outOfService ?? [])];
    return [
        ...live.map((node) => ({ ...node, present: true, declared: names.includes(node.name) })),
        ...missing.map(({ name }) => ({
            name,
            ready: false,
            notReadyReason: "no such node",
            cordoned: false,
            kubeletVersion: "",
            containerRuntimeVersion: "",
            present: false,
            declared: true,
        })),
    ];
}
