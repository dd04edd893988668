import { nodeTimes, type NodeTimes } from "../../model/cluster/failureDetection";
import { nodeSettingsOf } from "../../model/cluster/nodeSettings";
import { securityOf } from "../../model/cluster/security";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { RESTART_GATE } from "../restartGate";
import { KUBELET_COMMAND, KUBELET_CONFIG } from "../containerRuntime/containerdConfig";
import { type HostScript, loadScript } from "../hostScript";
import { poolOf } from "../workers/pools";
import { yamlDocuments } from "../yaml";
import { KUBELET_FIELDS, KUBELET_FOLDER } from "../kubeletFields/kubeletFiles";

const DROP_IN_FOLDER = "/etc/systemd/system/kubelet.service.d";
/** Not kubeadm's file of flags, which it writes only in a join and an upgrade. */
const FLAGS_FILE = `${DROP_IN_FOLDER}/30-quorate-flags.conf`;

/**
 * The step that gives a node's kubelet its timings, security settings, extra fields and flags. kubeadm writes a kubelet's configuration
 * once, when its node joins, so that would never reach nodes that are there. Without any, the step changes nothing.
 * On a node that has joined, it stages the fields that can affect running pods for `quorate upgrade`.
 */
export function renderKubelet(config: ClusterConfig, host: HostConfig): HostScript {
    const times = nodeTimes(config);
    const fields = settings(config, host);
    const hasSettings = Object.keys(fields).length > 0;
    const { kubeletExtraArgs = {} } = nodeSettingsOf(config, host);
    const flags = Object.entries(kubeletExtraArgs)
        .map(([name, value]) => `--${name}=${value}`)
        .sort();
    return {
        step: "kubelet",
        hasBaseline: true,
        settings: {
            declared: document(fields),
            drop_in_folder: DROP_IN_FOLDER,
            flags,
            flags_file: FLAGS_FILE,
            has_settings: hasSettings,
            requests_certificate: securityOf(config).verifyKubelets,
        },
        prelude: [
            RESTART_GATE.trimEnd(),
            loadScript(__dirname, "beforeFlags.sh").trimEnd(),
            `keep_previous kubelet.service ${KUBELET_FOLDER}/{times,settings}.conf ${DROP_IN_FOLDER}/20-quorate.conf ${FLAGS_FILE}`,
            // kubelet does not start if the drop-in names a directory that is missing.
            ...(hasSettings ? [`mkdir -p ${KUBELET_FOLDER}`] : []),
        ].join("\n"),
        files: [
            ...(times
                ? [{ path: `${KUBELET_FOLDER}/times.conf`, mode: "0644", content: document(timeFields(times)) }]
                : []),
            ...(times || hasSettings
                ? [{ path: `${DROP_IN_FOLDER}/20-quorate.conf`, mode: "0644", content: dropIn(times) }]
                : []),
            ...(flags.length > 0 ? [{ path: FLAGS_FILE, mode: "0600", content: flagsDropIn(flags) }] : []),
        ],
        body: KUBELET_FIELDS + loadScript(__dirname, "kubelet.sh"),
    };
}

function settings(config: ClusterConfig, host: HostConfig): object {
    const { verifyKubelets, seccompDefault, podPidsLimit } = securityOf(config);
    return {
        ...(verifyKubelets && { serverTLSBootstrap: true }),
        ...(seccompDefault && { seccompDefault }),
        ...(podPidsLimit !== -1 && { podPidsLimit }),
        ...config.kubelet.extraConfig,
        ...(host.role === "worker" && poolOf(config, host).kubelet),
    };
}

function document(fields: object): string {
    return yamlDocuments([{ apiVersion: "kubelet.config.k8s.io/v1beta1", kind: "KubeletConfiguration", ...fields }]);
}

function timeFields({ nodeStatusInterval, nodeLeaseDuration }: NodeTimes): object {
    return {
        nodeStatusUpdateFrequency: nodeStatusInterval.toString(),
        // Keep kubelet's default, which the setting above would change to a full report each time
        // (SetDefaults_KubeletConfiguration).
        nodeStatusReportFrequency: "5m",
        nodeLeaseDurationSeconds: nodeLeaseDuration.wholeSeconds,
    };
}

function flagsDropIn(flags: readonly string[]): string {
    return `[Service]\nExecStart=\nExecStart=${KUBELET_COMMAND} ${flags.join(" ")}\n`;
}

function dropIn(times: NodeTimes | undefined): string {
    return `[Service]
Environment="KUBELET_CONFIG_ARGS=${KUBELET_CONFIG} --config-dir=${KUBELET_FOLDER}"
${times ? connectionTimes(times) : ""}`;
}

/**
 * client-go pings a connection that has been idle for two thirds of the time, and waits the last third for the reply.
 * Only these variables can set that (kubernetes#95981).
 */
function connectionTimes({ connectionTimeout }: NodeTimes): string {
    const answer = Math.floor(connectionTimeout.wholeSeconds / 3);
    const silence = connectionTimeout.wholeSeconds - answer;
    return `Environment=HTTP2_READ_IDLE_TIMEOUT_SECONDS=${silence} HTTP2_PING_TIMEOUT_SECONDS=${answer}\n`;
}
