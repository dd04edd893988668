import { nodeTimes, type NodeTimes } from "../../model/cluster/failureDetection";
import { securityOf } from "../../model/cluster/security";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { RESTART_GATE } from "../restartGate";
import { KUBELET_CONFIG } from "../containerRuntime/containerdConfig";
import { type HostScript, loadScript } from "../hostScript";
import { poolOf } from "../workers/pools";
import { yamlDocuments } from "../yaml";
import { KUBELET_FIELDS, KUBELET_FOLDER } from "../kubeletFields/kubeletFiles";

const DROP_IN_FOLDER = "/etc/systemd/system/kubelet.service.d";

/**
 * The step that gives a node's kubelet its timings, security settings and extra fields. kubeadm writes a kubelet's configuration
 * once, when its node joins, so that would never reach nodes that are there. Without any, the step changes nothing.
 * On a node that has joined, it stages the fields that can affect running pods for `quorate upgrade`.
 */
export function renderKubelet(config: ClusterConfig, host: HostConfig): HostScript {
    const times = nodeTimes(config);
    const fields = settings(config, host);
    const hasSettings = Object.keys(fields).length > 0;
    return {
        step: "kubelet",
        hasBaseline: true,
        settings: {
            declared: document(fields),
            drop_in_folder: DROP_IN_FOLDER,
            has_settings: hasSettings,
            requests_certificate: securityOf(config).verifyKubelets,
        },
        prelude: [
            RESTART_GATE.trimEnd(),
            `keep_previous kubelet.service ${KUBELET_FOLDER}/{times,settings}.conf ${DROP_IN_FOLDER}/20-quorate.conf`,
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
        ],
        body: [
            KUBELET_FIELDS,
            ...["health.sh", "settings.sh", "kubelet.sh"].map((name) => loadScript(__dirname, name)),
        ].join(""),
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
        // Its own default, which is another one where the line above is written: all of the status each time (SetDefaults_KubeletConfiguration).
        nodeStatusReportFrequency: "5m",
        nodeLeaseDurationSeconds: nodeLeaseDuration.wholeSeconds,
    };
}

function dropIn(times: NodeTimes | undefined): string {
    return `[Service]
Environment="KUBELET_CONFIG_ARGS=${KUBELET_CONFIG} --config-dir=${KUBELET_FOLDER}"
${times ? connectionTimes(times) : ""}`;
}

/**
 * client-go asks on a connection that is silent for two thirds of the time, and waits for the answer for the last one; these
 * variables are the only way to tell it (kubernetes#95981).
 */
function connectionTimes({ connectionTimeout }: NodeTimes): string {
    const answer = Math.floor(connectionTimeout.wholeSeconds / 3);
    const silence = connectionTimeout.wholeSeconds - answer;
    return `Environment=HTTP2_READ_IDLE_TIMEOUT_SECONDS=${silence} HTTP2_PING_TIMEOUT_SECONDS=${answer}\n`;
}
