import * as pulumi from "@pulumi/pulumi";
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
import { onlyFields } from "../../steps/controlPlane/handedOut";
import { formedCluster, isRecordedMachine } from "../../steps/machines";
import { populatedPools } from "../../steps/workers/pools";
import type { HostScript } from "../../steps/hostScript";
import { answer, hostCommand } from "../command/hostCommand";
import { canRender, rendered, secretIfAnyIs } from "../command/rendered";
import { ControlPlane } from "./controlPlane";
import { clusterDeparture, departure } from "./departure";
import { Etcd } from "./etcd";
import { founding } from "./founding";
import { Host } from "./host";
import { joinToken, withdrawnTokens } from "./joinTokens";
import { LoadBalancer } from "./loadBalancer";
import { type Departures, LocalBalancers } from "./localBalancers";
import { Network } from "./network";
import { type Replacing, replacement } from "./replacement";
import { runtimes } from "./runtimes";
import type { HaClusterArgs } from "./settings/clusterArgs";
import { Snapshots } from "./snapshots";
import { turnFor, turnOfUp } from "./turn";
import { WorkerPool } from "./workerPool";

/** What HaCluster gives out. */
export interface ClusterOutputs {
    readonly inventory: pulumi.Output<StackInventory>;
    readonly kubeconfig: pulumi.Output<string>;
    readonly clusterIdentifier: pulumi.Output<string>;
}

/** The options of the component's children. */
interface Below {
    readonly parent: pulumi.Resource;
}

/**
 * A whole cluster: hosts accepted and prepared in parallel, load balancers one after the other, control planes founded
 * together, workers joined once the cluster is formed, add-ons, and a verification before `up` ends. In a cluster that
 * stands already, load balancers come after the control planes that join and before those that were there; on control planes
 * always after those that join.
 *
 * A worker that is out of service keeps only the resources that act when they are deleted. Its other steps leave the state, which
 * does nothing on the host, and all run again when it returns. `ignoreChanges` would not stop a step that is new, or has failed.
 */
export function clusterResources(name: string, given: HaClusterArgs, parent: pulumi.Resource): ClusterOutputs {
    const args = { ...given, config: withPresetOf(given.recorded, given.config) };
    const { config, access, first, recorded, joining, kubeconfigEdition = 0 } = args;
    const below = { parent };
    const foundingId = founding(`${name}-founding`, below);
    const formed = formedCluster(recorded);
    const turn = canRender(access) ? turnFor(servingSteps(config, first, kubeconfigEdition), recorded?.turn) : "";
    const cluster = { name: config.name, foundingId };
    const locked = turnOfUp(`${name}-turn`, { config, cluster, access, turn }, below);
    const accepted = (host: string): pulumi.Resource | undefined => hosts.get(host)?.accepted;
    const replacing = replacement(
        `${name}-replace`,
        { config, recorded, cluster, access, turn: locked, accepted },
        below,
    );
    const { admitted } = replacing;
    const serves = (host: HostConfig) => host.role !== "worker" && isRecordedMachine(formed, host);
    const hosts: ReadonlyMap<string, Host> = new Map(
        config.hosts.filter(isInService).map((host) => {
            const after = serves(host) ? [admitted] : replacing.before(host.name);
            const hostArgs = { host, access, config, founding: foundingId, recorded, after };
            return [host.name, new Host(host.name, hostArgs, below)];
        }),
    );
    const departures = prepareDepartures(name, args, foundingId, hosts, replacing, below);
    // On a node the steps take turns, and installing may last longer than a step waits for its turn. Control planes start without
    // the endpoint.
    const afterJoined = balancerHosts(config).some((host) => serves(host) || isNode(host));
    const configured = runtimes({ ...args, admitted, hosts }, below);
    const localBalancers = new LocalBalancers(name, { config, access, first, joining, admitted, departures }, below);
    const ready = localBalancers.ofNewcomers(configured);

    const controlPlane = new ControlPlane(
        `${name}-control-plane`,
        {
            config,
            access,
            cluster,
            turn,
            first,
            joining,
            recordedCaHash: formed?.caHash,
            kubeconfigEdition,
            runtimes: ready,
            keepEtcd: (identity) => etcdMembers(name, args, hosts, identity, below),
            balance: (joined, certificates) =>
                balancersInTurn(args, certificates, hosts, serves, {
                    ...below,
                    dependsOn: [...(formed ? [admitted] : []), ...(afterJoined ? joined : [])],
                }),
        },
        below,
    );
    const workers = joinWorkers(name, args, controlPlane, hosts, ready, below);
    const { members } = controlPlane;
    const balancing = localBalancers.ofOthers(members);
    const network = new Network(
        `${name}-network`,
        { host: first, access, config },
        { ...below, dependsOn: [controlPlane.formed, ...balancing] },
    );
    const nodes = hostCommand(
        `${name}-nodes`,
        { host: first, access, script: () => renderNodes(config) },
        { ...below, dependsOn: [...members, ...workers] },
    );
    const dialled = localBalancers.dialled([...members, ...balancing], nodes);
    const verified = verification(name, args, [nodes, network, ...dialled], below);
    const outOfService = outOfServiceNames(config);
    const inventory = secretIfAnyIs(
        access,
        rendered(access, () =>
            pulumi.all([controlPlane.caHash, foundingId, answer(verified)]).apply(([caHash, id, said]) => ({
                ...clusterInventory(verifiedConfig(config, said, formed), caHash, id),
                // Also those that have not finished joining: they may have a Node.
                ...(outOfService.length > 0 && { outOfService }),
                ...(kubeconfigEdition > 0 && { kubeconfigEdition }),
            })),
        ),
    );
    hostCommand(
        `${name}-inventory`,
        { host: first, access, script: () => inventory.apply(renderInventoryRecord) },
        below,
    );
    if (takesSnapshots(config)) {
        const secrets = args.snapshotSecrets ?? {};
        new Snapshots(`${name}-snapshots`, { config, access, inventory, verified, secrets }, below);
    }
    return {
        // Added last, so that neither reruns the steps that store the inventory.
        inventory: inventory.apply((made) => ({ ...made, turn, appliedBy: QUORATE_VERSION })),
        kubeconfig: controlPlane.kubeconfig,
        // A provider that has it is deleted, with its objects, before the hosts are reset.
        clusterIdentifier: pulumi.all([foundingId, departures.whole.urn]).apply(([id]) => id),
    };
}

/** Joins new workers with a token that is withdrawn afterwards. Returns the steps after which all workers are nodes. */
function joinWorkers(
    name: string,
    { config, access, first, joining }: HaClusterArgs,
    controlPlane: ControlPlane,
    hosts: ReadonlyMap<string, Host>,
    ready: ReadonlyMap<string, pulumi.Resource>,
    below: Below,
): pulumi.Resource[] {
    const newWorkers = hostsWithRole(config, "worker").filter((host) => joining.has(host.name));
    const needed = newWorkers.length > 0;
    const token = joinToken(
        `${name}-join-token`,
        { host: first, access, needed },
        // On their hosts, so that --target-dependents of a worker's machine includes it.
        {
            ...below,
            dependsOn: [controlPlane.formed, ...newWorkers.flatMap(({ name }) => hosts.get(name)?.accepted ?? [])],
        },
    );
    const joinSecret = pulumi
        .all([answer(token), controlPlane.authority])
        .apply(([text, authority]) => `${onlyFields(text, ["token"])}${authority}`);
    const pools = populatedPools(config).map(
        ({ pool, hosts: members }) =>
            new WorkerPool(
                `${name}-pool-${pool.name}`,
                {
                    hosts: members,
                    pool,
                    access,
                    config,
                    joinSecret,
                    joining,
                    runtimes: ready,
                    formed: controlPlane.formed,
                },
                below,
            ),
    );
    const joined = pools.flatMap((pool) => pool.joined);
    withdrawnTokens(
        `${name}-withdraw-tokens`,
        { host: first, access, needed },
        { ...below, dependsOn: [token, ...joined] },
    );
    return joined;
}

/** Verifies the cluster, and then each node. Returns the cluster's step. */
function verification(
    name: string,
    { config, access, first, recorded }: HaClusterArgs,
    dependsOn: pulumi.Resource[],
    below: Below,
) {
    const verified = hostCommand(
        `${name}-verify`,
        { host: first, access, script: () => renderVerify(config, formedCluster(recorded)) },
        { ...below, dependsOn },
    );
    for (const host of nodesInService(config)) {
        const script = (): HostScript => renderVerifyNode(config);
        hostCommand(`${host.name}-verify-node`, { host, access, script }, { ...below, dependsOn: verified });
    }
    return verified;
}

/**
 * What runs when hosts, or all of it, go; nothing runs now. When the cluster goes, its own departure resets every host
 * and those of the hosts are left out. A host that was never accepted never leaves. The cluster's departure waits for
 * none of them, so that it is there when one is refused: it looks for the marks itself.
 */
function prepareDepartures(
    name: string,
    { config, access }: HaClusterArgs,
    foundingId: pulumi.Output<string>,
    hosts: ReadonlyMap<string, Host>,
    replacing: Replacing,
    { parent }: Below,
): Departures {
    const controlPlanes = hostsWithRole(config, "control-plane");
    const cluster = { name: config.name, foundingId };
    const whole = clusterDeparture(`${name}-departure`, config.hosts, cluster, access, {
        parent,
        protect: config.protect,
    });
    const leaves = (host: HostConfig, dependsOn: pulumi.Resource[]) =>
        departure(
            `${host.name}-departure`,
            { host, cluster, controlPlanes, access },
            {
                parent,
                dependsOn: [...dependsOn, ...replacing.before(host.name), hosts.get(host.name)?.accepted].filter(
                    (item) => item !== undefined,
                ),
                deletedWith: whole,
            },
        );
    // Hosts with an etcd member or an API server leave one at a time. Each depends on all earlier ones, because a chain through a
    // host that stays would order nothing. Other hosts leave in any order.
    const own = new Map<string, pulumi.Resource>();
    for (const host of [...controlPlanes, ...hostsWithRole(config, "etcd")]) {
        own.set(host.name, leaves(host, [...own.values()]));
    }
    for (const host of config.hosts) if (!own.has(host.name)) own.set(host.name, leaves(host, []));
    return { whole, hosts: own };
}

/** Those that serve come first: a new one takes the virtual address unless they tell it who has it. */
function balancersInTurn(
    { config, access }: HaClusterArgs,
    certificates: pulumi.Output<string> | undefined,
    hosts: ReadonlyMap<string, Host>,
    serves: (host: HostConfig) => boolean,
    { parent, dependsOn: first }: Below & { readonly dependsOn: readonly pulumi.Resource[] },
): pulumi.Resource[] {
    const balancers = balancerHosts(config);
    const inTurn = [...balancers.filter(serves), ...balancers.filter((host) => !serves(host))];
    return inTurn.reduce<pulumi.Resource[]>((before, host) => {
        const dependsOn = [...first, hosts.get(host.name)?.prepared, ...before.slice(-1)].filter(
            (item) => item !== undefined,
        );
        const balancer = new LoadBalancer(
            `${host.name}-load-balancer`,
            { host, access, config, certificates },
            { parent, dependsOn },
        );
        return [...before, balancer.ready];
    }, []);
}

function etcdMembers(
    name: string,
    { config, access, joining }: HaClusterArgs,
    hosts: ReadonlyMap<string, Host>,
    identity: pulumi.Output<string>,
    { parent }: Below,
): readonly pulumi.Resource[] {
    if (config.etcd.topology === "stacked") return [];
    const prepared = new Map([...hosts].map(([host, { prepared }]) => [host, prepared]));
    return new Etcd(`${name}-etcd`, { config, access, identity, joining, prepared }, { parent }).members;
}
