import { type ClusterConfig, type HostConfig, nodeHosts } from "../../model/clusterConfig";
import { flannelObjects } from "../../steps/network/flannel";
import { ipv6Address, labNetwork } from "../topology";
import { onHost, putFile } from "./hostShell";
import type { Part } from "./part";

/** The pods' IPv6 network. */
export const IPV6_PODS = "fd10:244::/56";
const SERVICES = "10.96.0.0/12,fd10:96::/112";

/** The worker whose primary address is IPv6, so that its pods' is too, and which the load balancers reach over IPv6. */
export const IPV6_FIRST = "w2";

const SYSCTL_FILE = "/etc/sysctl.d/k8s-ipv6.conf";

/** Commands that prepare a node for IPv6. */
export const FORWARD_IPV6 = `${putFile(SYSCTL_FILE, "net.ipv6.conf.all.forwarding = 1")}
sysctl --quiet --load=${SYSCTL_FILE}`;

/** Pods and Services get both address families, with IPv4 first. */
export const dualStack: Part = {
    async beforeInit({ config }) {
        await Promise.all(nodeHosts(config).map((host) => onHost(host, FORWARD_IPV6)));
        return {
            cluster: { networking: { podSubnet: `${config.network.pods},${IPV6_PODS}`, serviceSubnet: SERVICES } },
        };
    },
};

/** A node's addresses, with the primary one first. */
export function nodeAddresses({ name, address }: HostConfig): string[] {
    return name === IPV6_FIRST ? [ipv6Address(address), address] : [address, ipv6Address(address)];
}

/** The objects of quorate's flannel, changed for both families. */
export function dualStackFlannel(config: ClusterConfig): object[] {
    const text = JSON.stringify(flannelObjects(config), (key, value: unknown) => {
        // With an address, flannel finds its interface only if that is IPv4.
        if (value === "--iface=$(HOST_IP)") return `--iface=${labNetwork.hostInterface}`;
        if (key !== "net-conf.json") return value;
        return JSON.stringify({ ...(JSON.parse(String(value)) as object), EnableIPv6: true, IPv6Network: IPV6_PODS });
    });
    return JSON.parse(text) as object[];
}
