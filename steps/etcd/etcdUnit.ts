import { EXTRA_FILES } from "../../model/cluster/extraSettings";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { PORTS } from "../../model/ports";
import { etcdArgs } from "../controlPlane/componentArgs";
import { extraFiles } from "../controlPlane/componentFiles";
import type { HostFile } from "../hostScript";

/** The systemd unit of an external etcd member. Stacked members are static pods. */
export const ETCD_UNIT = "quorate-etcd";

/** While this file exists, the member does not start, even at boot, because its data is being swapped. */
export const ETCD_HELD = "/etc/kubernetes/quorate/etcd-held";

/** The initial cluster settings, which the member reads only while it has no data. */
export const ETCD_INITIAL_CLUSTER_FILE = "/etc/kubernetes/quorate/etcd-beginning";

/**
 * The unit that starts the member with the flags of kubeadm's static pod (kubernetes/kubernetes,
 * cmd/kubeadm/app/phases/etcd/local.go). Without {@link ETCD_INITIAL_CLUSTER_FILE} it never bootstraps a new cluster, even if its
 * data is lost.
 */
export function etcdUnitFile(config: ClusterConfig, host: HostConfig): HostFile {
    const flags = [...new Map(flagsOf(config, host))].map(
        ([name, value]) => `    ${systemdWord(`--${name}=${value}`)}`,
    );
    const directory = extraFiles(config, "etcd")?.directory;
    const mount = directory === undefined ? "" : `BindReadOnlyPaths=${directory}:${EXTRA_FILES}\n`;
    const content = `[Unit]
Description=etcd member of the Kubernetes cluster ${config.name}
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0
ConditionPathExists=!${ETCD_HELD}

[Service]
Type=notify
# It is started when it sees a leader: after a power cut of all hosts that waits for the others.
TimeoutStartSec=infinity
Environment=ETCD_INITIAL_CLUSTER_STATE=existing
EnvironmentFile=-${ETCD_INITIAL_CLUSTER_FILE}
ExecStart=/usr/local/bin/etcd \\
${flags.join(" \\\n")}
Restart=always
RestartSec=1
LimitNOFILE=65536
${mount}
[Install]
WantedBy=multi-user.target
`;
    return { path: `/etc/systemd/system/${ETCD_UNIT}.service`, mode: "0644", content };
}

/** One argument of `ExecStart=`, without specifiers or variables (systemd.service(5), "Command lines"). */
function systemdWord(text: string): string {
    if (/^[\w=:/,.-]+$/.test(text)) return text;
    return `"${text.replaceAll(/["\\]/g, "\\$&").replaceAll(/[$%]/g, "$&$&")}"`;
}

function flagsOf(config: ClusterConfig, { name, address }: HostConfig): readonly (readonly [string, string])[] {
    const pki = "/etc/kubernetes/pki/etcd";
    const client = `https://${address}:${PORTS.etcdClient}`;
    const peer = `https://${address}:${PORTS.etcdPeer}`;
    return [
        ["name", name],
        ["data-dir", "/var/lib/etcd"],
        ["listen-client-urls", `https://127.0.0.1:${PORTS.etcdClient},${client}`],
        ["advertise-client-urls", client],
        ["listen-peer-urls", peer],
        ["initial-advertise-peer-urls", peer],
        ["listen-metrics-urls", `http://127.0.0.1:${PORTS.etcdMetrics}`],
        ["cert-file", `${pki}/server.crt`],
        ["key-file", `${pki}/server.key`],
        ["trusted-ca-file", `${pki}/ca.crt`],
        ["client-cert-auth", "true"],
        ["peer-cert-file", `${pki}/peer.crt`],
        ["peer-key-file", `${pki}/peer.key`],
        ["peer-trusted-ca-file", `${pki}/ca.crt`],
        ["peer-client-cert-auth", "true"],
        ["snapshot-count", "10000"],
        ["feature-gates", "InitialCorruptCheck=true"],
        ["watch-progress-notify-interval", "5s"],
        ...etcdArgs(config).map((argument) => [argument.name, argument.value] as const),
    ];
}
