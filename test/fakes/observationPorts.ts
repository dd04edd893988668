import { OWN_BALANCER } from "../../maintenance/cluster/balancers";
import type { Answer } from "../../maintenance/facts/answer";
import type { ClusterFacts } from "../../maintenance/facts/clusterFacts";
import type { ObservationPorts } from "../../maintenance/facts/observationPorts";
import type { ClusterInventory } from "../../model/inventory";

/** Ports that answer what the facts say, and fail where the facts have no answer. */
export function observationPorts(inventory: ClusterInventory, facts: ClusterFacts): ObservationPorts {
    const hostAt = (address: string) => inventory.hosts.find((host) => host.address === address)?.name ?? "";
    const hostOfServer = (server: string) => hostAt(new URL(server).hostname);
    const { endpoint } = inventory;
    return {
        systemd: {
            services: async ({ name }) => ({
                units: given(facts.units[name]),
                controlPlane: given(facts.controlPlaneServices[name]),
            }),
        },
        certificates: { onHost: async (host) => [...given(facts.certificates[host.name])] },
        etcd: {
            members: async (on) => [...given(facts.etcd.members[on.name])],
            status: async (on) => given(facts.etcd.status[on.name]),
            health: async (on) => given(facts.etcd.health[on.name]),
            alarms: async (on) => [...given(facts.etcd.alarms[on.name])],
            healthAt: () => Promise.reject(new Error("an observation asks each member on its own host")),
            moveLeader: forbidden,
            removeMember: forbidden,
            addLearner: forbidden,
            promote: forbidden,
        },
        memberDisks: { look: async (host) => given(facts.etcdDisks[host.name]) },
        apiServers: {
            async readiness({ address }) {
                if (address === endpoint.address) return given(facts.apiServers.endpoint);
                if (address === endpoint.name) return given(facts.apiServers.byName);
                const host = hostAt(address);
                return given(facts.apiServers.direct[host] ?? facts.apiServers.throughBalancer[host]);
            },
        },
        loadBalancers: {
            servers: async ({ host }) => [...given(facts.balancers[host.name])],
            addresses: async (host) => [...given(facts.balancerAddresses[host.name])],
        },
        ownBalancer: { servers: async () => [...given(facts.balancers[OWN_BALANCER])] },
        kubernetes: {
            health: async () => given(facts.health),
            facts: async () => given(facts.kubernetes),
            version: async (server) => given(facts.apiServers.versions[hostOfServer(server)]),
        },
        hosts: {
            lock: async (host) => given(facts.hostLocks[host.name]),
            hasEtcdData: async (host) => given(facts.etcdData[host.name]),
            releaseState: async (host) => ({
                active: given(facts.activeReleases[host.name]),
                stagedKubeletFields: given(facts.stagedKubeletFields[host.name]),
            }),
            packageState: async (host) => given(facts.packages[host.name]),
            dnsFailure: async (host) => given(facts.dnsFailures[host.name]),
            podBridge: async (host) => given(facts.podBridges[host.name]),
        },
        api: {
            lease: async () => given(facts.lease),
            componentCrashes: async () => given(facts.componentCrashes),
            sandboxFailures: async () => given(facts.sandboxFailures),
        },
        snapshots: { last: async (host) => given(facts.snapshots[host.name]) },
    };
}

function given<T>(answer: Answer<T> | undefined): T {
    if (answer?.answered) return answer.value;
    throw new Error(answer?.why ?? "not asked in this test");
}

function forbidden(): Promise<never> {
    throw new Error("an observation changes nothing");
}
