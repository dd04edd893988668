import { type ClusterConfig, type HostConfig, ingressHosts } from "../../model/clusterConfig";
import { EXCLUSION_LABEL } from "../../model/drainLabel";
import { nodesInService, outOfServiceNames } from "../../model/hosts";
import { CONTROL_PLANE_ROLE } from "../../model/labels";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import { controlPlaneTaints, taintText } from "../controlPlane/kubeadmConfig";
import { machines } from "../machines";
import { type HostScript, loadScript } from "../hostScript";
import { poolOf } from "../workers/pools";
import { yamlDocuments } from "../yaml";

/** The label of nodes that run the ingress controller. Its DaemonSet selects them by it. */
const INGRESS_LABEL = "node-role.kubernetes.io/ingress";

const OUT_OF_SERVICE_TAINT = "quorate.dev/out-of-service=:NoSchedule";

/**
 * Removes kubeadm's load balancer exclusion label from control planes. `kubeadm join` also owns the label, so an apply
 * without it would not. Only the empty value is removed: any other is a run's or the operator's.
 */
const REMOVE_EXCLUSION = `wait_for 60 "the control planes to lose the label ${EXCLUSION_LABEL}" \\
    kubectl --request-timeout=30s label nodes -l ${CONTROL_PLANE_ROLE},${EXCLUSION_LABEL}= ${EXCLUSION_LABEL}-`;

/** The step that gives every node in service its labels and taints. */
export function renderNodes(config: ClusterConfig): HostScript {
    const nodes = nodesInService(config);
    const outOfService = outOfServiceNames(config);
    const labelsFile = `${SETTINGS_DIRECTORY}/nodes.yaml`;
    const taintsFile = `${SETTINGS_DIRECTORY}/taints`;
    const taints = (host: HostConfig) => taintsOf(config, host).map(taintText).join(" ");
    const objects = nodes.map((host) => ({
        apiVersion: "v1",
        kind: "Node",
        metadata: {
            name: host.name,
            labels: labelsOf(config, host),
            annotations: { "quorate.dev/taints": taints(host) },
        },
    }));
    return {
        step: "nodes",
        hasBaseline: true,
        settings: {
            names: nodes.map((host) => host.name),
            machines: machines(nodes),
            labels_file: labelsFile,
            taints_file: taintsFile,
            ...(outOfService.length > 0 && {
                out_of_service: outOfService,
                out_of_service_taint: OUT_OF_SERVICE_TAINT,
            }),
        },
        files: [
            { path: labelsFile, mode: "0600", content: yamlDocuments(objects) },
            {
                path: taintsFile,
                mode: "0600",
                content: nodes.map((host) => `${host.name} ${taints(host)}\n`).join(""),
            },
        ],
        body: [
            loadScript(__dirname, "nodes.sh"),
            ...(config.schedulePodsOnControlPlanes ? [REMOVE_EXCLUSION] : []),
            ...(outOfService.length > 0 ? [loadScript(__dirname, "outOfService.sh")] : []),
        ].join("\n"),
    };
}

/** The labels that quorate gives a node. */
export function labelsOf(config: ClusterConfig, host: HostConfig): Record<string, string> {
    const pool = poolOf(config, host);
    return {
        ...(host.role === "control-plane"
            ? { [CONTROL_PLANE_ROLE]: "", ...(!config.schedulePodsOnControlPlanes && { [EXCLUSION_LABEL]: "" }) }
            : { "node-role.kubernetes.io/worker": "", "quorate.dev/pool": pool.name, ...pool.labels }),
        ...(host.zone !== undefined && { "topology.kubernetes.io/zone": host.zone }),
        ...(ingressHosts(config).includes(host) && { [INGRESS_LABEL]: "" }),
    };
}

/** The taints that quorate gives a node. */
export function taintsOf(config: ClusterConfig, host: HostConfig) {
    return host.role === "control-plane" ? controlPlaneTaints(config) : poolOf(config, host).taints;
}
