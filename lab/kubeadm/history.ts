import type { HostConfig } from "../../model/clusterConfig";
import { machineCgroups } from "../hosts/cgroups";
import { findHost, labNetwork } from "../topology";
import { IPV6_PODS } from "./dualStack";
import {
    ensureHistoryLayer,
    NETWORK_PACKAGE,
    SITE_REPOSITORY,
    VENDOR_PACKAGE,
    VENDOR_REPOSITORY,
} from "./historyLayer";
import { aptInstall, onHost, putFile } from "./hostShell";
import { CONTAINERD_VARIABLES } from "./nodes";
import type { Part } from "./part";

/** The hosts that get a firewall or a slow boot. */
export const HISTORY = { ufw: ["w1", "lb2"], firewalld: ["cp3"], slowBoot: ["w2"] } as const;
/** How long the slow host stays unreachable in each boot. */
export const SLOW_BOOT_SECONDS = 65;
/** The vendor's key as the hosts have it: expired. */
export const VENDOR_KEYRING = "/etc/apt/keyrings/vendor.asc";

/** These open an SSH connection for each command, so ufw exempts them: the lab's machine, and the spare hosts of its tests. */
const UNLIMITED = [labNetwork.gateway, findHost("bastion").address, findHost("cp5").address];

const SITE_SOURCE = `install -D -m 0644 ${SITE_REPOSITORY}/Release.key /etc/apt/keyrings/site.asc
echo 'deb [signed-by=/etc/apt/keyrings/site.asc] file:${SITE_REPOSITORY} ./' >/etc/apt/sources.list.d/site.list`;

/** Installs old versions of two packages, and then replaces the vendor's repository key with an expired one. */
const OLD_PACKAGES = `${SITE_SOURCE}
install -m 0644 ${VENDOR_REPOSITORY}/Release.key ${VENDOR_KEYRING}
echo 'deb [signed-by=${VENDOR_KEYRING}] file:${VENDOR_REPOSITORY} ./' >/etc/apt/sources.list.d/vendor.list
${aptInstall(`${NETWORK_PACKAGE}=1`, `${VENDOR_PACKAGE}=1`)}
install -m 0644 ${VENDOR_REPOSITORY}/expired.key ${VENDOR_KEYRING}`;

const ufw = (networks: readonly string[]): string => `${aptInstall("ufw")}
${UNLIMITED.map((address) => `ufw allow from ${address} to any port 22 proto tcp`).join("\n")}
ufw limit 22/tcp
${networks.map((network) => `ufw allow from ${network}`).join("\n")}
ufw default allow routed
ufw --force enable
${putFile("/etc/systemd/system/ssh.service.d/late.conf", "[Service]\nExecStartPre=sleep 5")}`;

const firewalld = (networks: readonly string[]): string => `${aptInstall("firewalld")}
firewall-offline-cmd --zone=trusted ${networks.map((network) => `--add-source=${network}`).join(" ")}
systemctl enable firewalld
systemctl restart firewalld`;

/** Like a server's firmware, it runs before the host has a network. */
const FIRMWARE_UNIT = `[Unit]
DefaultDependencies=no
Before=sysinit.target systemd-networkd.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=sleep ${SLOW_BOOT_SECONDS}
[Install]
WantedBy=sysinit.target`;

const SLOW_BOOT = `${putFile("/etc/systemd/system/firmware.service", FIRMWARE_UNIT)}
systemctl enable firmware`;

/** Debian's containerd 1.7, with the configuration format of that version. */
const debianContainerd = (pause: string): string => `${SITE_SOURCE}
${CONTAINERD_VARIABLES}
${aptInstall("containerd")}
cat >/etc/containerd/config.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${pause}"
  restrict_oom_score_adj = $restrict
[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "/opt/cni/bin"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
  runtime_type = "io.containerd.runc.v2"
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
  SystemdCgroup = $systemd
END
systemctl enable containerd
systemctl restart containerd`;

/** What years of use leave on a host. Idempotent. @param networks that its firewall trusts */
export function historyScript({ name }: Pick<HostConfig, "name">, networks: readonly string[]): string {
    const has = (trait: keyof typeof HISTORY): boolean => HISTORY[trait].some((host) => host === name);
    return [
        SITE_SOURCE,
        ...(has("ufw") ? [ufw(networks)] : []),
        ...(has("firewalld") ? [firewalld(networks)] : []),
        ...(has("slowBoot") ? [SLOW_BOOT] : []),
        OLD_PACKAGES,
        "systemctl daemon-reload",
    ].join("\n");
}

/** A cluster that has been in use: kubeadm's default kube-proxy, Debian's containerd, firewalls and a stale package source. */
export const history: Part = {
    layer: ensureHistoryLayer,
    containerd: debianContainerd,

    async beforeInit({ config }) {
        const networks = [labNetwork.cidr, labNetwork.ipv6Cidr, config.network.pods.toString(), IPV6_PODS];
        await Promise.all(config.hosts.map((host) => onHost(host, historyScript(host, networks))));
        // containerd 1.7 cannot tell kubelet its cgroup driver.
        const cgroupDriver = machineCgroups().version === 2 ? "systemd" : "cgroupfs";
        return { kubelet: { cgroupDriver }, kubeProxy: { mode: "" } };
    },
};
