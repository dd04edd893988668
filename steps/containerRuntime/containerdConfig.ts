/**
 * containerd's configuration, version 3. The runtime step adds host-specific settings (cgroup driver, capabilities).
 * @param sandboxImage the pause image, which must match kubelet's
 */
export function renderContainerdConfig(sandboxImage: string): string {
    return `version = 3
imports = ["/etc/containerd/conf.d/*.toml"]

[plugins.'io.containerd.cri.v1.images']
  snapshotter = 'overlayfs'

[plugins.'io.containerd.cri.v1.images'.pinned_images]
  sandbox = '${sandboxImage}'

[plugins.'io.containerd.cri.v1.runtime'.cni]
  bin_dirs = ['/opt/cni/bin']
  conf_dir = '/etc/cni/net.d'

[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]
  runtime_type = 'io.containerd.runc.v2'
`;
}

/** All spellings of the proxy variables. */
const PROXY_VARIABLES = ["http_proxy", "https_proxy", "no_proxy", "all_proxy"].flatMap((name) => [
    name.toUpperCase(),
    name,
]);

/**
 * An inherited proxy, as from systemd's DefaultEnvironment=, is set to empty. UnsetEnvironment= would also remove the
 * configured proxy, which comes from a drop-in.
 */
export const CONTAINERD_UNIT = `[Unit]
Description=containerd container runtime
Documentation=https://containerd.io
After=network.target local-fs.target dbus.service

[Service]
Environment=${PROXY_VARIABLES.map((name) => `${name}=`).join(" ")}
ExecStart=/usr/local/bin/containerd
Type=notify
Delegate=yes
KillMode=process
Restart=always
RestartSec=2
LimitNPROC=infinity
LimitCORE=infinity
TasksMax=infinity
OOMScoreAdjust=-999

[Install]
WantedBy=multi-user.target
`;

/** kubelet uses no proxy, whatever the host has in systemd's DefaultEnvironment=. */
export const KUBELET_UNIT = `[Unit]
Description=kubelet: the Kubernetes node agent
Documentation=https://kubernetes.io/docs/
After=containerd.service network-online.target
Wants=containerd.service network-online.target
StartLimitIntervalSec=0

[Service]
UnsetEnvironment=${PROXY_VARIABLES.join(" ")}
ExecStart=/usr/local/bin/kubelet
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`;

/** What kubeadm writes for a kubelet when its node joins. */
export const KUBELET_CONFIG = "--config=/var/lib/kubelet/config.yaml";

/** The command line in kubelet's unit. */
export const KUBELET_COMMAND =
    "/usr/local/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS";

/** kubeadm writes the files named here; the names are its contract with the unit. It leaves config.yaml readable by all (CIS 4.1.9). */
export const KUBELET_DROP_IN = `[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=${KUBELET_CONFIG}"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStartPre=-chmod -f 0600 /var/lib/kubelet/config.yaml
ExecStart=
ExecStart=${KUBELET_COMMAND}
`;
