import { type HostFile, LIBRARY_DIRECTORY, loadScript } from "../hostScript";

const SUBNET_FILE = "/run/flannel/subnet.env";

/** flannel sets it on its Node at startup only. Other nodes have no route to the pods of a Node without it. */
export const FLANNEL_ANNOTATION = "flannel.alpha.coreos.com/kube-subnet-manager";

/** Restarts flannel, and rebuilds a pod network that does not have `subnet`; waits for `seconds`. */
export const REBUILD_POD_NETWORK = loadScript(__dirname, "podNetwork.sh");

/** The path units that are to be enabled and running on every node. */
export const POD_NETWORK_UNITS: readonly string[] = ["quorate-cni.path", "quorate-cni-changed.path"];

/**
 * The files that turn flannel's subnet into a CNI configuration for the standard plugins. Path units do this whenever
 * flannel writes its file, so no pod needs write access to the host's CNI directory. `PathChanged` alone misses writes
 * during a systemd reload, which kubeadm triggers just as flannel starts. `PathExists` is rechecked after a reload, and
 * its service stays active so that it is not restarted in a loop (systemd.path(5)).
 */
export function podNetworkFiles(): readonly HostFile[] {
    return [
        { path: `${LIBRARY_DIRECTORY}/cni`, mode: "0755", content: loadScript(__dirname, "cni.sh") },
        unit(
            "quorate-cni.service",
            `[Unit]
Description=CNI configuration from flannel's subnet
StartLimitIntervalSec=0

[Service]
Type=oneshot
RemainAfterExit=yes
Restart=on-failure
RestartSec=1
ExecStart=${LIBRARY_DIRECTORY}/cni
`,
        ),
        unit("quorate-cni.path", pathUnit("Waits for flannel's subnet", `PathExists=${SUBNET_FILE}`)),
        unit(
            "quorate-cni-changed.service",
            `[Unit]
Description=CNI configuration anew from flannel's subnet
StartLimitIntervalSec=0

[Service]
Type=oneshot
ExecStart=systemctl restart quorate-cni.service
`,
        ),
        unit("quorate-cni-changed.path", pathUnit("Watches flannel's subnet", `PathChanged=${SUBNET_FILE}`)),
    ];
}

function unit(name: string, content: string): HostFile {
    return { path: `/etc/systemd/system/${name}`, mode: "0644", content };
}

function pathUnit(description: string, condition: string): string {
    return `[Unit]
Description=${description}

[Path]
${condition}

[Install]
WantedBy=multi-user.target
`;
}
