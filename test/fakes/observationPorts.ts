import type { QueryResult } from "../../maintenance/checks/facts/queryResult";
import type { ClusterFacts } from "../../maintenance/checks/facts/clusterFacts";
import type { ClusterInventory } from "../../model/inventory";

/** Fake ports that return these facts. Where a fact is a failed query, the port throws. */
export function observationPorts(inventory: ClusterInventory, facts: ClusterFacts) {
    const hostAt = (address: string) => inventory.hosts.find((host) => host.address === address)?.name ?? "";
    const hostOfServer = (server: string) => hostAt(new URL(server).hostname);
    const { endpoint } = inventory;
    const byHost = (results) => async (host: string) => valueOrThrow(results[host]);
    const kubernetes = (key: string) => async () => valueOrThrow(facts.kubernetes)[key];
    const ports = {
        at(server: string) {
            const version = async () => valueOrThrow(facts.apiServers.versions[hostOfServer(server)]);
            return { ...ports, components: { ...ports.components, version } };
        },
        drains: { read: async () => valueOrThrow(facts.drains) },
        rotation: { progress: byHost(facts.rotation) },
        certificates: { onHost: byHost(facts.certificates) },
        etcd: Object.fromEntries(Object.entries(facts.etcd).map(([query, results]) => [query, byHost(results)])),
        components: {
            daemonSets: kubernetes("daemonSets"),
            deployments: kubernetes("deployments"),
            backupSchedules: kubernetes("backupSchedules"),
            crashes: async () => valueOrThrow(facts.componentCrashes),
            sandboxFailures: async () => valueOrThrow(facts.sandboxFailures),
            async readiness({ address }) {
                if (address === endpoint.address) return valueOrThrow(facts.apiServers.endpoint);
                if (address === endpoint.name) return valueOrThrow(facts.apiServers.byName);
                const host = hostAt(address);
                return valueOrThrow(facts.apiServers.direct[host] ?? facts.apiServers.throughBalancer[host]);
            },
        },
        balancers: { servers: async (name) => valueOrThrow(facts.balancers[name]) },
        virtualAddress: { addresses: async (host) => valueOrThrow(facts.balancerAddresses[host]) },
        nodes: {
            async list() {
                const { nodes, podCidrs, withoutFlannel, excluded, excludedFromRemediation } = valueOrThrow(
                    facts.kubernetes,
                );
                return nodes.map((node) => ({
                    ...node,
                    podCidr: podCidrs[node.name],
                    lacksFlannel: withoutFlannel.includes(node.name),
                    avoided: valueOrThrow(facts.kubernetes).tainted.includes(node.name),
                    excluded: excluded.includes(node.name),
                    excludedFromRemediation: excludedFromRemediation.includes(node.name),
                }));
            },
        },
        reads: {
            listMetadata: async () => [],
            async list(resource) {
                const labels = { "quorate.dev/surge-from": "w1" };
                const held = resource === "apps/v1/deployments" ? valueOrThrow(facts.kubernetes).held : [];
                return held
                    .map((text) => text.split(/[ /]/))
                    .map(([, namespace, name]) => ({ metadata: { namespace, name, labels } }));
            },
        },
        leaders: { leases: kubernetes("leases") },
        health: { results: async () => valueOrThrow(facts.health) },
        lease: { read: async () => valueOrThrow(facts.lease) },
        unattended: { read: async () => valueOrThrow(facts.unattended) },
        services: { movableIngress: async () => valueOrThrow(facts.movableIngress) },
        hosts: {
            services: async (host) => ({
                units: valueOrThrow(facts.units[host]),
                hostnames: valueOrThrow(facts.hostnames[host]),
                controlPlane: valueOrThrow(facts.controlPlaneServices[host]),
            }),
            releaseState: async (host) => ({
                active: valueOrThrow(facts.activeReleases[host]),
                stagedKubeletFields: valueOrThrow(facts.stagedKubeletFields[host]),
            }),
            etcdDisk: byHost(facts.etcdDisks),
            hostLock: byHost(facts.hostLocks),
            hasEtcdData: byHost(facts.etcdData),
            packageState: byHost(facts.packages),
            dnsFailure: byHost(facts.dnsFailures),
            podBridge: byHost(facts.podBridges),
            snapshotStatus: byHost(facts.snapshots),
        },
    };
    return ports;
}

function valueOrThrow<T>(result: QueryResult<T> | undefined): T {
    if (result?.answered) return result.value;
    throw new Error(result?.why ?? "not asked in this test");
}
