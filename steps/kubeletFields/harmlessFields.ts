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
