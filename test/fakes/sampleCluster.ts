import { memberOn } from "../../steps/cluster/inventory";
import { parseInventory, type ClusterInventory, type InventoryHost } from "../../model/inventory";

const HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHwZ2nGqJk1iHcFpC5rJmTq0s0aXq3nYxEJ0n0z3Xb1d";

const host = (role: InventoryHost["role"]) => (name: string, lastByte: number) => ({
    name,
    address: `10.89.0.${lastByte}`,
    role,
    ssh: { user: "root", port: 22, hostKey: HOST_KEY },
    ingress: role === "control-plane",
});

const controlPlanes = [21, 22, 23].map((byte, index) => host("control-plane")(`cp${index + 1}`, byte));
type ControlPlanes = typeof controlPlanes;
const servers = (hosts: ControlPlanes, port: number) => hosts.map(({ name, address }) => ({ name, address, port }));

const loadBalancer = (name: string, hosts: ControlPlanes) => ({
    host: name,
    kind: "haproxy",
    adminSocket: "/run/haproxy/admin.sock",
    frontends: [
        { name: "k8s-api", port: 6443, backend: "k8s-api" },
        { name: "ingress-http", port: 80, backend: "ingress-http" },
    ],
    backends: [
        { name: "k8s-api", purpose: "api", protocol: "tcp", servers: servers(hosts, 6443), noticesWithinMs: 4000 },
        {
            name: "ingress-http",
            purpose: "ingress",
            protocol: "http",
            servers: servers(hosts, 80),
            noticesWithinMs: 4000,
        },
    ],
});

/** The inventory of two load balancers, three control planes, or just the first, and three workers. */
export function sampleInventory({ isAlone = false } = {}): ClusterInventory {
    const members = isAlone ? controlPlanes.slice(0, 1) : controlPlanes;
    return parseInventory({
        schemaVersion: 1,
        clusterName: "sample",
        versions: { kubernetes: "v1.36.3", etcd: "3.6.16", containerd: "2.4.2" },
        endpoint: { kind: "haproxy", address: "10.89.0.10", port: 6443, advertIntervalMs: 500 },
        hosts: [
            host("load-balancer")("lb1", 11),
            host("load-balancer")("lb2", 12),
            ...members,
            ...[31, 32, 33].map((byte, index) => host("worker")(`w${index + 1}`, byte)),
        ],
        loadBalancers: [loadBalancer("lb1", members), loadBalancer("lb2", members)],
        etcd: {
            topology: "stacked",
            members: members.map(({ name, address }) => ({
                name,
                host: name,
                clientUrl: `https://${address}:2379`,
                peerUrl: `https://${address}:2380`,
            })),
        },
        network: { pods: "10.244.0.0/16", services: "10.96.0.0/12", domain: "cluster.local", mode: "host-gw" },
        caHash: "sha256:0000",
        snapshotPolicy: { intervalMs: 3_600_000, alarmAgeMs: 7_200_000, stores: ["offsite"] },
    });
}

/** The same cluster with Pound on its load balancers. */
export function inventoryWithPound(): ClusterInventory {
    const { loadBalancers, endpoint, ...inventory } = sampleInventory();
    const pound = { kind: "pound", controlSocket: "/run/poundctl.socket" } as const;
    return {
        ...inventory,
        endpoint: { ...endpoint, kind: "pound" },
        loadBalancers: loadBalancers.map((balancer) =>
            balancer.kind === "haproxy" ? { ...balancer, ...pound } : balancer,
        ),
    };
}

/** The sample cluster with three external etcd hosts and two control planes. */
export function inventoryWithExternalEtcd(): ClusterInventory {
    const inventory = sampleInventory();
    const etcdHosts = [15, 16, 17].map((byte, index) => ({ ...host("etcd")(`e${index + 1}`, byte), ingress: false }));
    const rest = inventory.hosts.filter(({ name }) => name !== "cp3");
    const two = controlPlanes.slice(0, 2);
    return parseInventory({
        ...inventory,
        hosts: [...rest, ...etcdHosts],
        loadBalancers: [loadBalancer("lb1", two), loadBalancer("lb2", two)],
        etcd: { topology: "external", members: etcdHosts.map(memberOn) },
    });
}

/** The sample cluster behind an external load balancer. @param program its hook */
export function inventoryWithHook(program: string): ClusterInventory {
    const { loadBalancers, hosts, endpoint, ...inventory } = sampleInventory();
    return {
        ...inventory,
        endpoint: { ...endpoint, kind: "external" },
        hosts: hosts.filter(({ role }) => role !== "load-balancer"),
        loadBalancers: [],
        balancerHook: { program, backends: loadBalancers[0]?.backends ?? [] },
    };
}
