import { randomUUID } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { local } from "@pulumi/command";
import { type HostConfig, balancerHosts, hostsWithRole } from "../../model/clusterConfig";
import { isInService, isNode, nodesInService, outOfServiceNames } from "../../model/hosts";
import type { StackInventory } from "../../model/inventory";
import { QUORATE_VERSION } from "../../model/quorateVersion";
import { withPresetOf } from "../../model/cluster/security";
import { takesSnapshots } from "../../model/cluster/snapshots";
import { clusterInventory } from "../../steps/cluster/inventory";
import { renderInventoryRecord } from "../../steps/cluster/inventoryRecord";
import { servingSteps } from "../../steps/cluster/servingSteps";
import { renderNodes } from "../../steps/cluster/nodesScript";
import { renderVerify, renderVerifyNode, verifiedConfig } from "../../steps/cluster/verifyScript";
import { formedCluster, isRecordedMachine, mustTrustFirst } from "../../steps/machines";
import type { HostScript } from "../../steps/hostScript";
import { renderAddons } from "../../steps/network/addonsScript";
import { answer, hostCommand } from "../command/hostCommand";
import type { ClusterContext } from "../command/quorateCommand";
import { canRender, rendered, secretIfAnyIs } from "../command/rendered";
import { ControlPlane } from "./controlPlane";
import { clusterDeparture, departure, endedRemovals } from "./departure";
import { Etcd } from "./etcd";
import { Host } from "./host";
import { LoadBalancer } from "./loadBalancer";
import { type Departures, LocalBalancers } from "./localBalancers";
import { oneAtATime } from "./oneAtATime";
import { type ReplacementResources, replacement } from "./replacement";
import { runtimes } from "./runtimes";
import type { HaClusterArgs } from "./settings/clusterArgs";
import { Snapshots } from "./snapshots";
import { pendingChangeId, upGuard } from "./upGuard";
import { joinWorkers } from "./workerPool";

/** Uses Node.js, which is certain to be installed because it runs this program. `-p` prints the result. */
const MAKE_ID = `node -p "require('crypto').randomBytes(8).toString('hex')"`;

/** The outputs of HaCluster. */
export interface ClusterOutputs {
    readonly inventory: pulumi.Output<StackInventory>;
    readonly kubeconfig: pulumi.Output<string>;
    readonly clusterIdentifier: pulumi.Output<string>;
}

/**
 * Creates every resource of a cluster, in this order: preflight checks and preparation of all hosts in parallel; the
 * load balancers, one at a time; the bootstrap of the control planes, in parallel; the workers' joins; the add-ons; and
 * a final verification. In an existing cluster, the load balancers are updated after new control planes have joined,
 * and before the existing control planes are updated. Load balancers that run on control planes always wait for the
 * joins.
 *
 * A worker that is out of service keeps only the resources that act on deletion. Its other steps are removed from the
 * Pulumi state, which changes nothing on the host, and all run again when it returns. `ignoreChanges` would not be
 * enough: it does not stop a step that is new or has failed.
 */
export function clusterResources(name: string, given: HaClusterArgs, parent: pulumi.Resource): ClusterOutputs {
    const args = { ...given, config: withPresetOf(given.recorded, given.config) };
    const { config, access, first, recorded, joining, kubeconfigEdition = 0 } = args;
    const childOptions = { parent };
    const formed = formedCluster(recorded);
    const foundingId = founding(`${name}-founding`, formed?.foundingId, childOptions);
    const turn = canRender(access)
        ? pendingChangeId(servingSteps(config, first, kubeconfigEdition), recorded?.turn)
        : "";
    // The keys may have been rotated since an attempt that failed, so each attempt reads them again.
    const isJoining = hostsWithRole(config, "control-plane").some((host) => joining.has(host.name));
    const joinAttempt = formed && isJoining ? randomUUID() : formed?.joinAttempt;
    const context = { config, foundingId, access };
    const removals = endedRemovals(`${name}-removals`, context, childOptions);
    const afterRemovals = { ...childOptions, dependsOn: formed ? [removals] : [] };
    const locked = upGuard(`${name}-turn`, { ...context, turn }, afterRemovals);
    const accepted = (host: string): pulumi.Resource | undefined => hosts.get(host)?.accepted;
    const replacing = replacement(`${name}-replace`, { ...context, recorded, turn: locked, accepted }, childOptions);
    const { admitted } = replacing;
    const isServing = (host: HostConfig) => host.role !== "worker" && isRecordedMachine(formed, host);
    // Resolved once all hosts exist.
    const prepared = (host: HostConfig): Promise<pulumi.Resource> =>
        Promise.resolve().then(() => hosts.get(host.name)?.prepared ?? admitted);
    const hosts: ReadonlyMap<string, Host> = new Map(
        config.hosts.filter(isInService).map((host) => {
            const after = [
                ...(isServing(host) ? [admitted] : replacing.before(host.name)),
                // In a preview, the networks and addresses may be unknown.
                ...(canRender(access) ? mustTrustFirst(config, formed, host).map(prepared) : []),
            ];
            const hostArgs = { host, access, config, founding: foundingId, recorded, after, removals };
            return [host.name, new Host(host.name, hostArgs, childOptions)];
        }),
    );
    const departures = prepareDepartures(name, context, hosts, replacing, childOptions);
    // Steps on one node run under a lock, and an installation can take longer than another step waits for that lock.
    // Control planes can start without the endpoint, so the load balancers can wait for them.
    const balancersWaitForJoins = balancerHosts(config).some((host) => isServing(host) || isNode(host));
    const configured = runtimes({ ...args, admitted, hosts }, childOptions);
    const localBalancers = new LocalBalancers(name, { ...args, admitted, departures }, childOptions);
    const ready = localBalancers.ofNewHosts(configured);

    const controlPlane = new ControlPlane(
        `${name}-control-plane`,
        {
            ...args,
            foundingId,
            turn,
            kubeconfigEdition,
            joinAttempt,
            runtimes: ready,
            keepEtcd: (identity) =>
                config.etcd.topology === "stacked"
                    ? []
                    : new Etcd(`${name}-etcd`, { ...args, identity, hosts }, childOptions).members,
            balance: (joined, certificates) =>
                sequentialBalancers(args, certificates, hosts, isServing, {
                    ...childOptions,
                    dependsOn: [...(formed ? [admitted] : []), ...(balancersWaitForJoins ? joined : [])],
                }),
        },
        childOptions,
    );
    const workers = joinWorkers(name, args, controlPlane, hosts, ready, childOptions);
    const { members } = controlPlane;
    const balancing = localBalancers.ofOthers(members);
    const network = new Network(`${name}-network`, args, {
        ...childOptions,
        dependsOn: [controlPlane.formed, ...balancing],
    });
    const nodes = hostCommand(
        `${name}-nodes`,
        { host: first, access, script: () => renderNodes(config) },
        { ...childOptions, dependsOn: [...members, ...workers] },
    );
    const clientsConfigured = localBalancers.dialled([...members, ...balancing], nodes);
    const verified = verification(name, args, [nodes, network, ...clientsConfigured], childOptions);
    const outOfService = outOfServiceNames(config);
    const inventory = secretIfAnyIs(
        access,
        rendered(access, () =>
            pulumi.all([controlPlane.caHash, foundingId, answer(verified)]).apply(([caHash, id, stdout]) => ({
                ...clusterInventory(verifiedConfig(config, stdout, formed), caHash, id),
                // Includes workers that have not finished joining, because they may already have a Node.
                ...(outOfService.length > 0 && { outOfService }),
                ...(kubeconfigEdition > 0 && { kubeconfigEdition }),
            })),
        ),
    );
    const stored = hostCommand(
        `${name}-inventory`,
        { host: first, access, script: () => inventory.apply(renderInventoryRecord) },
        childOptions,
    );
    if (takesSnapshots(config))
        new Snapshots(`${name}-snapshots`, { ...args, inventory, verified, stored }, childOptions);
    return {
        // These fields are added last, so that a change to one does not rerun the steps that store the inventory.
        inventory: inventory.apply((created) => ({
            ...created,
            turn,
            ...(joinAttempt !== undefined && { joinAttempt }),
            appliedBy: QUORATE_VERSION,
        })),
        kubeconfig: controlPlane.kubeconfig,
        // Depends on the cluster's teardown, so that Pulumi deletes a provider that uses this output, and the
        // provider's objects, before it resets the hosts.
        clusterIdentifier: pulumi.all([foundingId, departures.whole.urn]).apply(([id]) => id),
    };
}

/** Verifies the cluster, and then each node. Returns the step that verifies the cluster. */
function verification(
    name: string,
    { config, access, first, recorded }: HaClusterArgs,
    dependsOn: pulumi.Resource[],
    childOptions: pulumi.CustomResourceOptions,
) {
    const verified = hostCommand(
        `${name}-verify`,
        { host: first, access, script: () => renderVerify(config, formedCluster(recorded)) },
        { ...childOptions, dependsOn },
    );
    for (const host of nodesInService(config)) {
        const script = (): HostScript => renderVerifyNode(config);
        hostCommand(`${host.name}-verify-node`, { host, access, script }, { ...childOptions, dependsOn: verified });
    }
    return verified;
}

/**
 * Creates the resources that remove a host, or tear down the cluster, when Pulumi deletes them. Creating them runs
 * nothing. When the cluster is destroyed, its teardown resets every host, and the removals of single hosts are skipped.
 * A host that never passed the preflight checks gets no removal. The teardown depends on no host, so it exists even if
 * a host is refused; it checks each host's ownership marker itself.
 */
function prepareDepartures(
    name: string,
    context: ClusterContext,
    hosts: ReadonlyMap<string, Host>,
    replacing: ReplacementResources,
    { parent }: { readonly parent: pulumi.Resource },
): Departures {
    const { config } = context;
    const whole = clusterDeparture(`${name}-departure`, context, { parent, protect: config.protect });
    const hostDeparture = (host: HostConfig, dependsOn: pulumi.Resource[]) =>
        departure(`${host.name}-departure`, host, context, {
            parent,
            dependsOn: [...dependsOn, ...replacing.before(host.name), hosts.get(host.name)?.accepted].filter(
                (item) => item !== undefined,
            ),
            deletedWith: whole,
        });
    // Hosts with an etcd member or an API server are removed one at a time. Each removal depends on all earlier ones,
    // because a chain through a host that is not removed would impose no order. Other hosts are removed in any order.
    const byHost = new Map<string, pulumi.Resource>();
    for (const host of [...hostsWithRole(config, "control-plane"), ...hostsWithRole(config, "etcd")]) {
        byHost.set(host.name, hostDeparture(host, [...byHost.values()]));
    }
    for (const host of config.hosts) if (!byHost.has(host.name)) byHost.set(host.name, hostDeparture(host, []));
    return { whole, hosts: byHost };
}

/**
 * Configures the load balancers one at a time, existing ones first: a new load balancer claims the virtual IP (VIP)
 * unless the existing ones already send it their VRRP advertisements.
 */
function sequentialBalancers(
    { config, access }: HaClusterArgs,
    certificates: pulumi.Output<string> | undefined,
    hosts: ReadonlyMap<string, Host>,
    isServing: (host: HostConfig) => boolean,
    { parent, dependsOn: first }: { readonly parent: pulumi.Resource; readonly dependsOn: readonly pulumi.Resource[] },
): pulumi.Resource[] {
    const balancers = balancerHosts(config);
    const ordered = [...balancers.filter(isServing), ...balancers.filter((host) => !isServing(host))];
    return oneAtATime(ordered, (host, previous) => {
        const dependsOn = [...first, hosts.get(host.name)?.prepared, ...previous].filter((item) => item !== undefined);
        const args = { host, access, config, certificates };
        return new LoadBalancer(`${host.name}-load-balancer`, args, { parent, dependsOn }).ready;
    });
}

/** The pod network (unless the user brings one) and cluster DNS. */
class Network extends pulumi.ComponentResource {
    constructor(name: string, { config, access, first }: HaClusterArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:Network", name, {}, options);
        hostCommand(`${name}-addons`, { host: first, access, script: () => renderAddons(config) }, { parent: this });
        this.registerOutputs({});
    }
}

/**
 * The cluster ID, which distinguishes this cluster from an earlier one with the same name. It is generated once on the
 * operator's machine and kept in the Pulumi state. It is not a secret: every host's ownership marker and the inventory
 * contain it.
 * @param recorded the ID of a cluster that exists, which outlasts a lost state
 */
function founding(
    name: string,
    recorded: string | undefined,
    options: pulumi.CustomResourceOptions,
): pulumi.Output<string> {
    const command = new local.Command(
        name,
        { create: MAKE_ID, addPreviousOutputInEnv: false, logging: "none" },
        // Never rerun: a new ID would identify another cluster.
        { ...options, ignoreChanges: ["create"] },
    );
    return command.stdout.apply((id: string | undefined) => recorded || (id ?? "").trim());
}
