import { type ReleaseName, releaseVersions, upgradePath } from "../artifacts/labReleases";
import { releaseOnHost } from "../image/hostImage";
import { aptInstall, putFile } from "./hostShell";
import type { Part } from "./part";
import { installPackages } from "./repositories";

const SYSCTLS = `net.ipv4.ip_forward = 1
net.bridge.bridge-nf-call-iptables = 1
fs.inotify.max_user_instances = 8192`;

const CONTAINERD_UNIT = `[Unit]
After=network.target

[Service]
Type=notify
ExecStart=/usr/local/bin/containerd
Delegate=yes
KillMode=process
Restart=always
TasksMax=infinity

[Install]
WantedBy=multi-user.target`;

/**
 * Commands that set `$restrict` and `$systemd` for containerd's configuration. Without CAP_SYS_RESOURCE, which is bit 24, no sandbox
 * starts unless oom_score_adj is restricted.
 */
export const CONTAINERD_VARIABLES = `restrict=true systemd=false
(( (16#$(sed -n 's/^CapEff:\\t*//p' /proc/self/status) >> 24) & 1 )) && restrict=false
[ "$(stat -f -c %T /sys/fs/cgroup)" != cgroup2fs ] || systemd=true`;

const bundledContainerd = (bundle: string, pause: string): string => `${CONTAINERD_VARIABLES}
ln -s ${bundle}/bin/{containerd,containerd-shim-runc-v2,ctr} /usr/local/bin/
mkdir -p /etc/containerd
cat >/etc/containerd/config.toml <<END
version = 3
[plugins.'io.containerd.cri.v1.images'.pinned_images]
  sandbox = '${pause}'
[plugins.'io.containerd.cri.v1.runtime']
  restrict_oom_score_adj = $restrict
[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]
  runtime_type = 'io.containerd.runc.v2'
[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
  SystemdCgroup = $systemd
END
${putFile("/etc/systemd/system/containerd.service", CONTAINERD_UNIT)}
systemctl daemon-reload
systemctl enable --now containerd`;

/** Gives the release's etcd and CoreDNS the tags that its kubeadm expects by default, unless an image has that tag. */
function tagAsDefaults(release: ReleaseName): string {
    const { kubernetes, etcd, coredns } = releaseVersions(release);
    return `for image in $(${releaseOnHost(release)}/bin/kubeadm config images list --kubernetes-version v${kubernetes}); do
    case $image in */etcd:*) tag=${etcd}-0 ;; */coredns:*) tag=v${coredns} ;; *) continue ;; esac
    ctr -n k8s.io images list -q | grep -xF "$image" || ctr -n k8s.io images tag "\${image%:*}:$tag" "$image"
done`;
}

/**
 * A cluster whose later releases have another etcd pins no image tag, so that kubeadm's upgrade replaces etcd and CoreDNS too.
 * Otherwise the next default tag would name a version that its image does not have.
 */
export function usesDefaultTags(release: ReleaseName): boolean {
    return new Set(upgradePath(release).map((each) => releaseVersions(each).etcd)).size > 1;
}

/** Prepares a host for kubeadm. It gets no etcdctl, socat or zstd. */
export function nodeScript(release: ReleaseName, containerd?: Part["containerd"]): string {
    const bundle = releaseOnHost(release);
    const pause = `registry.k8s.io/pause:${releaseVersions(release).pause}`;
    return [
        putFile("/etc/sysctl.d/k8s.conf", SYSCTLS),
        "sysctl --quiet --ignore --load=/etc/sysctl.d/k8s.conf || true",
        installPackages(release),
        aptInstall("runc", "iptables", "conntrack", "curl", "ca-certificates"),
        "mkdir -p /opt/cni/bin /etc/cni/net.d /etc/kubernetes/manifests",
        `ln -s ${bundle}/cni/* /opt/cni/bin/`,
        containerd?.(pause) ?? bundledContainerd(bundle, pause),
        "systemctl enable kubelet",
        ...(usesDefaultTags(release) ? upgradePath(release).map(tagAsDefaults) : []),
    ].join("\n");
}

/** The output format with which kubectl prints a node's subnets for {@link cniScript}. */
export const POD_SUBNETS = "--output=jsonpath={.spec.podCIDRs[*]}";

/** Writes a node's CNI configuration. The lab has no flannel CNI plugin, which would derive it from the node's subnets. */
export function cniScript(subnets: string): string {
    const ipam = { type: "host-local", ranges: subnets.split(" ").map((subnet) => [{ subnet }]) };
    const plugins = [
        { type: "bridge", bridge: "cni0", isDefaultGateway: true, hairpinMode: true, ipam },
        { type: "portmap", capabilities: { portMappings: true } },
    ];
    const content = JSON.stringify({ cniVersion: "1.0.0", name: "cbr0", plugins }, undefined, 2);
    // Write the file in place, because containerd does not notice a file that is moved into the directory.
    return putFile("/etc/cni/net.d/10-flannel.conflist", content);
}
