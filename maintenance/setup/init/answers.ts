import * as ipaddr from "ipaddr.js";
import { Cidr } from "../../../model/address";
import { networkSchema } from "../../../model/cluster/network";
import type { ClusterConfigInput, Role } from "../../../model/clusterConfig";
import { isNode } from "../../../model/hosts";
import { podPrefixFor } from "../../../model/networkRules";
import { newClusterVersions } from "../../../steps/artifacts/newestVersions";

/** The answer, in place of a list of hosts, that puts the load balancers on the control planes. */
export const ON_CONTROL_PLANES = "control-planes";

/** The answer that clears a list of hosts, or declines a store. */
export const NONE = "none";

/** The user's answers about a new cluster, as typed; "" where there is none. */
export interface Answers {
    readonly stack: string;
    readonly name: string;
    /**
     * Hosts separated by spaces or commas, each `[NAME=]ADDRESS[@SSH_ADDRESS]`. Here also {@link ON_CONTROL_PLANES}.
     */
    readonly loadBalancers: string;
    readonly controlPlanes: string;
    readonly workers: string;
    /** The address that clients connect to: an unused one for the VIP, or that of an external load balancer. */
    readonly endpoint: string;
    readonly network: string;
    readonly sshUser: string;
    readonly sshPort: string;
    /** A URL, or {@link NONE}. */
    readonly snapshotStore: string;
}

export interface NamedHost {
    readonly name: string;
    readonly address: string;
    readonly sshAddress?: string;
    /** There is no `etcd` role here: etcd runs on the control planes. */
    readonly role: Exclude<Role, "etcd">;
}

/** The hosts in the answers. Those without a name are numbered by role: lb1, cp1, w1. */
export function hostsOf(answers: Pick<Answers, "loadBalancers" | "controlPlanes" | "workers">): readonly NamedHost[] {
    return [
        ...(answers.loadBalancers === ON_CONTROL_PLANES ? [] : hostsIn(answers.loadBalancers, "load-balancer", "lb")),
        ...hostsIn(answers.controlPlanes, "control-plane", "cp"),
        ...hostsIn(answers.workers, "worker", "w"),
    ];
}

function hostsIn(text: string, role: NamedHost["role"], prefix: string): NamedHost[] {
    const words = text.split(/[\s,]+/).filter((word) => word !== "");
    return words.map((word, index) => {
        const [addresses = "", name = `${prefix}${index + 1}`] = word.split("=", 2).reverse();
        // USER@ADDRESS is not split, so that its error quotes all of it.
        const [, address = addresses, sshAddress] = /^([\d.]+)@(.*)$/.exec(addresses) ?? [];
        return { name, address, ...(sshAddress !== undefined && { sshAddress }), role };
    });
}

/** The smallest network, /24 or larger, that contains all these addresses; "" if there is none. */
export function commonNetwork(addresses: readonly string[]): string {
    const known = addresses
        .filter((address) => ipaddr.IPv4.isValidFourPartDecimal(address))
        .map((address) => ipaddr.IPv4.parse(address));
    const [first] = known;
    if (first === undefined) return "";
    for (let prefix = 24; prefix >= 8; prefix -= 1) {
        if (!known.every((address) => address.match(first, prefix))) continue;
        return `${ipaddr.IPv4.networkAddressFromCIDR(`${first.toString()}/${prefix}`).toString()}/${prefix}`;
    }
    return "";
}

/**
 * The cluster configuration for the stack file. Without load balancers, the endpoint is external. Without workers, pods
 * run on the control planes.
 */
export function clusterOf(answers: Answers, hostKeyOf: (host: NamedHost) => string): ClusterConfigInput {
    const hosts = hostsOf(answers);
    const has = (role: Role) => hosts.some((host) => host.role === role);
    return {
        name: answers.name,
        versions: newClusterVersions(),
        hosts: hosts.map((host) => ({ ...host, hostKey: hostKeyOf(host) })),
        ssh: { user: answers.sshUser, port: Number(answers.sshPort) },
        endpoint: { address: answers.endpoint, ...balancersOf(answers, has("load-balancer")) },
        network: networksFor(answers.network, hosts.filter(isNode).length),
        artifacts: { source: "release" },
        ...(!has("worker") && { schedulePodsOnControlPlanes: true }),
    };
}

function balancersOf({ loadBalancers }: Answers, haveHosts: boolean): Omit<ClusterConfigInput["endpoint"], "address"> {
    if (haveHosts) return { ingress: [HTTP, HTTPS] };
    if (loadBalancers !== ON_CONTROL_PLANES) return { kind: "external" };
    // The API server and the load balancers already use the usual ports on these hosts.
    const ingress = [
        { ...HTTP, targetPort: 8080 },
        { ...HTTPS, targetPort: 8444 },
    ];
    return { placement: "control-planes", port: 8443, ingress };
}

/** The ingress settings for Skipper, which quorate's workloads stack installs. */
const HTTP = { name: "ingress-http", port: 80, protocol: "http", checkPath: "/kube-system/healthz" } as const;
const HTTPS = { name: "ingress-https", port: 443, protocol: "tcp" } as const;

/** The private address ranges (RFC 1918). */
const PRIVATE = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"].map((text) => Cidr.parse(text));

/**
 * The `network` settings for hosts in this network. Pod and Service networks are set only if the default overlaps the
 * hosts' network or is too small for the nodes. An invalid host network is left to the configuration's validation.
 */
export function networksFor(hosts: string, nodes: number): ClusterConfigInput["network"] {
    const parsed = networkSchema.safeParse({ hosts });
    if (!parsed.success) return { hosts };
    const usual = parsed.data;
    // Place the larger network first, because it fits in fewer places.
    const services = freeNetwork(usual.services, [usual.hosts]);
    const prefix = podPrefixFor(nodes);
    const larger = prefix < usual.pods.prefix ? privateNetworks(prefix) : [];
    const pods = freeNetwork(larger.find((network) => network.overlaps(usual.pods)) ?? usual.pods, [
        usual.hosts,
        services,
    ]);
    return {
        hosts,
        ...(pods !== usual.pods && { pods: pods.toString() }),
        ...(services !== usual.services && { services: services.toString() }),
    };
}

/**
 * The default network, or else the next private one of its size that overlaps none of these. The default if none is
 * free.
 */
function freeNetwork(usual: Cidr, taken: readonly Cidr[]): Cidr {
    const all = privateNetworks(usual.prefix);
    const first = all.findIndex((network) => network.overlaps(usual));
    const inTurn = [usual, ...all.slice(first + 1), ...all.slice(0, first)];
    return inTurn.find((network) => !taken.some((other) => network.overlaps(other))) ?? usual;
}

function privateNetworks(prefix: number): readonly Cidr[] {
    return PRIVATE.flatMap((range) => networksIn(range, prefix));
}

function networksIn(range: Cidr, prefix: number): readonly Cidr[] {
    const count = prefix < range.prefix ? 0 : 2 ** (prefix - range.prefix);
    const size = 2 ** (32 - prefix);
    return Array.from({ length: count }, (_, index) => Cidr.parse(`${range.addressAt(index * size)}/${prefix}`));
}
