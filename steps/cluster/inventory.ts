import { nodeTimes } from "../../model/cluster/failureDetection";
import { hasKubeProxy } from "../../model/cluster/kubeProxy";
import { securityPreset } from "../../model/cluster/security";
import { storedSsh } from "../../model/hosts";
import { issuersOf } from "../../model/cluster/serviceAccounts";
import { alarmAge, takesSnapshots } from "../../model/cluster/snapshots";
import { type ClusterConfig, type HostConfig, balancerHosts, etcdHosts, ingressHosts } from "../../model/clusterConfig";
import { noticesWithin } from "../../model/healthCheck";
import {
    type StackInventory,
    INVENTORY_SCHEMA_VERSION,
    type InventoryLoadBalancer,
    type InventoryMember,
} from "../../model/inventory";
import { PORTS } from "../../model/ports";
import { ADMIN_SOCKET, frontends } from "../loadBalancer/haproxyConfig";
import { CONTROL_SOCKET } from "../loadBalancer/poundConfig";
import { declaredRelease } from "../release/declaredRelease";
import { storedCheck } from "../../model/cluster/healthChecks";
import { powerOf } from "../../model/cluster/power";

/** The inventory that the `quorate` CLI reads, from the cluster's configuration. Pure; contains no secret. */
export function clusterInventory(config: ClusterConfig, caHash: string, foundingId?: string): StackInventory {
    const { endpoint, network, snapshots, ssh, versions } = config;
    const times = nodeTimes(config);
    const outOfService = config.hosts.filter((host) => host.outOfService).map(({ name }) => name);
    return {
        schemaVersion: INVENTORY_SCHEMA_VERSION,
        clusterName: config.name,
        versions: {
            kubernetes: versions.kubernetes.toString(),
            etcd: versions.etcd.bare,
            containerd: versions.containerd.bare,
        },
        release: declaredRelease(config),
        addonVersions: {
            metricsServer: versions.metricsServer.bare,
            kubeNetworkPolicies: versions.kubeNetworkPolicies.bare,
        },
        securityPreset: securityPreset(config),
        ...(issuersOf(config).length > 1 && { serviceAccountIssuers: [...issuersOf(config)] }),
        ...(config.acceptDowntime === true && { acceptDowntime: true }),
        ...(config.allowDrills === true && { allowDrills: true }),
        ...(config.disposable && { disposable: config.disposable }),
        ...(config.healthChecks && { healthChecks: config.healthChecks.map(storedCheck) }),
        endpoint: {
            kind: endpoint.kind,
            address: endpoint.address,
            ...(endpoint.name !== undefined && { name: endpoint.name }),
            port: endpoint.port,
            advertIntervalMs: endpoint.advertInterval.milliseconds,
            ...(endpoint.localBalancer && { localBalancerPort: endpoint.localBalancerPort }),
        },
        hosts: config.hosts.map((host) => ({
            name: host.name,
            address: host.address,
            ...(host.instanceId !== undefined && { instanceId: host.instanceId }),
            role: host.role,
            ssh: storedSsh(config, host),
            ingress: ingressHosts(config).includes(host),
            ...(host.zone !== undefined && { zone: host.zone }),
            ...(host.role === "worker" && { pool: host.pool ?? "default" }),
            ...(host.power && { power: powerOf(config, host) }),
        })),
        ...(outOfService.length > 0 && { outOfService }),
        ...(ssh.proxy && { proxy: ssh.proxy }),
        loadBalancers: balancerHosts(config).map((host) => ({
            host: host.name,
            ...(endpoint.kind === "pound"
                ? { kind: endpoint.kind, controlSocket: CONTROL_SOCKET }
                : { kind: "haproxy" as const }),
            adminSocket: ADMIN_SOCKET,
            frontends: frontends(config).map(({ name, port, backend }) => ({ name, port, backend: backend.name })),
            backends: backends(config),
        })),
        ...(endpoint.balancerHook !== undefined && {
            balancerHook: { program: endpoint.balancerHook, backends: backends(config) },
        }),
        etcd: {
            topology: config.etcd.topology,
            members: etcdHosts(config).map(memberOn),
        },
        network: {
            pods: network.pods.toString(),
            services: network.services.toString(),
            domain: network.domain,
            mode: network.mode,
            ...(!hasKubeProxy(config) && { kubeProxy: false }),
        },
        caHash,
        ...(foundingId && { foundingId }),
        ...(times && { nodeGracePeriodMs: times.nodeGracePeriod.milliseconds }),
        ...((snapshots.areDeclined || takesSnapshots(config)) && { snapshotRecipients: snapshots.recipients }),
        snapshotPolicy: snapshotPolicy(config),
    };
}

/** A host's etcd member, if it has one. */
export function memberOn({ name, address }: Pick<HostConfig, "name" | "address">): InventoryMember {
    return {
        name,
        host: name,
        clientUrl: `https://${address}:${PORTS.etcdClient}`,
        peerUrl: `https://${address}:${PORTS.etcdPeer}`,
    };
}

function backends(config: ClusterConfig): InventoryLoadBalancer["backends"] {
    return frontends(config).map(({ backend: { name, purpose, mode, proxyProtocol, servers } }) => ({
        name,
        purpose,
        protocol: mode,
        ...(proxyProtocol === true && { proxyProtocol }),
        servers: [...servers],
        noticesWithinMs: noticesWithin(config.endpoint.apiCheck).milliseconds,
    }));
}

function snapshotPolicy(config: ClusterConfig): StackInventory["snapshotPolicy"] {
    if (!takesSnapshots(config)) return null;
    const { allowLocalOnly, interval, stores } = config.snapshots;
    return {
        intervalMs: interval.milliseconds,
        alarmAgeMs: alarmAge(config.snapshots).milliseconds,
        stores: stores.map(({ name }) => name),
        ...(allowLocalOnly && { allowLocalOnly }),
    };
}
