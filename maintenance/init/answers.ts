import * as ipaddr from "ipaddr.js";
import type { ClusterConfigInput, Role } from "../../model/clusterConfig";
import { isNode } from "../../model/hosts";
import { newClusterVersions } from "../../steps/artifacts/newestVersions";
import { networksFor } from "./networks";

/** Said of load balancers instead of hosts: they run on the control planes. */
export const ON_CONTROL_PLANES = "control-planes";

/** What a person says about a new cluster, in their own writing; "" where they say nothing. */
export interface Answers {
    readonly stack: string;
    readonly name: string;
    /** Hosts with blanks or commas between, each `[NAME=]ADDRESS[@SSH_ADDRESS]`; of load balancers also {@link ON_CONTROL_PLANES}. */
    readonly loadBalancers: string;
    readonly controlPlanes: string;
    readonly workers: string;
    /** What clients dial: a free address for the load balancers, or that of a load balancer of one's own. */
    readonly endpoint: string;
    readonly network: string;
    readonly sshUser: string;
    readonly sshPort: string;
}

export interface NamedHost {
    readonly name: string;
    readonly address: string;
    readonly sshAddress?: string;
    /** Members of etcd run on the control planes. */
    readonly role: Exclude<Role, "etcd">;
}

/** Hosts without a name get that of their role and a number: lb1, cp1, w1. */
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
        // USER@ADDRESS stays whole, so that its error quotes all of it.
        const [, address = addresses, sshAddress] = /^([\d.]+)@(.*)$/.exec(addresses) ?? [];
        return { name, address, ...(sshAddress !== undefined && { sshAddress }), role };
    });
}

/** The smallest network of 256 addresses or more that holds all of these; "" when none does. */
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
 * The cluster as it stands in a stack's file. Without load balancers the endpoint is one of the user's own, and without
 * workers pods run on the control planes: nothing would run otherwise.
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
    if (haveHosts) return { ingress: [SKIPPER] };
    if (loadBalancers !== ON_CONTROL_PLANES) return { kind: "external" };
    // API server and ingress proxy have their usual ports on the same hosts, or would have.
    return { placement: "control-planes", port: 8443, ingress: [{ ...SKIPPER, targetPort: 8080 }] };
}

/** The way to the ingress proxy that quorate's own stack of workloads installs. */
const SKIPPER = { name: "ingress-http", port: 80, protocol: "http", checkPath: "/kube-system/healthz" } as const;
