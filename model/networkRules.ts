import { Cidr } from "./address";
import type { ClusterConfig, HostConfig } from "./clusterFields";
import { type ConfigProblem, problem, problemIf } from "./configError";
import { balancerHosts, hostNetworks, nodeHosts, sshAddressOf, sshLogin } from "./hosts";

/** A configured network, with its key. */
interface NamedNetwork {
    readonly path: string;
    readonly cidr: Cidr;
}

function namedNetworks({ network }: ClusterConfig): (NamedNetwork & { readonly key: keyof typeof EXAMPLES })[] {
    const named = (key: keyof typeof EXAMPLES) => ({ key, path: `network.${key}`, cidr: network[key] });
    const additional = (network.additionalHosts ?? []).map((cidr, index) => ({
        ...named("hosts"),
        path: `network.additionalHosts[${index}]`,
        cidr,
    }));
    return [named("hosts"), ...additional, named("pods"), named("services")];
}

/**
 * Checks that every host and the VIP have a usable address in the hosts' network, and that the VIP is not a host's
 * address.
 */
export function addressesInHostNetwork(config: ClusterConfig): ConfigProblem[] {
    const { network, endpoint, hosts } = config;
    const balancers = new Set(balancerHosts(config));
    const networks = namedNetworks(config).filter(({ key }) => key === "hosts");
    const outside = hosts.flatMap((host, index) => {
        const path = `hosts[${index}].address`;
        const own = networks.find(({ cidr }) => cidr.contains(host.address));
        if (own !== undefined && (own.cidr === network.hosts || !balancers.has(host)))
            return unusable(path, host.address, own);
        const why = own === undefined ? "" : "; a load balancer must be in the network of the VIP";
        return [problem(path, `${host.address} is outside network.hosts ${network.hosts}${why}`)];
    });
    if (endpoint.kind === "external") return [...outside, ...externalBalancerProblems({ network, endpoint })];
    const same = hosts.findIndex((host) => host.address === endpoint.address);
    const vipPath = "endpoint.address";
    return [
        ...outside,
        ...problemIf(same >= 0, vipPath, `${endpoint.address} is also hosts[${same}]; write an unused address`),
        ...unusable(vipPath, endpoint.address, { path: "network.hosts", cidr: network.hosts }),
        ...problemIf(
            !network.hosts.contains(endpoint.address),
            vipPath,
            `${endpoint.address} is outside network.hosts ${network.hosts}; a VIP can only move inside it`,
        ),
    ];
}

const LOOPBACK = Cidr.parse("127.0.0.0/8");

/** An external load balancer may be in any network except the loopback, pod and Service networks. */
function externalBalancerProblems({ network, endpoint: { address } }: Pick<ClusterConfig, "network" | "endpoint">) {
    const invalid = (what: string) => [
        problem("endpoint.address", `${address} ${what}; write the address of your load balancer`),
    ];
    if (address === "0.0.0.0" || LOOPBACK.contains(address)) return invalid("is a loopback or unspecified address");
    const inside = (["pods", "services"] as const).find((name) => network[name].contains(address));
    return inside === undefined ? [] : invalid(`is inside network.${inside} ${network[inside]}`);
}

/** The endpoint's name must not be a host's name, or be inside the cluster domain. */
export function nameOfTheEndpoint({ network, endpoint: { name }, hosts }: ClusterConfig): ConfigProblem[] {
    if (name === undefined) return [];
    const invalid = (message: string) => [problem("endpoint.name", message)];
    const same = hosts.findIndex((host) => host.name === name);
    if (same >= 0)
        return invalid(`${name} is also hosts[${same}]; write a name that resolves to the endpoint's address`);
    if (name !== network.domain && !name.endsWith(`.${network.domain}`)) return [];
    return invalid(
        `${name} is inside network.domain ${network.domain}, which the cluster DNS serves; use a name ` +
            "outside that domain",
    );
}

/** No host can have the network address or the broadcast address. */
function unusable(path: string, address: string, network: NamedNetwork): ConfigProblem[] {
    const place = network.cidr.edge(address);
    if (place === undefined) return [];
    const message =
        `${address} is the ${place} address of ${network.path} ${network.cidr}, which cannot be assigned to a host; use ` +
        "another address in that network";
    return [problem(path, message)];
}

/** The host, pod and Service networks must not overlap. */
export function separateNetworks(config: ClusterConfig): ConfigProblem[] {
    const named = namedNetworks(config);
    return named.flatMap(({ path, cidr }, index) =>
        named
            .slice(0, index)
            .filter((other) => cidr.overlaps(other.cidr))
            .map((other) =>
                problem(path, `${cidr} overlaps ${other.path} ${other.cidr}; use a network that does not overlap it`),
            ),
    );
}

/** With `host-gw`, nodes route pod traffic directly to each other, so they must all be in one network. */
export function nodesOnOneLink(config: ClusterConfig): ConfigProblem[] {
    const nodes = nodeHosts(config);
    const used = hostNetworks(config).filter((cidr) => nodes.some(({ address }) => cidr.contains(address)));
    return problemIf(
        config.network.mode === "host-gw" && used.length > 1,
        "network.mode",
        `host-gw needs all nodes in one network, but they are in ${used.join(", ")}; write vxlan`,
    );
}

/** Special-purpose ranges (RFC 6890). No host, pod or Service can use them, and the API rejects them as endpoints. */
const SPECIAL = [
    ["0.0.0.0/8", "a reserved network"],
    ["127.0.0.0/8", "the loopback network"],
    ["169.254.0.0/16", "the link-local network"],
    ["224.0.0.0/4", "the multicast network"],
] as const;
const EXAMPLES = { hosts: "10.0.0.0/24", pods: "10.244.0.0/16", services: "10.96.0.0/12" } as const;

/** No configured network may overlap a special-purpose range. */
export function ordinaryNetworks(config: ClusterConfig): ConfigProblem[] {
    return namedNetworks(config).flatMap(({ key, path, cidr }) => {
        const special = SPECIAL.find(([range]) => Cidr.parse(range).overlaps(cidr));
        if (special === undefined) return [];
        const relation = cidr.prefix < Cidr.parse(special[0]).prefix ? "overlaps" : "is inside";
        return [problem(path, `${cidr} ${relation} ${special.join(", ")}; write for example ${EXAMPLES[key]}`)];
    });
}

/** The prefix length of each node's pod subnet: the default of kube-controller-manager's --node-cidr-mask-size-ipv4. */
export const NODE_PREFIX = 24;
/**
 * kube-controller-manager allocates at most 2^16 subnets, so kubeadm rejects a larger pod network (cmd/kubeadm,
 * ValidatePodSubnetNodeMask).
 */
const WIDEST_PODS = 8;

/** The prefix length of the smallest pod network that has a subnet for each of `nodes` nodes. */
export function podPrefixFor(nodes: number): number {
    return NODE_PREFIX - Math.ceil(Math.log2(Math.max(nodes, 1)));
}

/** The pod network needs a subnet for every node, unless the user's own CNI plugin allocates the addresses. */
export function roomForNodes({ network: { pods, mode }, hosts }: ClusterConfig): ConfigProblem[] {
    const invalid = (message: string) => [problem("network.pods", `${pods} ${message}`)];
    if (pods.prefix < WIDEST_PODS)
        return invalid(`is larger than Kubernetes can allocate; write a /${WIDEST_PODS} or smaller`);
    const nodes = nodeHosts({ hosts }).length;
    const needed = podPrefixFor(nodes);
    if (pods.prefix > NODE_PREFIX) {
        return invalid(`is smaller than the /${NODE_PREFIX} that each node needs; write a /${needed} or bigger`);
    }
    const capacity = 2 ** (NODE_PREFIX - pods.prefix);
    if (mode === "none" || nodes <= capacity) return [];
    return invalid(
        `has capacity for ${capacity} node${capacity === 1 ? "" : "s"}, at a /${NODE_PREFIX} each, but there are ` +
            `${nodes}; write a /${needed} or bigger; in an existing cluster, where it cannot change, remove ` +
            `${nodes - capacity} node${nodes - capacity === 1 ? "" : "s"}`,
    );
}

/**
 * The Service network needs a tenth address for CoreDNS, and kubeadm accepts at most 2^20 addresses (cmd/kubeadm,
 * ValidateServiceSubnetSize).
 */
export function roomForServices({ network: { services } }: ClusterConfig): ConfigProblem[] {
    if (services.prefix > 28) {
        const message = `${services} has no tenth address, which CoreDNS needs; write a /28 or bigger, for example 10.96.0.0/16`;
        return [problem("network.services", message)];
    }
    if (services.prefix >= 12) return [];
    return [problem("network.services", `${services} is larger than Kubernetes can allocate; write a /12 or smaller`)];
}

/** Hosts behind a NAT may share an SSH address, each with its own port. */
export function ownSshAddresses(config: ClusterConfig): ConfigProblem[] {
    const target = (host: HostConfig) => `${sshAddressOf(host)}:${sshLogin(config, host).port}`;
    return config.hosts.flatMap((host, index) => {
        if (host.sshAddress === undefined) return [];
        const path = `hosts[${index}].sshAddress`;
        if (config.endpoint.kind !== "external" && host.sshAddress === config.endpoint.address)
            return [
                problem(path, `${host.sshAddress} is the VIP, which moves between hosts; write the host's own address`),
            ];
        const other = config.hosts.find((each) => each !== host && target(each) === target(host));
        if (other === undefined) return [];
        return [problem(path, `${target(host)} is also the SSH server of ${other.name}; each host needs its own`)];
    });
}
