import type { Cidr } from "./address";
import type { ClusterConfig, HostConfig, Role } from "./clusterFields";

/** Hosts of one role, in the order of the configuration. */
export function hostsWithRole(config: ClusterConfig, role: Role): readonly HostConfig[] {
    return config.hosts.filter((host) => host.role === role);
}

/** Whether a host of this role is a node of the cluster. */
export function isNode({ role }: { readonly role: Role }): boolean {
    return role === "control-plane" || role === "worker";
}

/** Hosts that are nodes of the cluster, in the order of the configuration. */
export function nodeHosts({ hosts }: Pick<ClusterConfig, "hosts">): readonly HostConfig[] {
    return hosts.filter(isNode);
}

/** Whether `pulumi up` may connect to a host and rely on it. */
export function isInService({ outOfService }: Pick<HostConfig, "outOfService">): boolean {
    return outOfService !== true;
}

/** Nodes that are in service, in the order of the configuration. */
export function nodesInService(config: Pick<ClusterConfig, "hosts">): readonly HostConfig[] {
    return nodeHosts(config).filter(isInService);
}

/** Names of the workers that are out of service. */
export function outOfServiceNames({ hosts }: Pick<ClusterConfig, "hosts">): string[] {
    return hosts.filter((host) => !isInService(host)).map(({ name }) => name);
}

/** The role of the hosts that run the managed load balancers. */
export function balancerRole({ endpoint: { kind, placement } }: ClusterConfig): Role {
    return kind === "haproxy" && placement === "control-planes" ? "control-plane" : "load-balancer";
}

/** Hosts that run a managed load balancer, in the order of the configuration. */
export function balancerHosts(config: ClusterConfig): readonly HostConfig[] {
    return hostsWithRole(config, balancerRole(config));
}

/** The role of the hosts that run a member of etcd. */
export function etcdRole({ etcd }: ClusterConfig): Role {
    return etcd.topology === "external" ? "etcd" : "control-plane";
}

/** Hosts that run a member of etcd, in the order of the configuration. */
export function etcdHosts(config: ClusterConfig): readonly HostConfig[] {
    return hostsWithRole(config, etcdRole(config));
}

/** Hosts that run the ingress controller: those in `endpoint.ingressHosts`, or by default the control planes. */
export function ingressHosts(config: ClusterConfig): readonly HostConfig[] {
    const named = config.endpoint.ingressHosts;
    if (named.length === 0) return hostsWithRole(config, "control-plane");
    return config.hosts.filter((host) => named.includes(host.name));
}

/** The SSH user and port of a host. */
export function sshLogin(
    { ssh }: Pick<ClusterConfig, "ssh">,
    { sshUser, sshPort }: Pick<HostConfig, "sshUser" | "sshPort">,
): { readonly user: string; readonly port: number } {
    return { user: sshUser ?? ssh.user, port: sshPort ?? ssh.port };
}

/** Where SSH connects to a configured host. */
export function sshAddressOf({ address, sshAddress }: Pick<HostConfig, "address" | "sshAddress">): string {
    return sshAddress ?? address;
}

/** How SSH reaches a host, as the inventory and requests store it. */
export function storedSsh(config: Pick<ClusterConfig, "ssh">, host: HostConfig) {
    const { hostKey, sshAddress } = host;
    return { ...sshLogin(config, host), hostKey, ...(sshAddress !== undefined && { address: sshAddress }) };
}

/** Every network that hosts are in. The first one has the VIP. */
export function hostNetworks({ network }: Pick<ClusterConfig, "network">): readonly Cidr[] {
    return [network.hosts, ...(network.additionalHosts ?? [])];
}
