import type { Report } from "./report";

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
