import { nodeSettingsOf } from "../../model/cluster/nodeSettings";
import { hasFirewall } from "../../model/cluster/security";
import { takesSnapshots } from "../../model/cluster/snapshots";
import { type ClusterConfig, type HostConfig, balancerHosts, etcdHosts } from "../../model/clusterConfig";
import { isNode } from "../../model/hosts";
import { loadScript, type ShellSettings } from "../hostScript";

const NODE_PACKAGES = ["socat", "conntrack", "ethtool", "iptables", "nftables", "curl", "tar", "openssl"];
const BALANCER_PACKAGES = ["haproxy", "keepalived", "nftables", "socat", "curl"];
const ETCD_PACKAGES = ["curl", "tar", "openssl"];

/** Older versions lack the exporter and the health check syntax that quorate uses. */
const OLDEST_HAPROXY = "2.6";

/** The function `missing_packages`, which the preflight checks and the installation share. */
export const MISSING_PACKAGES = loadScript(__dirname, "missingPackages.sh");

/** The packages that a host needs to compress, encrypt and upload snapshots; each has a binary of its name. */
function snapshotPackages(config: Pick<ClusterConfig, "snapshots">, host: HostConfig): readonly string[] {
    if (host.role !== "control-plane" || !takesSnapshots(config)) return [];
    return ["zstd", "age", ...(config.snapshots.stores.length === 0 ? [] : ["rclone"])];
}

/** The settings of {@link MISSING_PACKAGES}. */
export function packageSettings(config: ClusterConfig, host: HostConfig): ShellSettings {
    const { artifacts, endpoint } = config;
    const balances = balancerHosts(config).includes(host);
    const packages = [
        ...(isNode(host) ? NODE_PACKAGES : []),
        ...(balances ? BALANCER_PACKAGES : []),
        ...(balances && endpoint.kind === "pound" ? ["pound", "openssl"] : []),
        ...(isNode(host) && endpoint.localBalancer ? ["haproxy"] : []),
        ...(etcdHosts(config).includes(host) ? ETCD_PACKAGES : []),
        ...(hasFirewall(config) ? ["nftables"] : []),
        ...(host.role !== "load-balancer" && artifacts.source !== "bundle" ? ["ca-certificates"] : []),
        ...snapshotPackages(config, host),
        ...(nodeSettingsOf(config, host).packages ?? []),
    ];
    return {
        packages: [...new Set(packages)],
        runc_bundle: isNode(host) && artifacts.source === "bundle" ? artifacts.directory : "",
        oldest_haproxy: balances ? OLDEST_HAPROXY : "0",
    };
}
