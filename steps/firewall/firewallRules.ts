import { hasOwnCni } from "../../model/cluster/network";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { hostNetworks, isNode, sshLogin } from "../../model/hosts";
import { familyOf } from "../../model/ipFamily";
import { PORTS, programPorts } from "../../model/ports";
import { servedPorts } from "../host/hostPorts";
import { podInterfaces } from "../host/prepareScript";
import { FIREWALL_TABLE } from "../packetFilter/packetFilter";

/** The table that records what the firewall would block. */
export const TRIAL_TABLE = "quorate-ports-trial";

/** flannel's default. */
const VXLAN_PORT = 8472;
/** After ufw (0) and firewalld (10), so that only sources that the host's own firewall accepts are recorded. */
const INPUT_PRIORITY = 20;
/** After conntrack (-200), and before DNAT (-100) replaces a Service's address. */
const PREROUTING_PRIORITY = -120;

/**
 * The sources of the last hour, with a packet counter. `typeof` is essential: a set that nft 1.1.3 creates with `type`
 * crashes the older nft of kube-proxy and Calico (kubernetes#136786).
 */
const SETS = ["ip", "ip6"].map(
    (family) =>
        `    set blocked-${family} { typeof ${family} saddr; flags dynamic, timeout; timeout 1h; size 4096; }\n`,
);

/**
 * The rules that close the cluster's own ports, and a node's routes to pods and Services, to all but the trusted
 * networks. They name no host. A host that is not a node gets no rule that would turn on conntrack.
 * @param mode a `trial` blocks nothing, and records only what the rules in force accept
 */
export function firewallRules(host: HostConfig, config: ClusterConfig, mode: "enforce" | "trial"): string {
    const isTrial = mode === "trial";
    const table = `inet ${isTrial ? TRIAL_TABLE : FIREWALL_TABLE}`;
    const hook = (name: string, priority: number) =>
        `type filter hook ${name} priority ${priority + Number(isTrial)}; policy accept;`;
    const close = (match: string, verdict: string) => [
        `${match} jump screen`,
        ...(isTrial ? [] : [`${match} ${verdict}`]),
    ];
    const { mode: networkMode, pods, services } = config.network;
    const input = [
        hook("input", INPUT_PRIORITY),
        // A NodePort or a host port may lead to any port of the node.
        ...(isNode(host) ? ["ct status dnat accept"] : []),
        // With a reset, a host in a new network passes its preflight checks before the others trust that network.
        ...close(`tcp dport { ${closedPorts(host, config).join(", ")} }`, "reject with tcp reset"),
        ...(isNode(host) && networkMode === "vxlan" ? close(`udp dport ${VXLAN_PORT}`, "drop") : []),
    ];
    const prerouting = [
        hook("prerouting", PREROUTING_PRIORITY),
        // An address of the host itself, such as the one for SSH, may be inside these networks.
        "fib daddr type local accept",
        ...close(`ip daddr ${services}`, "drop"),
        // Another CNI plugin may route clients' packets to pods, as with direct server return.
        ...(hasOwnCni(config) ? [] : close(`ip daddr ${pods}`, "drop")),
    ];
    const chains = [
        chain("screen", screen(host, config)),
        chain("ports", input),
        ...(isNode(host) ? [chain("routes", prerouting)] : []),
    ];
    return `table ${table}\ndelete table ${table}\ntable ${table} {\n${[...SETS, ...chains].join("")}}`;
}

/** Accepts a trusted packet, and records any other. Each network has its own rule, because they may overlap. */
function screen(host: HostConfig, config: ClusterConfig): readonly string[] {
    const networks = [...hostNetworks(config), config.network.pods, ...(config.security?.allowFrom ?? [])].map(String);
    return [
        ...(isNode(host) ? ["ct direction reply accept", "ct state related accept"] : []),
        ...["lo", ...(isNode(host) ? podInterfaces(config) : [])].map((name) => `iifname "${name}" accept`),
        ...networks.map((network) => `${familyOf(network) === "IPv6" ? "ip6" : "ip"} saddr ${network} accept`),
        "update @blocked-ip { ip saddr counter }",
        "update @blocked-ip6 { ip6 saddr counter }",
    ];
}

/** The TCP ports of the cluster's components, without those for its clients and for SSH. */
function closedPorts(host: HostConfig, config: ClusterConfig): readonly number[] {
    const proxy = isNode(host) ? config.kubeProxy?.extraConfig : undefined;
    const moved = ["healthzBindAddress", "metricsBindAddress"].flatMap(
        (field) => /:(\d+)$/.exec(String(proxy?.[field]))?.[1] ?? [],
    );
    const open = [PORTS.apiServer, sshLogin(config, host).port, ...servedPorts(config, host)];
    return [...new Set([...programPorts(config, host), ...moved.map(Number)])].filter((port) => !open.includes(port));
}

function chain(name: string, lines: readonly string[]): string {
    return `    chain ${name} {\n${lines.map((line) => `        ${line}\n`).join("")}    }\n`;
}
