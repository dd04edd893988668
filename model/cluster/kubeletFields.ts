import type { ConfigProblem } from "../configError";
import {
    BOOLEAN,
    converted,
    DURATION,
    fieldProblems,
    type Fields,
    INTEGER,
    LIST,
    MAP,
    NUMBER,
    QUANTITY,
    similarField,
    struct,
    TEXT,
    TEXTS,
} from "./fieldTypes";

/** The fields of Kubernetes 1.34 to 1.37 (k8s.io/kubelet, config/v1beta1), without those that quorate manages. */
const KUBELET_CONFIGURATION = struct(
    [
        INTEGER,
        `containerLogMaxFiles containerLogMaxWorkers eventBurst eventRecordQPS evictionMaxPodGracePeriod
        imageGCHighThresholdPercent imageGCLowThresholdPercent iptablesDropBit iptablesMasqueradeBit kubeAPIBurst
        kubeAPIQPS maxOpenFiles maxParallelImagePulls maxPods nodeStatusMaxImages oomScoreAdj podPidsLimit podsPerCore
        readOnlyPort registryBurst registryPullQPS`,
    ],
    [NUMBER, "memoryThrottlingFactor"],
    [
        BOOLEAN,
        `cgroupsPerQOS cpuCFSQuota enableContentionProfiling enableControllerAttachDetach enableDebugFlagsHandler
        enableDebuggingHandlers enableProfilingHandler enableServer enableSystemLogHandler enableSystemLogQuery
        failSwapOn kernelMemcgNotification localStorageCapacityIsolation makeIPTablesUtilChains
        mergeDefaultEvictionSettings protectKernelDefaults runOnce seccompDefault serializeImagePulls
        singleProcessOOMKill`,
    ],
    [
        DURATION,
        `containerLogMonitorInterval cpuCFSQuotaPeriod cpuManagerReconcilePeriod evictionPressureTransitionPeriod
        fileCheckFrequency httpCheckFrequency imageMaximumGCAge imageMinimumGCAge runtimeRequestTimeout
        streamingConnectionIdleTimeout syncFrequency volumeStatsAggPeriod`,
    ],
    [
        TEXT,
        `cgroupRoot configMapAndSecretChangeDetectionStrategy containerLogMaxSize contentType cpuManagerPolicy
        hairpinMode imagePullCredentialsVerificationPolicy imageServiceEndpoint kubeReservedCgroup kubeletCgroups
        memoryManagerPolicy memoryReservationPolicy podCIDR podLogsDir providerID reservedSystemCPUs resolvConf
        showHiddenMetricsForVersion staticPodURL systemCgroups systemReservedCgroup tlsMinVersion
        topologyManagerPolicy topologyManagerScope volumePluginDir`,
    ],
    [
        TEXTS,
        "allowedUnsafeSysctls clusterDNS enforceNodeAllocatable preloadedImagesVerificationAllowlist tlsCipherSuites",
    ],
    [LIST, "reservedMemory tlsCurvePreferences"],
    [MAP, "logging staticPodURLHeader tracing"],
    [
        { ...MAP, entries: TEXT },
        `cpuManagerPolicyOptions defaultPodSysctls evictionHard evictionMinimumReclaim evictionSoft qosReserved
        topologyManagerPolicyOptions`,
    ],
    [{ ...MAP, entries: QUANTITY }, "kubeReserved systemReserved"],
    [{ ...MAP, entries: DURATION }, "evictionSoftGracePeriod"],
    [{ ...MAP, entries: BOOLEAN }, "featureGates"],
    [struct([DURATION, "maxContainerRestartPeriod"]), "crashLoopBackOff"],
    [struct([TEXT, "swapBehavior"]), "memorySwap"],
    [struct([INTEGER, "idsPerPod"]), "userNamespaces"],
);

/** The field of KubeletConfiguration that a name resembles, if any. */
export function similarKubeletField(name: string): string | undefined {
    return similarField(KUBELET_CONFIGURATION, name);
}

/** Converts values to their field's type where the meaning is obvious. A value that kubelet can read stays as it is. */
export function typedKubeletFields(fields: Fields): Record<string, unknown> {
    return converted(fields, KUBELET_CONFIGURATION) as Record<string, unknown>;
}

/** Unknown fields, which a newer kubelet may have, and values of the wrong type. Quotes no value. */
export function kubeletFieldWarnings(path: string, fields: Fields): ConfigProblem[] {
    const unknown = "is not a known field of KubeletConfiguration, and kubelet ignores unknown fields";
    const problems = fieldProblems(fields, KUBELET_CONFIGURATION, { component: "kubelet", unknown });
    return problems.map(({ keys, message }) => ({ path: [path, ...keys].join("."), message }));
}
