import type { Release } from "../../model/release";
import type { KubeletChange } from "../../steps/kubelet/stagedSettings";
import type { PackageScope } from "../../steps/packages/packageScript";
import type { Addon, ReleaseChange, Service } from "../../steps/release/releaseScripts";
import type { Report, Reporter } from "./report";

// The interfaces that an upgrade uses. A release is a set of component versions: `pulumi up` stages it on each host,
// and `quorate upgrade` activates it.

/** The keys of a release whose version a binary or a server reports. */
export type ReportedKey = "kubernetes" | "etcd" | "containerd";

/** A binary or a process that reports the version of a key. */
interface ReportedVersion {
    readonly component: string;
    readonly key: ReportedKey;
    readonly version: string;
}

/** The releases on a host. */
export interface HostReleases {
    /** Undefined until a `pulumi up` has recorded it. */
    readonly active: Release | undefined;
    readonly staged: Release | undefined;
    /** Fields of the KubeletConfiguration that `pulumi up` has left for a drain. They are not part of a release. */
    readonly stagedKubeletFields: readonly string[];
    /** Paths of staged binaries that do not have their checksum. */
    readonly damaged: readonly string[];
    readonly missingImages: readonly string[];
    /** The versions of the binaries that would run after the activation. */
    readonly binaries: readonly ReportedVersion[];
    /** Each line starts with a manifest's name, then `-` or `+`. */
    readonly manifestDiff: readonly string[];
}

/** What runs on a host. */
export interface RunningComponents {
    readonly versions: readonly ReportedVersion[];
    /** Why each of the other components fails its health check. */
    readonly unhealthy: readonly string[];
    /** Restart counts by systemd unit and by static pod; a changed manifest has another key. */
    readonly restarts: Readonly<Record<string, number>>;
}

/** The part of a release that is stored in etcd. */
export interface ClusterRelease {
    /** In kubeadm's ClusterConfiguration, which has no version of external etcd. */
    readonly recorded: { readonly kubernetes: string; readonly etcd?: string };
    readonly images: Readonly<Partial<Record<Addon, string>>>;
}

/** The updates that a host's repositories offer. */
interface PackageUpdates {
    readonly names: readonly string[];
    /** The repositories that the scope needs and the host cannot use, each with its fix. No update is listed then. */
    readonly problems: readonly string[];
    /** Why some may be missing. */
    readonly warnings: readonly string[];
}

/** The operating system's packages. */
export interface PackageControl {
    /** Refreshes the host's package lists. @param report receives the holder of the package manager's lock */
    updates(host: string, scope: PackageScope, report: Report): Promise<PackageUpdates>;
    /** Lets {@link install} work without the repositories. Both warn of a repository that has failed since {@link updates}. */
    download(host: string, scope: PackageScope, reporter: Reporter): Promise<void>;
    install(host: string, scope: PackageScope, reporter: Reporter): Promise<void>;
    /** Holds quorate's packages again after an interrupted installation. */
    hold(host: string): Promise<void>;
}

/** What an upgrade reads before it changes a node. */
export interface ReleaseReadings {
    inspect(host: string, to: Release): Promise<HostReleases>;
    running(host: string): Promise<RunningComponents>;
    /** Why workloads would break: webhooks without a backend and, before a new minor version, removed APIs in use. */
    apiObstacles(newMinor: string | undefined): Promise<readonly string[]>;
}

/** The release of a node or an etcd host. */
export interface ReleaseControl extends ReleaseReadings {
    /** Takes a snapshot, compares each stored copy with its checksum, and returns its name. */
    snapshot(label: string, report: Report, warn: Report): Promise<string>;
    prepare(host: string, change: ReleaseChange, reporter: Reporter): Promise<void>;
    activate(host: string, change: ReleaseChange, reporter: Reporter): Promise<void>;
    /** Activates the staged kubelet settings. May leave kubelet stopped until {@link restart}. */
    activateKubelet(host: string, change: KubeletChange, reporter: Reporter): Promise<void>;
    /** Reverts this run's {@link activateKubelet}, and restarts kubelet. */
    rollBackKubelet(host: string, change: KubeletChange, reporter: Reporter): Promise<void>;
    restart(host: string, services: readonly Service[], report: Report): Promise<void>;
    /** Restarts a kubelet that the activation has connected directly to its own API server. */
    useLocalBalancer(controlPlane: string, report: Report): Promise<void>;
    /**
     * Restores the files that this run has replaced, and restarts these services.
     * @param keepsEtcd leaves etcd's manifest as it is; only on a cluster that kubeadm has created
     */
    rollBack(
        host: string,
        runId: string,
        services: readonly Service[],
        reporter: Reporter,
        keepsEtcd?: boolean,
    ): Promise<void>;
    /** @throws RemoteError unless a write, a read, a watch and a pod log succeed through the host's own API server */
    canary(controlPlane: string): Promise<void>;
    /** Makes the host's controller manager and scheduler lead, once for each release. @throws RemoteError if one fails as the leader */
    verifyLeaders(controlPlane: string, reporter: Reporter): Promise<void>;
}

/** The add-ons, and kubeadm's objects. */
export interface AddonControl {
    cluster(controlPlane: string): Promise<ClusterRelease>;
    /** Writes kubeadm's configuration and RBAC rules. */
    configureCluster(controlPlane: string, report: Report, kubernetes: string): Promise<void>;
    setImage(controlPlane: string, addon: Addon, image: string): Promise<void>;
    /** Runs an image in a DaemonSet's pod on this control plane only. Returns what is lacking; undefined once it works. Idempotent. */
    canary(controlPlane: string, addon: Addon, image: string): Promise<string | undefined>;
    /** Restores the pods that {@link canary} has changed. */
    endCanary(controlPlane: string): Promise<void>;
    /** The progress of an add-on's rollout; undefined when it is complete. Replaces outdated pods if a node that is down stalls it. */
    rollout(controlPlane: string, addon: Addon): Promise<string | undefined>;
}

/** What a node's repository offers of a Kubernetes version. */
export interface PackageOffer {
    /** The installed packages among kubeadm, kubelet and kubectl, with exact revisions such as `1.36.3-1.1`. */
    readonly packages: readonly { readonly name: string; readonly installed: string; readonly target: string }[];
    /** The file that names the repository. */
    readonly source: string;
    /** The path of the new kubeadm on the host, which is unpacked and not installed. */
    readonly kubeadm: string;
    readonly warnings: readonly string[];
}

/**
 * kubeadm, kubelet and kubectl, from apt or dnf repositories that are laid out like pkgs.k8s.io. Every method can be killed and
 * repeated, and preserves holds, exclusions and version locks. `version` is like `v1.36.3`.
 */
export interface KubernetesPackages {
    /** Writes only to quorate's cache directory. @throws RefusedError if the host cannot get this version with a verified signature */
    resolve(host: string, version: string, report: Report): Promise<PackageOffer>;
    /** Resolves, then caches the new and the installed packages, so that the other methods need no repository. @throws RefusedError */
    download(host: string, version: string, report: Report): Promise<void>;
    /** Switches the host's source to the new minor version, and installs. `kubelet` includes kubectl. The caller restarts kubelet. */
    install(host: string, version: string, part: "kubeadm" | "kubelet", report: Report): Promise<void>;
    /** Restores the packages and the source that {@link download} found. The caller restarts kubelet. */
    rollBack(host: string, version: string, report: Report): Promise<void>;
    /** Deletes what {@link resolve} has cached; with `all`, also the downloads, after which no rollback is possible. */
    clean(host: string, scope: "resolved" | "all"): Promise<void>;
}
