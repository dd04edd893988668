import { type ClusterConfig, type HostConfig, balancerHosts } from "../../model/clusterConfig";
import { PORTS, STATUS_PORT, programPorts } from "../../model/ports";
import { type HostFile, LIBRARY_DIRECTORY, loadScript } from "../hostScript";

const RULES_FILE = `${LIBRARY_DIRECTORY}/firewall.nft`;
/** A dedicated table, so that other rules are untouched, and a reset can delete it as a whole. */
const TABLE = "inet quorate";
/** VRRP's number among IP protocols (IANA). nft calls it by name only where /etc/protocols does. */
const VRRP = 112;
/** Health and metrics endpoints that have no authentication, and may listen on every address. */
const UNAUTHENTICATED: readonly number[] = [STATUS_PORT, PORTS.etcdMetrics, PORTS.proxyMetrics, PORTS.proxyHealth];

/**
 * The shell that loads the rules of {@link packetFilterFiles}, now and at every boot. A step runs it before its own
 * work.
 */
export function packetFilterBody(): string {
    return loadScript(__dirname, "packetFilter.sh");
}

/** The rules, and what loads them at every boot and after a flush. */
export function packetFilterFiles(rules: string): readonly HostFile[] {
    return [
        { path: RULES_FILE, mode: "0644", content: rules },
        { path: "/etc/systemd/system/quorate-firewall.service", mode: "0644", content: PACKET_FILTER_UNIT },
        dropIn("quorate-firewall", RULES_FILE),
    ];
}

/**
 * A load balancer's rules: accept VRRP only from the other load balancers (TRAPS 75). They send with a TTL of 255,
 * which every router decrements (RFC 9568, 5.1.1.3; RFC 5082), so a packet that a node forwarded for a pod is dropped
 * even with a forged source.
 *
 * This does not stop a host on the same network that takes a load balancer's address. It could take the VIP without
 * VRRP, too; only the switch can prevent that.
 */
export function balancerRules(self: HostConfig, config: ClusterConfig): string {
    const peers = balancerHosts(config).filter(({ name }) => name !== self.name);
    const addresses = addressesOf(peers);
    const fromPeers = addresses === "" ? [] : [`ip protocol ${VRRP} ip saddr { ${addresses} } ip ttl 255 accept`];
    return table({
        "vrrp-in": { hook: "input", rules: [...fromPeers, `meta l4proto ${VRRP} drop`] },
        "vip-in": vipChain(config),
    });
}

/**
 * A node's rules: drop all VRRP from pods. VRRP is never routed, so the first rule drops nothing legitimate, whatever
 * the pod network. Pods on the host network cannot send it to the load balancers either. The host's other VRRP is
 * unaffected.
 */
export function nodeRules(config: ClusterConfig): string {
    const addresses = addressesOf(balancerHosts(config));
    const toBalancers: Chain = { hook: "output", rules: [`ip protocol ${VRRP} ip daddr { ${addresses} } drop`] };
    return table({
        "vrrp-from-pods": { hook: "forward", rules: [`meta l4proto ${VRRP} drop`] },
        "vrrp-to-node": { hook: "input", rules: [`iifname "cni0" meta l4proto ${VRRP} drop`] },
        ...(addresses !== "" && { "vrrp-to-balancers": toBalancers }),
    });
}

/**
 * The combined rules for a node that is also a load balancer, identical on all of them. A packet to itself arrives over
 * loopback, and the kernel accepts none with the host's own address from elsewhere. VRRP from a pod on the host network
 * cannot be told from keepalived's, but such a pod controls its host anyway.
 */
export function balancingNodeRules(config: ClusterConfig): string {
    const addresses = addressesOf(balancerHosts(config));
    return table({
        "vrrp-from-pods": { hook: "forward", rules: [`meta l4proto ${VRRP} drop`] },
        "vrrp-in": {
            hook: "input",
            rules: [
                `iifname { "lo", "cni0" } meta l4proto ${VRRP} drop`,
                `ip protocol ${VRRP} ip saddr { ${addresses} } ip ttl 255 accept`,
                `meta l4proto ${VRRP} drop`,
            ],
        },
        "vip-in": vipChain(config),
    });
}

/**
 * Closes the unauthenticated ports on the VIP, which clients beyond the hosts' network reach. Binding them to other
 * addresses would take a restart of Pound, and hosts may be scraped on any of theirs.
 */
function vipChain(config: ClusterConfig): Chain {
    const used = balancerHosts(config).flatMap((host) => programPorts(config, host));
    const ports = UNAUTHENTICATED.filter((port) => used.includes(port)).join(", ");
    return { hook: "input", rules: [`ip daddr ${config.endpoint.address} tcp dport { ${ports} } drop`] };
}

const addressesOf = (hosts: readonly HostConfig[]) => hosts.map(({ address }) => address).join(", ");

interface Chain {
    readonly hook: "input" | "forward" | "output";
    readonly rules: readonly string[];
}

/**
 * Replaces the table in one transaction. Its chains run before others at the same hook, which still see accepted
 * packets.
 */
function table(chains: Readonly<Record<string, Chain>>): string {
    const lines = Object.entries(chains).map(
        ([name, { hook, rules }]) => `    chain ${name} {
        type filter hook ${hook} priority -10; policy accept;
${rules.map((rule) => `        ${rule}\n`).join("")}    }\n`,
    );
    return `table ${TABLE}\ndelete table ${TABLE}\ntable ${TABLE} {\n${lines.join("")}}\n`;
}

/**
 * Loads the rules early, before any service listens. nftables.service flushes the whole ruleset when it starts, stops
 * or reloads, so the rules are loaded after it and again each time: `PartOf` propagates a stop or restart, and
 * `WantedBy` a start after a stop.
 */
function unit(description: string, rulesFile: string): string {
    return `[Unit]
Description=${description}
DefaultDependencies=no
Wants=network-pre.target
After=local-fs.target systemd-modules-load.service nftables.service
Before=network-pre.target keepalived.service containerd.service kubelet.service shutdown.target
Conflicts=shutdown.target
PartOf=nftables.service
ReloadPropagatedFrom=nftables.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=nft -f ${rulesFile}
ExecReload=nft -f ${rulesFile}

[Install]
WantedBy=multi-user.target nftables.service
`;
}

/** For nftables.service. Its first start flushes the rules while their unit is active, so `WantedBy` starts nothing. */
function dropIn(name: string, rulesFile: string): HostFile {
    const content = `[Service]\nExecStartPost=-nft -f ${rulesFile}\n`;
    return { path: `/etc/systemd/system/nftables.service.d/${name}.conf`, mode: "0644", content };
}

/** The unit that loads the rules of {@link packetFilterFiles}. */
export const PACKET_FILTER_UNIT = unit("quorate's packet filter", RULES_FILE);

/** The firewall has its own table, so that a reload of the rules for VRRP keeps its record of blocked sources. */
export const FIREWALL_TABLE = "quorate-ports";
/** Where a host keeps the rules of firewallRules.ts. */
export const FIREWALL_RULES_FILE = `${LIBRARY_DIRECTORY}/ports.nft`;
/** The unit that loads them. */
export const FIREWALL_UNIT = unit("quorate's firewall for the cluster's own ports", FIREWALL_RULES_FILE);
/** Loads them again when nftables.service first starts. */
export const FIREWALL_DROP_IN = dropIn("quorate-ports", FIREWALL_RULES_FILE);
