import type { ClusterConfig } from "../../../model/clusterConfig";
import type { ConfigProblem } from "../../../model/configError";
import { isInService } from "../../../model/hosts";
import {
    type ClusterInventory,
    type InventoryHost,
    inService,
    inventoryBalancers,
    inventoryHosts,
    inventoryMembers,
} from "../../../model/inventory";
import { formedCluster, hasNewAddress, type Replacement, replacements } from "../../../steps/machines";

// Refuses changes to `hosts` that replace more machines at once than a running cluster survives.

/**
 * An environment variable that lists, with commas, the hosts whose replacement the operator has confirmed. It is needed
 * because a preview cannot see that `quorate recover` has already removed them. It is not a configuration key, which
 * would stay set and disable the check for the next change.
 */
const ALLOW_REPLACE = "QUORATE_ALLOW_REPLACE";

const ONE_AT_A_TIME =
    "Change one machine at a time (`pulumi up --target MACHINE_URN --target-dependents`), also if its address, " +
    "host key or instance ID is only unknown in the preview";

/**
 * Reports machine changes that a running cluster would not survive. Messages never quote a new address or host key,
 * which may be a placeholder in a preview.
 */
export function machineProblems(config: ClusterConfig, recorded: ClusterInventory | undefined): ConfigProblem[] {
    if (recorded === undefined) return [];
    const problems = [...changedTopology(config, recorded), ...changedRoles(config, recorded)];
    if (formedCluster(recorded) === undefined) return problems;
    const allowed = (process.env[ALLOW_REPLACE] ?? "").split(/[\s,]+/);
    const replaced = replacements(config, recorded).filter(({ before }) => !allowed.includes(before.name));
    const messages = [...lostState(config, recorded, replaced), ...lostService(config, recorded, replaced)];
    return [...problems, ...messages.map((message) => ({ path: "hosts", message }))];
}

/**
 * Reports replacements that would lose etcd's quorum or every copy of the CA. A member that is only removed from
 * `hosts` does not count as lost, because it keeps running until its successor has joined.
 */
function lostState(config: ClusterConfig, recorded: ClusterInventory, replaced: readonly Replacement[]): string[] {
    const members = inventoryMembers(recorded);
    const controlPlanes = inventoryHosts(recorded, "control-plane");
    const left = members.length - namesAmong(members, replaced).length;
    const losesQuorum = left * 2 <= members.length;
    const losesAll = !controlPlanes.some((host) => stays(host, config, replaced));
    const names = namesAmong([...(losesQuorum ? members : []), ...(losesAll ? controlPlanes : [])], replaced);
    if (!losesQuorum && !losesAll) return [];
    const loss = losesAll
        ? "no control plane would keep the cluster's CA"
        : `etcd would lose quorum (${left} of ${members.length} members stay)`;
    const lost =
        "If the machines are already lost, run `quorate recover` while an etcd member and a control plane survive; " +
        "otherwise recreate the cluster and run `quorate restore`";
    if (names.length === 0) return [`${loss}. Replace them a few at a time, keeping one. ${lost}`];
    return [
        `with new machines for ${names.join(", ")}, ${loss}. ${ONE_AT_A_TIME}. ${lost}. After \`quorate recover\`, ` +
            `or if only the host keys were rotated, set ${ALLOW_REPLACE}=${names.join(",")} for one \`pulumi up\``,
    ];
}

/**
 * Reports replacements that would leave no load balancer, worker or ingress host. All machines whose successors have
 * new addresses are removed before the first successor serves.
 */
function lostService(config: ClusterConfig, recorded: ClusterInventory, replaced: readonly Replacement[]): string[] {
    const moved = replaced.filter((each) => hasNewAddress(each) && isInService(each.successor));
    const serving = inService(recorded);
    const backends = [...serving.loadBalancers, serving.balancerHook].flatMap((balancer) => balancer?.backends ?? []);
    const hasIngress = backends.some(({ purpose }) => purpose === "ingress");
    // Replacing the only worker or ingress host is tolerated, because there is no smaller step. Replacing the only load
    // balancer is not, because it could not move the VIP to another one.
    const groups = [
        { hosts: inventoryBalancers(serving), tolerated: 0, loss: "no load balancer would hold the VIP" },
        { hosts: inventoryHosts(serving, "worker"), tolerated: 1, loss: "no worker would take their pods" },
        {
            hosts: serving.hosts.filter(({ ingress }) => hasIngress && ingress),
            tolerated: 1,
            loss: "no host would serve ingress",
        },
    ];
    return groups.flatMap(({ hosts, tolerated, loss }) => {
        const names = namesAmong(hosts, moved);
        if (names.length <= tolerated || hosts.some((host) => stays(host, config, replaced))) return [];
        const next = names.length > 1 ? ONE_AT_A_TIME : "Add another one first";
        return [
            `with new addresses for ${names.join(", ")}, ${loss}. ${next}. If the previous machines are already ` +
                `gone, set ${ALLOW_REPLACE}=${names.join(",")} for one \`pulumi up\``,
        ];
    });
}

function namesAmong(hosts: readonly InventoryHost[], replaced: readonly Replacement[]): string[] {
    return replaced.map(({ before }) => before.name).filter((name) => hosts.some((host) => host.name === name));
}

function stays(host: InventoryHost, { hosts }: ClusterConfig, replaced: readonly Replacement[]): boolean {
    return hosts.some(({ name }) => name === host.name) && namesAmong([host], replaced).length === 0;
}

/**
 * etcd members and load balancers cannot move to another kind of host while the cluster depends on them. A restore
 * cannot migrate the state either: it is meant for a new cluster that takes over the address of a lost one.
 */
function changedTopology({ etcd, endpoint }: ClusterConfig, recorded: ClusterInventory): ConfigProblem[] {
    const settings: readonly (readonly [path: string, now: string, before: string])[] = [
        ["endpoint.kind", endpoint.kind, recorded.endpoint.kind],
        ["endpoint.placement", endpoint.placement, placementOf(recorded)],
        ["etcd.topology", etcd.topology, recorded.etcd.topology],
    ];
    const changed = settings.filter(([, now, before]) => now !== before);
    return changed.map(([path, now, before]) => ({
        path,
        message:
            `${now}, but the cluster was created with ${before}; revert to ${before}. To ` +
            "change it, create a new cluster on other hosts with its own address, and migrate the objects: " +
            "`quorate export` here, then `quorate import` there",
    }));
}

function placementOf(recorded: ClusterInventory): ClusterConfig["endpoint"]["placement"] {
    const isOnControlPlane = inventoryBalancers(recorded).some(({ role }) => role === "control-plane");
    return isOnControlPlane ? "control-planes" : "own-hosts";
}

/**
 * Reports hosts whose role has changed. Such a host would be set up in its new role, and never cleaned of the previous
 * one.
 */
function changedRoles({ hosts }: ClusterConfig, recorded: ClusterInventory): ConfigProblem[] {
    return hosts.flatMap(({ name, role }, index) => {
        const before = recorded.hosts.find((known) => known.name === name);
        if (before === undefined || before.role === role) return [];
        const message =
            `${role}, but ${name} is in the cluster with ${before.role}; give the host a new ` +
            "name, so that the old host is removed and the new one joins";
        return [{ path: `hosts[${index}].role`, message }];
    });
}
