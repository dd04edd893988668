import { type ClusterInventory, inventoryHosts, inventoryMembers } from "../../../model/inventory";
import { ETCD_UNIT } from "../../../steps/etcd/etcdUnit";
import type { Fault } from "../../../steps/drill/faultScripts";
import { HEALTH } from "../../checks/checks";
import { healthChecks } from "../../checks/healthChecks";
import { reasons } from "../../checks/evaluate";
import { holderHost } from "../../checks/leases";
import type { Application } from "../../cluster/faults";
import type { LeaseFacts } from "../../cluster/leaders";
import type { SharedFacts } from "../../facts/sharedFacts";
import { seeded } from "../../probe/seeded";

/** The cluster just before a drill. */
export interface DrillFacts extends SharedFacts {
    readonly observedAt: Date;
    readonly bootIds: Readonly<Record<string, string>>;
    readonly leases: readonly LeaseFacts[];
    /** The one that the prober measures. */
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

/** One failure at a time: the etcd leader and the VIP have drills of their own. */
const byDuties = (host: string, facts: DrillFacts) =>
    Number(leads(host, facts)) + Number(facts.addressOwners.includes(host));
/** A node without the application's pods would show nothing. */
const byPods = (host: string, { application }: DrillFacts) => (application?.nodes.includes(host) ? 0 : 1);

function leaseHolder(component: string): Target {
    return {
        title: `the leading ${component}`,
        hosts: controlPlanes,
        rank: (host, { leases }) =>
            leases.some((lease) => lease.name === component && holderHost(lease) === host) ? 0 : 1,
    };
}

const TARGETS = {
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

/** In words, as in `the etcd leader`. */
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

/** Why the cluster could not do without these hosts; with none, why it is unhealthy. */
export function drillBlockers(facts: DrillFacts, going: readonly string[]): string[] {
    return reasons([...HEALTH, healthChecks], { ...facts, going, runId: "" });
}

/** The fault as this host gets it: an external etcd member is a systemd unit. */
export function faultOn(host: string, fault: Fault, inventory: ClusterInventory): Fault {
    const isExternal = named(inventoryHosts(inventory, "etcd")).includes(host);
    return isExternal && fault.servers?.includes("etcd") ? { kind: fault.kind, units: [ETCD_UNIT] } : fault;
}
