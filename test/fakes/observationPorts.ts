import type { QueryResult } from "../../maintenance/facts/queryResult";
import type { ClusterFacts } from "../../maintenance/facts/clusterFacts";
import type { ClusterInventory } from "../../model/inventory";

/** Fake ports that return these facts. Where a fact is a failed query, the port throws. */
export function observationPorts(inventory: ClusterInventory, facts: ClusterFacts) {
    const hostAt = (address: string) => inventory.hosts.find((host) => host.address === address)?.name ?? "";
    const hostOfServer = (server: string) => hostAt(new URL(server).hostname);
    const { endpoint } = inventory;
    const byHost = (answers) => async (host: string) => given(answers[host]);
    const kubernetes = (key: string) => async () => given(facts.kubernetes)[key];
    const ports = {
        at(server: string) {
            const version = async () => given(facts.apiServers.versions[hostOfServer(server)]);
            return { ...ports, components: { ...ports.components, version } };
        },
        drains: { read: async () => given(facts.drains) },
        certificates: { onHost: byHost(facts.certificates) },
        etcd: Object.fromEntries(Object.entries(facts.etcd).map(([query, answers]) => [query, byHost(answers)])),
        components: {
            daemonSets: kubernetes("daemonSets"),
            deployments: kubernetes("deployments"),
            backupSchedules: kubernetes("backupSchedules"),
            crashes: async () => given(facts.componentCrashes),
            sandboxFailures: async () => given(facts.sandboxFailures),
            async readiness({ address }) {
                if (address === endpoint.address) return given(facts.apiServers.endpoint);
                if (address === endpoint.name) return given(facts.apiServers.byName);
                const host = hostAt(address);
                return given(facts.apiServers.direct[host] ?? facts.apiServers.throughBalancer[host]);
            },
        },
        balancers: { servers: async (name) => given(facts.balancers[name]) },
        virtualAddress: { addresses: async (host) => given(facts.balancerAddresses[host]) },
        nodes: {
            async list() {
                const { nodes, podCidrs, withoutFlannel, excluded, excludedFromRemediation } = given(facts.kubernetes);
                return nodes.map((node) => ({
                    ...node,
                    podCidr: podCidrs[node.name],
                    lacksFlannel: withoutFlannel.includes(node.name),
                    excluded: excluded.includes(node.name),
                    excludedFromRemediation: excludedFromRemediation.includes(node.name),
                }));
            },
        },
        leaders: { leases: kubernetes("leases") },
        health: { results: async () => given(facts.health) },
        lease: { read: async () => given(facts.lease) },
        unattended: { read: async () => given(facts.unattended) },
        services: { movableIngress: async () => given(facts.movableIngress) },
        hosts: {
            services: async (host) => ({
                units: given(facts.units[host]),
                controlPlane: given(facts.controlPlaneServices[host]),
            }),
            releaseState: async (host) => ({
                active: given(facts.activeReleases[host]),
                stagedKubeletFields: given(facts.stagedKubeletFields[host]),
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

function given<T>(answer: QueryResult<T> | undefined): T {
    if (answer?.answered) return answer.value;
    throw new Error(answer?.why ?? "not asked in this test");
}
