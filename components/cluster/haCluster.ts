import * as pulumi from "@pulumi/pulumi";
import { type ClusterConfig, type HostConfig, balancerHosts, hostsWithRole } from "../../model/clusterConfig";
import { isInService, isNode, nodesInService, outOfServiceNames } from "../../model/hosts";
import type { ClusterInventory } from "../../model/inventory";
import type { RegistryPasswords } from "../../model/cluster/registries";
import { withPresetOf } from "../../model/cluster/security";
import { takesSnapshots } from "../../model/cluster/snapshots";
import type { SnapshotSecrets } from "../../model/snapshotSecrets";
import { clusterInventory } from "../../steps/cluster/inventory";
import { renderInventoryRecord } from "../../steps/cluster/inventoryRecord";
import { servingSteps } from "../../steps/cluster/servingSteps";
import { renderNodes } from "../../steps/cluster/nodesScript";
import { renderVerify, renderVerifyNode, verifiedConfig } from "../../steps/cluster/verifyScript";
import { onlyFields } from "../../steps/controlPlane/handedOut";
import { formedCluster, isRecordedMachine } from "../../steps/machines";
import { populatedPools } from "../../steps/workers/pools";
import { type ClusterAccess, answer, hostCommand } from "../command/hostCommand";
import { Artifacts } from "./artifacts";
import { ContainerRuntime } from "./containerRuntime";
import { ControlPlane } from "./controlPlane";
import { clusterDeparture, departure } from "./departure";
import { Etcd } from "./etcd";
import { founding } from "./founding";
import { Host } from "./host";
import { joinToken, withdrawnTokens } from "./joinTokens";
import { kubeletsInTurn } from "./kubelets";
import { LoadBalancer } from "./loadBalancer";
import { type Departures, LocalBalancers } from "./localBalancers";
import { Network } from "./network";
import { Snapshots } from "./snapshots";
import { turnFor, turnOfUp } from "./turn";
import { WorkerPool } from "./workerPool";

export interface HaClusterArgs {
    readonly config: ClusterConfig;
    readonly access: ClusterAccess;
    /** The control plane that holds the cluster's identity; the first configured one when the cluster is new. */
    readonly first: HostConfig;
    /** What the last `up` that finished recorded; undefined for a new cluster. */
    readonly recorded?: ClusterInventory | undefined;
    /** Names of the nodes that have still to join, as far as it has recorded. */
    readonly joining: ReadonlySet<string>;
    /** Counts up when the administrator's kubeconfig is to be read anew. */
    readonly kubeconfigEdition?: number;
    /** What the stores of snapshots ask for; they become secrets of the stack. */
    readonly snapshotSecrets?: SnapshotSecrets | undefined;
    /** The passwords of `registries`, by host; they become secrets of the stack. */
    readonly registryPasswords?: RegistryPasswords | undefined;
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
export class HaCluster extends pulumi.ComponentResource {
    /**
     * Description of the cluster, without secrets. The program must export it under this name: the next `pulumi up` and
     * `quorate` read it.
     */
    readonly inventory: pulumi.Output<ClusterInventory>;
    /** The admin kubeconfig; a secret. */
    readonly kubeconfig: pulumi.Output<string>;
    /**
     * The same as long as the cluster lives. A kubernetes provider that gets it as its `clusterIdentifier` keeps all objects, whatever
     * becomes of the kubeconfig.
     */
    readonly clusterIdentifier: pulumi.Output<string>;

    constructor(name: string, given: HaClusterArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:HaCluster", name, {}, options);
        const args = { ...given, config: withPresetOf(given.recorded, given.config) };
        const { config, access, first, recorded, joining, kubeconfigEdition = 0 } = args;
        const below = { parent: this };
        const foundingId = founding(`${name}-founding`, below);
        const formed = formedCluster(recorded);
        const turn = turnFor(servingSteps(config, first, kubeconfigEdition), recorded?.turn);
        const cluster = { name: config.name, foundingId };
        const admitted = turnOfUp(`${name}-turn`, { config, cluster, access, turn }, below);
        const serves = (host: HostConfig) => host.role !== "worker" && isRecordedMachine(formed, host);
        const hosts = new Map(
            config.hosts.filter(isInService).map((host) => {
                const after = serves(host) ? [admitted] : [];
                const hostArgs = { host, access, config, founding: foundingId, recorded, after };
                return [host.name, new Host(host.name, hostArgs, below)];
            }),
        );
        const departures = this.prepareDepartures(name, args, foundingId, hosts);
        // On a node the steps take turns, and installing may last longer than a step waits for its turn. Control planes start without
        // the endpoint.
        const afterJoined = balancerHosts(config).some((host) => serves(host) || isNode(host));
        const told = kubeletsInTurn(
            { config, access, first, joining, admitted, runtimes: this.runtimes(args, hosts, admitted) },
            below,
        );
        const localBalancers = new LocalBalancers(
            name,
            { config, access, first, joining, admitted, departures },
            below,
        );
        const runtimes = localBalancers.ofNewcomers(told);

        const controlPlane = new ControlPlane(
            `${name}-control-plane`,
            {
                config,
                access,
                first,
                joining,
                recordedCaHash: formed?.caHash,
                kubeconfigEdition,
                runtimes,
                keepEtcd: (identity) => this.etcdMembers(name, args, hosts, identity),
                balance: (joined, certificates) =>
                    this.balancersInTurn(args, certificates, hosts, serves, [
                        ...(formed ? [admitted] : []),
                        ...(afterJoined ? joined : []),
                    ]),
            },
            below,
        );
        const needed = hostsWithRole(config, "worker").some((host) => joining.has(host.name));
        const token = joinToken(
            `${name}-join-token`,
            { host: first, access, needed },
            { ...below, dependsOn: controlPlane.formed },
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
                        runtimes,
                        formed: controlPlane.formed,
                    },
                    below,
                ),
        );
        const { members } = controlPlane;
        const joined = [...members, ...pools.flatMap((pool) => pool.joined)];
        const balancing = localBalancers.ofOthers(members);
        const dialled = localBalancers.dialled([...members, ...balancing], joined);
        withdrawnTokens(
            `${name}-withdraw-tokens`,
            { host: first, access, needed },
            { ...below, dependsOn: [token, ...pools.flatMap((pool) => pool.joined)] },
        );
        const network = new Network(
            `${name}-network`,
            { host: first, access, config },
            { ...below, dependsOn: [controlPlane.formed, ...balancing] },
        );
        const nodes = hostCommand(
            `${name}-nodes`,
            { host: first, access, script: renderNodes(config) },
            { ...below, dependsOn: joined },
        );
        const verified = hostCommand(
            `${name}-verify`,
            { host: first, access, script: renderVerify(config, formed) },
            { ...below, dependsOn: [nodes, network, ...dialled] },
        );
        for (const host of nodesInService(config)) {
            const script = renderVerifyNode(config);
            hostCommand(`${host.name}-verify-node`, { host, access, script }, { ...below, dependsOn: verified });
        }
        const outOfService = outOfServiceNames(config);
        const inventory = pulumi
            .all([controlPlane.caHash, foundingId, answer(verified)])
            .apply(([caHash, id, said]) => ({
                ...clusterInventory(verifiedConfig(config, said), caHash, id),
                // Also those that have not finished joining: they may have a Node.
                ...(outOfService.length > 0 && { outOfService }),
                ...(kubeconfigEdition > 0 && { kubeconfigEdition }),
            }));
        hostCommand(
            `${name}-inventory`,
            { host: first, access, script: inventory.apply(renderInventoryRecord) },
            below,
        );
        this.inventory = inventory.apply((made) => ({ ...made, turn }));
        if (takesSnapshots(config)) {
            const secrets = args.snapshotSecrets ?? {};
            new Snapshots(`${name}-snapshots`, { config, access, inventory, verified, secrets }, below);
        }
        this.kubeconfig = controlPlane.kubeconfig;
        this.clusterIdentifier = foundingId;
        this.registerOutputs({
            inventory: this.inventory,
            kubeconfig: this.kubeconfig,
            clusterIdentifier: this.clusterIdentifier,
        });
    }

    /**
     * What runs when hosts, or all of it, go; nothing runs now. When the cluster goes, its own departure resets every host
     * and those of the hosts are left out. A host that was never accepted never leaves. The cluster's departure waits for
     * none of them, so that it is there when one is refused: it looks for the marks itself.
     */
    private prepareDepartures(
        name: string,
        { config, access }: HaClusterArgs,
        foundingId: pulumi.Output<string>,
        hosts: ReadonlyMap<string, Host>,
    ): Departures {
        const controlPlanes = hostsWithRole(config, "control-plane");
        const cluster = { name: config.name, foundingId };
        const whole = clusterDeparture(`${name}-departure`, config.hosts, cluster, access, {
            parent: this,
            protect: config.protect,
        });
        const leaves = (host: HostConfig, dependsOn: pulumi.Resource[]) =>
            departure(
                `${host.name}-departure`,
                { host, cluster, controlPlanes, access },
                {
                    parent: this,
                    dependsOn: [...dependsOn, hosts.get(host.name)?.accepted].filter((item) => item !== undefined),
                    deletedWith: whole,
                },
            );
        // Whoever has a member of etcd, or an API server, leaves one after the other, whichever of them do: an order through one that
        // stays would be none. Everything else leaves as it likes.
        const own = new Map<string, pulumi.Resource>();
        for (const host of [...controlPlanes, ...hostsWithRole(config, "etcd")]) {
            own.set(host.name, leaves(host, [...own.values()]));
        }
        for (const host of config.hosts) if (!own.has(host.name)) own.set(host.name, leaves(host, []));
        return { whole, hosts: own };
    }

    /** Those that serve come first: a new one takes the virtual address unless they tell it who has it. */
    private balancersInTurn(
        { config, access }: HaClusterArgs,
        certificates: pulumi.Output<string> | undefined,
        hosts: ReadonlyMap<string, Host>,
        serves: (host: HostConfig) => boolean,
        first: readonly pulumi.Resource[],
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
                { parent: this, dependsOn },
            );
            return [...before, balancer.ready];
        }, []);
    }

    private etcdMembers(
        name: string,
        { config, access, joining }: HaClusterArgs,
        hosts: ReadonlyMap<string, Host>,
        identity: pulumi.Output<string>,
    ): readonly pulumi.Resource[] {
        if (config.etcd.topology === "stacked") return [];
        const prepared = new Map([...hosts].map(([host, { prepared }]) => [host, prepared]));
        return new Etcd(`${name}-etcd`, { config, access, identity, joining, prepared }, { parent: this }).members;
    }

    /** containerd restarts on one running node at a time, on workers first. Downloads, pulls and new nodes are parallel. */
    private runtimes(
        { config, access, registryPasswords, joining }: HaClusterArgs,
        hosts: ReadonlyMap<string, Host>,
        admitted: pulumi.Resource,
    ): ReadonlyMap<string, pulumi.Resource> {
        const nodes = [...nodesInService(config)].sort(
            (a, b) => Number(b.role === "worker") - Number(a.role === "worker"),
        );
        let last = admitted;
        return new Map(
            nodes.map((host) => {
                const prepared = hosts.get(host.name);
                const artifacts = new Artifacts(
                    `${host.name}-artifacts`,
                    { host, access, config },
                    { parent: this, ...(prepared && { dependsOn: prepared.prepared }) },
                );
                const runs = !joining.has(host.name);
                const runtime = new ContainerRuntime(
                    `${host.name}-runtime`,
                    { host, access, config, registryPasswords, after: runs ? [last] : [] },
                    { parent: this, dependsOn: artifacts },
                );
                if (runs) last = runtime.configured;
                return [host.name, runtime.ready];
            }),
        );
    }
}
