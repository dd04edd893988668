import { hasOwnCni } from "../../model/cluster/network";
import { nodeSettingsOf } from "../../model/cluster/nodeSettings";
import { hasKubeProxy } from "../../model/cluster/kubeProxy";
import { optionalAddons } from "../../model/cluster/security";
import { type ClusterConfig, type HostConfig, balancerHosts, etcdHosts } from "../../model/clusterConfig";
import { isNode } from "../../model/hosts";
import { Version } from "../../model/version";
import { type HostFile, type HostScript, LIBRARY_DIRECTORY, loadScript, stepLibrary } from "../hostScript";
import { PACKAGE_MANAGER } from "../packages/packageState";
import { proxyEnvironment } from "../proxy";
import { NODE_MODULES } from "./acceptScript";
import { MISSING_PACKAGES, packageSettings } from "./hostPackages";

/** The sysctls that a host has by its role. */
export const SYSCTL_FILE = "/etc/sysctl.d/90-quorate.conf";

/** The reset as it is installed. It loads no other file, because it deletes them. */
export const RESET_SCRIPT = ["#!/bin/bash", PACKAGE_MANAGER, loadScript(__dirname, "reset.sh")].join("\n");

const PARTS = ["prepare.sh", "automaticUpdates.sh", "networkManagers.sh"];

/** flannel's interfaces, and those of Calico and Cilium. */
const POD_INTERFACES = ["cni0", "flannel.1"];
const OTHER_POD_INTERFACES = ["cali*", "tunl*", "vxlan.calico", "wireguard.cali", "cilium_*", "lxc*"];

/** A node's interfaces to pods, which NetworkManager must leave alone and the firewall trusts. A name may end in `*`. */
export function podInterfaces(config: ClusterConfig): readonly string[] {
    return [...POD_INTERFACES, ...(hasOwnCni(config) ? OTHER_POD_INTERFACES : [])];
}

/** By minor version, the first kube-proxy known to have an nft that reads the sets of nft 1.1.3 (kubernetes#140405). */
const NFT_FIXED_IN: Readonly<Record<number, string>> = { 34: "1.34.10", 35: "1.35.8", 36: "1.36.3" };

/** The release that fixes that, if this one needs it. */
export function nftFixFor(kubernetes: Version): string | undefined {
    const fix = NFT_FIXED_IN[kubernetes.minor];
    return fix !== undefined && kubernetes.compare(Version.parse(fix)) < 0 ? fix : undefined;
}

const NODE_SYSCTLS = {
    "net.ipv4.ip_forward": 1,
    "net.bridge.bridge-nf-call-iptables": 1,
    "net.netfilter.nf_conntrack_max": 524288,
    "fs.inotify.max_user_instances": 8192,
    "fs.inotify.max_user_watches": 1048576,
    "vm.overcommit_memory": 1,
    "kernel.panic": 10,
};
/** kube-proxy's defaults, by its field. The kernel drops a half-closed connection after 60 s (kubernetes#32551). */
const CONNTRACK_TIMEOUTS = {
    tcpCloseWaitTimeout: ["net.netfilter.nf_conntrack_tcp_timeout_close_wait", 3600],
    tcpEstablishedTimeout: ["net.netfilter.nf_conntrack_tcp_timeout_established", 86400],
} as const;
/**
 * The sysctls of a dedicated load balancer. On a node, the wide port range would let an outgoing connection occupy a
 * component's port or a NodePort.
 */
const BALANCER_SYSCTLS = { "net.ipv4.ip_nonlocal_bind": 1, "net.ipv4.ip_local_port_range": "1024 65000" };

/**
 * A host's second step, after the preflight checks: sets up the operating system, and installs the shell library and
 * the reset script.
 */
export function renderPrepare(host: HostConfig, config: ClusterConfig): HostScript {
    const node = isNode(host);
    const balances = balancerHosts(config).includes(host);
    const hasPound = balances && config.endpoint.kind === "pound";
    const runsOwnCni = node && hasOwnCni(config);
    const keepsEtcd = etcdHosts(config).includes(host);
    const hasOwnBalancer = node && config.endpoint.localBalancer;
    const { kubernetes } = config.versions;
    const policies = optionalAddons(config).find(({ name }) => name === "kube-network-policies");
    const modules = node ? NODE_MODULES : [];
    const sysctls = { ...(balances && !node && BALANCER_SYSCTLS), ...(node && nodeSysctls(config, host)) };
    const sysctlLines = Object.entries(sysctls).map(([key, value]) => `${key} = ${value}`);
    return {
        step: "prepare",
        hasBaseline: true,
        bringsLibrary: true,
        settings: {
            balances,
            keeps_etcd: keepsEtcd,
            proxy: proxyEnvironment(config),
            is_node: node,
            unmanaged: (node ? podInterfaces(config) : POD_INTERFACES)
                .map((name) => `interface-name:${name}`)
                .join(","),
            address: host.address,
            nft_fix: node && hasKubeProxy(config) ? (nftFixFor(kubernetes) ?? "") : "",
            network_policy: node && policies?.isEnabled ? (policies.isExplicit ? "required" : "wanted") : "",
            ...packageSettings(config, host),
            held: [
                ...(balances || hasOwnBalancer ? ["haproxy"] : []),
                ...(balances ? ["keepalived"] : []),
                ...(hasPound ? ["pound"] : []),
                ...(node ? ["containerd", "kubelet", "kubeadm", "kubectl"] : []),
            ],
            modules,
            sysctl_file: SYSCTL_FILE,
        },
        files: [
            // The reset script comes first, so that everything else can be removed again.
            { path: `${LIBRARY_DIRECTORY}/reset`, mode: "0755", content: RESET_SCRIPT },
            { path: `${LIBRARY_DIRECTORY}/steps.sh`, mode: "0644", content: stepLibrary() },
            fileOfLines("/var/lib/quorate/network", [
                `pods=${config.network.pods}`,
                ...(runsOwnCni ? ["cni=own"] : []),
            ]),
            // The proxy variables for `quorate upgrade`, which runs package managers and kubeadm.
            { path: "/var/lib/quorate/proxy", mode: "0600", content: proxyEnvironment(config).join("\n") },
            fileOfLines(SYSCTL_FILE, sysctlLines),
            ...(modules.length === 0 ? [] : [fileOfLines("/etc/modules-load.d/quorate.conf", modules)]),
        ],
        body: [MISSING_PACKAGES, PACKAGE_MANAGER, ...PARTS.map((part) => loadScript(__dirname, part))].join("\n"),
    };
}

/** A node's sysctls, except those that the step `kernel` or kube-proxy overrides. */
function nodeSysctls(config: ClusterConfig, host: HostConfig): Record<string, number> {
    const own = nodeSettingsOf(config, host).sysctls ?? {};
    const ofProxy = (config.kubeProxy?.extraConfig?.["conntrack"] ?? {}) as Readonly<Record<string, unknown>>;
    const timeouts = Object.entries(CONNTRACK_TIMEOUTS).flatMap(([field, sysctl]) => (ofProxy[field] ? [] : [sysctl]));
    return Object.fromEntries(
        [...Object.entries(NODE_SYSCTLS), ...timeouts].filter(([key, value]) => Number(own[key] ?? value) === value),
    );
}

function fileOfLines(path: string, lines: readonly string[]): HostFile {
    return { path, mode: "0644", content: lines.map((line) => `${line}\n`).join("") };
}
