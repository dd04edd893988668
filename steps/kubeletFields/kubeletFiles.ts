import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import { loadScript, renderSettings } from "../hostScript";

/** The `.conf` files here override the configuration that kubeadm wrote when the node joined (`--config-dir`). */
export const KUBELET_FOLDER = `${SETTINGS_DIRECTORY}/kubelet`;

/**
 * The fields of KubeletConfiguration that `pulumi up` applies without a drain. A kubelet that starts admits its pods again, so a
 * field belongs here only if neither admission, eviction, the resource managers nor the cgroups of existing pods depend on it. It
 * must also be valid without a feature gate, because those are staged.
 */
export const HARMLESS_FIELDS: readonly string[] = [
    // Unused images, and pulls.
    ...["imageGCHighThresholdPercent", "imageGCLowThresholdPercent", "imageMaximumGCAge", "imageMinimumGCAge"],
    ...["maxParallelImagePulls", "registryBurst", "registryPullQPS", "serializeImagePulls"],
    // Logs, metrics and traces.
    ...["containerLogMaxFiles", "containerLogMaxSize", "containerLogMaxWorkers", "containerLogMonitorInterval"],
    ...["logging", "tracing", "volumeStatsAggPeriod"],
    // Requests to the API.
    ...["eventBurst", "eventRecordQPS", "kubeAPIBurst", "kubeAPIQPS", "nodeStatusMaxImages"],
    // kubelet's own server.
    ...["enableContentionProfiling", "enableDebugFlagsHandler", "enableProfilingHandler", "readOnlyPort"],
    ...["serverTLSBootstrap", "streamingConnectionIdleTimeout", "tlsCipherSuites", "tlsMinVersion"],
    // Read only when a pod's cgroup or a container is created.
    ...["podPidsLimit", "seccompDefault"],
];

/** fields.sh, with its settings. */
export const KUBELET_FIELDS = [
    ...renderSettings({ folder: KUBELET_FOLDER, harmless: HARMLESS_FIELDS }),
    loadScript(__dirname, "fields.sh"),
].join("\n");

/** A part of a script that prints `kubelet-field NAME` for each staged field. */
export const SHOW_STAGED_FIELDS = `${KUBELET_FIELDS}${loadScript(__dirname, "showStaged.sh")}`;
