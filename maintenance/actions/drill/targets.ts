import { type ClusterInventory, inventoryHosts, inventoryMembers } from "../../../model/inventory";
import { layoutOf } from "../../../model/hostLayout";
import { PORTS } from "../../../model/ports";
import { ETCD_UNIT } from "../../../steps/etcd/etcdUnit";
import type { Fault } from "../../../steps/drill/faultScripts";
import { profileOf } from "../../../steps/hostProfile";
import { inventoryHost } from "../../adapters/ssh/inventoryHost";
import { otherRebooters } from "../../checks/disruption/rebooters";
import { HEALTH } from "../../checks/checks";
import { healthChecks } from "../../checks/healthChecks";
import { reasons } from "../../checks/evaluate";
import { isRenewed } from "../../checks/leases";
import type { Application } from "../../ports/faults";
import type { LeaseFacts } from "../../ports/leaders";
import { distributionOf } from "../../ports/distributions/distribution";
import { unitOf } from "../../adapters/loadBalancers/design";
import { type Hostnames, possibleHolders } from "../../checks/facts/hostnames";
import type { SharedFacts } from "../../checks/facts/sharedFacts";
import { seeded } from "../../probe/seeded";

// Selects the hosts on which a drill injects its fault.

/** The cluster just before a drill. */
export interface DrillFacts extends SharedFacts {
    readonly observedAt: Date;
    readonly bootIds: Readonly<Record<string, string>>;
    readonly leases: readonly LeaseFacts[];
    /** Of the control planes. */
    readonly hostnames: Hostnames;
    /** The application that the prober measures. */
    readonly application: Application | undefined;
}

interface Target {
    readonly title: string;
    hosts(facts: DrillFacts): readonly string[];
    /** The hosts with the lowest rank are tried first. */
    rank?(host: string, facts: DrillFacts): number;
    /** All of its hosts get the fault at once. */
    readonly isAll?: true;
}

const named = (hosts: readonly { readonly name: string }[]) => hosts.map(({ name }) => name);
const controlPlanes = ({ inventory }: DrillFacts) => named(inventoryHosts(inventory, "control-plane"));
const workers = ({ inventory }: DrillFacts) => named(inventoryHosts(inventory, "worker"));
const members = ({ inventory }: DrillFacts) => named(inventoryMembers(inventory));
const leads = (host: string, { etcd }: DrillFacts) => typeof etcd !== "string" && etcd.leader === host;

/** Ranks hosts that are neither the etcd leader nor the VIP's owner first. Those two failures have their own drills. */
const byDuties = (host: string, facts: DrillFacts) =>
    Number(leads(host, facts)) + Number(facts.addressOwners.includes(host));
/** A node without the application's pods would show nothing. */
const byPods = (host: string, { application }: DrillFacts) => (application?.nodes.includes(host) ? 0 : 1);

function leaseHolder(component: string): Target {
    const leaseOf = ({ leases }: DrillFacts) => leases.filter(({ name }) => name === component);
    const holds = (host: string, facts: DrillFacts) =>
        leaseOf(facts).some((lease) => possibleHolders(lease, controlPlanes(facts), facts.hostnames).join() === host);
    // The drill then shows that leader election is off.
    const hasNoLeader = (facts: DrillFacts) =>
        distributionOf(facts.inventory).pinsHosts &&
        !leaseOf(facts).some((lease) => isRenewed(lease, facts.observedAt));
    return {
        title: `the leading ${component}`,
        // No host is offered unless the holder's hostname identifies one: a fault on a follower would test nothing.
        hosts: (facts) => controlPlanes(facts).filter((host) => holds(host, facts) || hasNoLeader(facts)),
        rank: (host, facts) => (holds(host, facts) ? 0 : 1),
    };
}

const TARGETS = {
    api: { title: "the API's endpoint", hosts: () => [], isAll: true },
    "control-plane": { title: "a control plane", hosts: controlPlanes, rank: byDuties },
    "control-planes": { title: "all control planes", hosts: controlPlanes, isAll: true },
    "etcd-leader": { title: "the etcd leader", hosts: (facts) => members(facts).filter((host) => leads(host, facts)) },
    "etcd-follower": {
        title: "an etcd follower",
        hosts: (facts) => members(facts).filter((host) => !leads(host, facts)),
        rank: byDuties,
    },
    "etcd-member": { title: "an etcd member", hosts: members, rank: byDuties },
    "kube-scheduler": leaseHolder("kube-scheduler"),
    "kube-controller-manager": leaseHolder("kube-controller-manager"),
    "vip-owner": { title: "the VIP's owner", hosts: ({ addressOwners }) => addressOwners },
    worker: { title: "a worker", hosts: workers, rank: byPods },
    node: {
        title: "a node",
        hosts: (facts) => (workers(facts).length > 0 ? workers(facts) : controlPlanes(facts)),
        rank: byPods,
    },
} as const satisfies Readonly<Record<string, Target>>;

export type TargetName = keyof typeof TARGETS;

/** A description, as in `the etcd leader`. */
export function targetTitle(name: TargetName): string {
    return TARGETS[name].title;
}

/** The sets of hosts that could get the fault, the best first. The same seed and facts give the same order. */
export function candidates(name: TargetName, facts: DrillFacts, seed: number): (readonly string[])[] {
    const { hosts, rank = () => 0, isAll }: Target = TARGETS[name];
    if (isAll) return [hosts(facts)];
    return hosts(facts)
        .toSorted((a, b) => rank(a, facts) - rank(b, facts) || seeded(seed, a, 0) - seeded(seed, b, 0))
        .map((host) => [host]);
}

/** Why the cluster cannot tolerate losing these hosts. With an empty list, why it is unhealthy now. */
export function drillBlockers(facts: DrillFacts, goingDown: readonly string[]): string[] {
    return reasons([...HEALTH, healthChecks, otherRebooters], { ...facts, goingDown, runId: "" });
}

/** The fault with this host's units, directories and ports, or why the host cannot have it. */
export function faultOn(name: string, fault: Fault, inventory: ClusterInventory): Fault | string {
    const host = inventoryHost(inventory, name);
    const layout = layoutOf(host);
    const member = inventory.etcd.members.find((each) => each.host === name);
    const { kind, servers = [], units: [program] = [] } = fault;
    if (kind === "disk") return { ...fault, directory: layout.etcdDataDirectory };
    if (kind === "partition") return { kind, port: Number(member && new URL(member.peerUrl).port) || PORTS.etcdPeer };
    if (program === "containerd") return { kind, units: [layout.runtimeUnit] };
    if (program === "haproxy" || program === "keepalived") {
        const balancer = inventory.loadBalancers.find((each) => each.host === name);
        const unit = balancer && unitOf(balancer, program);
        if (unit === undefined) return `no systemd unit runs ${program} there`;
        const mayLeaveVip = program === "keepalived" && !distributionOf(inventory).hasStack;
        return { kind, units: [unit], ...(mayLeaveVip && { vip: inventory.endpoint.address }) };
    }
    const etcdUnit = profileOf(host).hasManagedMember && host.role === "etcd" ? ETCD_UNIT : layout.etcdUnit;
    if (!servers.includes("etcd") || etcdUnit === undefined) return fault;
    return { kind, servers: servers.filter((server) => server !== "etcd"), units: [etcdUnit] };
}
