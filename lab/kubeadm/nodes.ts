import type { ClusterConfig } from "../../model/clusterConfig";
import { pauseImage } from "../../steps/artifacts/catalogue";
import { aptInstall, nodeName, putFile } from "./hostShell";

const REPOSITORY = "/srv/kubernetes";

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

/** Without CAP_SYS_RESOURCE, which is bit 24, no sandbox starts unless oom_score_adj is restricted. */
const configureContainerd = (pause: string): string => `restrict=true systemd=false
(( (16#$(sed -n 's/^CapEff:\\t*//p' /proc/self/status) >> 24) & 1 )) && restrict=false
[ "$(stat -f -c %T /sys/fs/cgroup)" != cgroup2fs ] || systemd=true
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
END`;

/** The files and variables are kubeadm's interface to the unit. */
const KUBELET_UNIT = `[Unit]
Wants=network-online.target
After=network-online.target containerd.service
StartLimitIntervalSec=0

[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStart=/usr/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target`;

/**
 * Installs revision 1 of the packages kubelet, kubeadm and kubectl, without a hold, and offers revision 2. They contain links to the
 * bundle, so that all hosts share one copy on disk and in memory.
 */
const installPackages = (
    bundle: string,
    version: string,
): string => `${putFile(`${REPOSITORY}/kubelet/usr/lib/systemd/system/kubelet.service`, KUBELET_UNIT)}
cd ${REPOSITORY}
for name in kubelet kubeadm kubectl; do
    mkdir -p $name/DEBIAN $name/usr/bin
    ln -s ${bundle}/bin/$name $name/usr/bin/
    for revision in 1 2; do
        printf 'Package: %s\\nVersion: ${version}-%s\\nArchitecture: all\\nMaintainer: lab\\nDescription: Kubernetes\\n' $name $revision >$name/DEBIAN/control
        dpkg-deb -Znone --build $name $name-$revision.deb >/dev/null
    done
    file=$name-2.deb
    printf '%s\\nFilename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' "$(dpkg-deb --field $file)" $file "$(stat -c %s $file)" "$(sha256sum $file | cut -d' ' -f1)"
done >Packages
printf 'Date: %s\\nSHA256:\\n %s %s Packages\\n' "$(date -Ru)" "$(sha256sum Packages | cut -d' ' -f1)" "$(stat -c %s Packages)" >Release
echo 'deb [trusted=yes] file:${REPOSITORY} ./' >/etc/apt/sources.list.d/kubernetes.list
dpkg --install ./*-1.deb`;

/** Prepares a host for kubeadm. It gets no etcdctl, socat or zstd. @param bundle the directory of the binaries on the host */
export function nodeScript({ versions, hosts }: ClusterConfig, bundle: string): string {
    return [
        ...hosts.map((host) => `echo '${host.address} ${nodeName(host)}' >>/etc/hosts`),
        putFile("/etc/sysctl.d/k8s.conf", SYSCTLS),
        "sysctl --quiet --ignore --load=/etc/sysctl.d/k8s.conf || true",
        installPackages(bundle, versions.kubernetes.bare),
        aptInstall("runc", "iptables", "conntrack", "curl", "ca-certificates"),
        "mkdir -p /opt/cni/bin /etc/cni/net.d /etc/kubernetes/manifests",
        `ln -s ${bundle}/cni/* /opt/cni/bin/`,
        `ln -s ${bundle}/bin/{containerd,containerd-shim-runc-v2,ctr} /usr/local/bin/`,
        configureContainerd(pauseImage(versions)),
        putFile("/etc/systemd/system/containerd.service", CONTAINERD_UNIT),
        "systemctl daemon-reload",
        "systemctl enable --now containerd",
        "systemctl enable kubelet",
    ].join("\n");
}

/** Writes a node's CNI configuration. The lab has no flannel CNI plugin, which would derive it from the node's subnet. */
export function cniScript(subnet: string): string {
    const ipam = { type: "host-local", ranges: [[{ subnet }]] };
    const plugins = [
        { type: "bridge", bridge: "cni0", isDefaultGateway: true, hairpinMode: true, ipam },
        { type: "portmap", capabilities: { portMappings: true } },
    ];
    const content = JSON.stringify({ cniVersion: "1.0.0", name: "cbr0", plugins }, undefined, 2);
    // In place: containerd does not notice a file that is moved into the directory.
    return putFile("/etc/cni/net.d/10-flannel.conflist", content);
}
