import { hasOwnCni } from "../../model/cluster/network";
import {
    type ClusterConfig,
    type HostConfig,
    type Role,
    balancerHosts,
    etcdHosts,
    hostsWithRole,
} from "../../model/clusterConfig";
import { hostNetworks, isNode, nodesInService, sshLogin } from "../../model/hosts";
import type { ClusterInventory } from "../../model/inventory";
import type { HostScript } from "../hostScript";
import { proxyEnvironment } from "../proxy";
import { packageSettings } from "./hostPackages";
import { listeningPorts, peers, servedPorts } from "./hostPorts";
import { preflightBody } from "./preflightScript";

/** What the preflight checks know about the cluster and a host's past. */
export interface Acceptance {
    /** The cluster's ID, generated once. */
    readonly founding: string;
    /** What the last successful `up` recorded about this host, if anything. */
    readonly recorded?: RecordedHost | undefined;
    /** Never read. A new value reruns the checks. */
    readonly attempt?: string | undefined;
}

/** Evidence that a host without an ownership marker belongs to the cluster, as set up by a quorate that wrote none. */
export interface RecordedHost {
    /** Hash of the CA that a node of the cluster has. */
    readonly caHash: string;
    /** Backend servers, as `ADDRESS:PORT`. A load balancer of the cluster has at least one in its configuration. */
    readonly servers: readonly string[];
}

/** An earlier year means that the host's clock was never set. */
const EARLIEST_YEAR = 2025;
/** Older ones ignore `known_hosts_file`, and accept any host key. */
const OLDEST_SFTP_RCLONE = "1.54";

/** A module's sysctls can be set only once it is loaded. At boot, systemd-sysctl runs after systemd-modules-load. */
export const NODE_MODULES: readonly string[] = ["overlay", "br_netfilter", "nf_conntrack"];

const FREE_MEBIBYTES: Readonly<Record<Role, number>> = {
    "load-balancer": 512,
    etcd: 4096,
    "control-plane": 4096,
    worker: 4096,
};

/** Commands that steps use, but do not install. */
const PROGRAMS = [
    "awk",
    "find",
    "findmnt",
    "flock",
    "gzip",
    "ip",
    "mount",
    "ps",
    "sed",
    "sha256sum",
    "ss",
    "sysctl",
    "timeout",
];

/** Prefixes of process names that show another container runtime or cluster on the host. */
const FOREIGN_PROGRAMS = [
    ...["containerd-shim", "conmon", "crio", "dockerd", "kubelet", "kube-apiserver", "kube-proxy"],
    ...["k3s", "rke2", "k0s", "kubelite"],
];

/**
 * The step that runs a host's preflight checks, and reports all failures at once. Only if they pass does it write the
 * ownership marker, and nothing else (TRAPS 71).
 */
export function renderAccept(host: HostConfig, config: ClusterConfig, acceptance: Acceptance): HostScript {
    const balances = balancerHosts(config).includes(host);
    const keepsEtcd = etcdHosts(config).includes(host);
    const bundle = host.role !== "load-balancer" && config.artifacts.source === "bundle" ? config.artifacts : undefined;
    return {
        step: "accept",
        alone: true,
        settings: {
            cluster: config.name,
            name: host.name,
            role: host.role,
            ...(host.sshAddress !== undefined && { unproven_address: host.address }),
            is_node: isNode(host),
            balances,
            founding: acceptance.founding,
            ...(acceptance.attempt !== undefined && { attempt: acceptance.attempt }),
            known_ca: acceptance.recorded?.caHash ?? "",
            known_servers: acceptance.recorded?.servers ?? [],
            ports: listeningPorts(config, host).map(String),
            served_ports: servedPorts(config, host).map(String),
            networks: [...hostNetworks(config), ...(isNode(host) ? [config.network.pods] : [])].map(String),
            peers: peers(config, host).map(
                (peer) =>
                    `${peer.host.name} ${peer.host.address} ${[sshLogin(config, peer.host).port, ...peer.ports].join(" ")}`,
            ),
            neighbours: isNode(host) && config.network.mode === "host-gw" ? neighbours(config, host) : [],
            virtual_address: balances ? `${config.endpoint.address} ${config.endpoint.port}` : "",
            programs: [...PROGRAMS],
            foreign_programs: [
                ...FOREIGN_PROGRAMS,
                ...(balances ? ["keepalived"] : []),
                ...(keepsEtcd ? ["etcd"] : []),
            ],
            needed_mib: FREE_MEBIBYTES[host.role],
            allow_cgroup_v1: config.kubelet.allowCgroupV1,
            earliest_year: EARLIEST_YEAR,
            // The operator's own CNI plugin may not need br_netfilter.
            modules: NODE_MODULES.filter((name) => name !== "br_netfilter" || !hasOwnCni(config)),
            bundle: bundle?.directory ?? "",
            bundle_sha256: bundle?.sha256sums ?? "",
            ...packageSettings(config, host),
            oldest_rclone: config.snapshots.stores.some(({ kind }) => kind === "sftp") ? OLDEST_SFTP_RCLONE : "0",
            proxy: proxyEnvironment(config),
        },
        body: preflightBody(),
    };
}

/**
 * The hosts that must be on the same link. The control planes stand for all nodes, so that a new worker changes no
 * other host's step.
 */
function neighbours(config: ClusterConfig, host: HostConfig): readonly string[] {
    return hostsWithRole(config, "control-plane").flatMap((other) => (other === host ? [] : [other.address]));
}

/** Each comparison is a login, so their number must not grow with the square of the cluster's size. */
const COMPARED_NEIGHBOURS = 6;

/**
 * The nodes whose hostname a new node's is compared with: the nearest in the list, which finds the clones of one
 * template, and for a control plane all control planes. `quorate status` compares all nodes.
 */
export function comparedNodes(config: ClusterConfig, host: HostConfig): readonly HostConfig[] {
    const nodes = nodesInService(config);
    const own = nodes.indexOf(host);
    if (own < 0) return [];
    const first = Math.max(0, Math.min(own - COMPARED_NEIGHBOURS / 2, nodes.length - COMPARED_NEIGHBOURS - 1));
    const isNear = (index: number) => index >= first && index <= first + COMPARED_NEIGHBOURS;
    const isRival = ({ role }: HostConfig) => role === "control-plane" && host.role === role;
    return nodes.filter((other, index) => other !== host && (isNear(index) || isRival(other)));
}

/** The record of a host with the same name, address and role. */
export function recordedHost(recorded: ClusterInventory | undefined, host: HostConfig): RecordedHost | undefined {
    const before = recorded?.hosts.find(({ name }) => name === host.name);
    if (recorded === undefined || before === undefined) return undefined;
    if (before.address !== host.address || before.role !== host.role) return undefined;
    const servers = recorded.loadBalancers
        .flatMap(({ backends }) => backends)
        .filter(({ purpose }) => purpose === "api")
        .flatMap((backend) => backend.servers.map(({ address, port }) => `${address}:${port}`));
    return { caHash: recorded.caHash, servers: [...new Set(servers)] };
}
