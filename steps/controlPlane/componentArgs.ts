import type { Extensible } from "../../model/cluster/extraSettings";
import { leaderTimes, nodeTimes } from "../../model/cluster/failureDetection";
import { securityOf } from "../../model/cluster/security";
import { audiencesOf, issuersOf } from "../../model/cluster/serviceAccounts";
import { type ClusterConfig, hostsWithRole } from "../../model/clusterConfig";
import { apiServerFiles, extraFiles, hashOf, SETTINGS_DIRECTORY } from "./componentFiles";

/** The directory of the patches for kubeadm's manifests. */
export const PATCHES_DIRECTORY = "/etc/kubernetes/patches";

export interface Argument {
    readonly name: string;
    readonly value: string;
}

/** kubeadm's entries of list flags, which an extra flag would otherwise replace. */
const KEPT: Readonly<Partial<Record<Extensible, Readonly<Record<string, string>>>>> = {
    apiServer: { "enable-admission-plugins": "NodeRestriction" },
    controllerManager: { controllers: "*,bootstrapsigner,tokencleaner" },
    etcd: { "feature-gates": "InitialCorruptCheck=true" },
};

/** quorate's flags, followed by the component's `extraArgs` and `featureGates`. Their order in the configuration is no change. */
function withExtras(
    config: ClusterConfig,
    component: Extensible,
    flags: Readonly<Record<string, string | number>>,
): Argument[] {
    const { extraArgs = {}, featureGates = {} } = config[component] ?? {};
    const gates = Object.entries(featureGates).map(([name, isOn]) => `${name}=${isOn}`);
    const extras = Object.entries({
        ...extraArgs,
        ...(gates.length > 0 && { "feature-gates": gates.sort().join(",") }),
    })
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([name, value]) => {
            const [, kept] = Object.entries(KEPT[component] ?? {}).find(([flag]) => flag === name) ?? [];
            return [name, kept === undefined ? value : `${kept},${value}`] as const;
        });
    return [...new Map([...Object.entries(flags), ...extras])].map(([name, value]) => ({ name, value: String(value) }));
}

/** kube-apiserver's flags beyond kubeadm's own (TRAPS 18, 19, 23). */
export function apiServerArgs(config: ClusterConfig): Argument[] {
    const { apiServer } = config;
    const several = hostsWithRole(config, "control-plane").length > 1;
    const evictAfter = nodeTimes(config)?.evictAfter.wholeSeconds;
    const { verifyKubelets, extendTokenExpiration } = securityOf(config);
    const files = Object.entries(apiServerFiles(config)).map(([flag, { path }]) => [flag, path] as const);
    const { "authentication-config": authentication = "", ...otherFiles } = Object.fromEntries(files);
    return withExtras(config, "apiServer", {
        "shutdown-delay-duration": apiServer.shutdownDelay.toString(),
        "shutdown-send-retry-after": "true",
        ...(several && { "goaway-chance": "0.001" }),
        "authentication-config": authentication,
        "encryption-provider-config": `${SETTINGS_DIRECTORY}/encryption.yaml`,
        ...otherFiles,
        "audit-log-path": "/var/log/kubernetes/audit/audit.log",
        "audit-log-maxage": apiServer.auditLogMaxAgeDays,
        "audit-log-maxsize": apiServer.auditLogMaxSizeMegabytes,
        "audit-log-maxbackup": apiServer.auditLogMaxFiles,
        ...(evictAfter !== undefined && {
            "default-not-ready-toleration-seconds": evictAfter,
            "default-unreachable-toleration-seconds": evictAfter,
        }),
        profiling: "false",
        ...(verifyKubelets && { "kubelet-certificate-authority": "/etc/kubernetes/pki/ca.crt" }),
        ...(!extendTokenExpiration && { "service-account-extend-token-expiration": "false" }),
        ...tokenFlags(config),
    });
}

/**
 * The API server's flags for service account tokens. Further accepted issuers are added by the manifest's patch.
 * Without `api-audiences`, every issuer would be an audience.
 */
function tokenFlags(config: ClusterConfig): Readonly<Record<string, string>> {
    const [issuers, audiences] = [issuersOf(config), audiencesOf(config)];
    if (issuers.length === 1 && audiences.length === 1) return {};
    return { "service-account-issuer": issuers[0], "api-audiences": audiences.join(",") };
}

/**
 * Leader election flags for the controller manager and the scheduler. The lease duration decides how long a failover
 * takes.
 */
function leaderElectionFlags(config: ClusterConfig) {
    const { leaseDuration, renewDeadline, retryPeriod } = leaderTimes(config);
    return {
        "leader-elect": "true",
        "leader-elect-lease-duration": leaseDuration.toString(),
        "leader-elect-renew-deadline": renewDeadline.toString(),
        "leader-elect-retry-period": retryPeriod.toString(),
    };
}

export function controllerManagerArgs(config: ClusterConfig): Argument[] {
    const times = nodeTimes(config);
    return withExtras(config, "controllerManager", {
        ...leaderElectionFlags(config),
        ...(times && { "node-monitor-grace-period": times.nodeGracePeriod.toString() }),
        profiling: "false",
    });
}

export function schedulerArgs(config: ClusterConfig): Argument[] {
    return withExtras(config, "scheduler", { ...leaderElectionFlags(config), profiling: "false" });
}

/** etcd's flags beyond kubeadm's own; kubeadm already asks for the corruption check at start (TRAPS 10). */
export function etcdArgs(config: ClusterConfig): Argument[] {
    const { etcd } = config;
    return withExtras(config, "etcd", {
        "quota-backend-bytes": etcd.quotaBackendBytes,
        "heartbeat-interval": etcd.heartbeatInterval.milliseconds,
        "election-timeout": etcd.electionTimeout.milliseconds,
    });
}

/** Changes whenever a member's flags or extra files do. */
export function etcdSettingsHash(config: ClusterConfig): string {
    return hashOf(JSON.stringify([...etcdArgs(config), ...(extraFiles(config, "etcd")?.files ?? [])]));
}
