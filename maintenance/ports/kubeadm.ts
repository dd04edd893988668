import type { Addon } from "../../steps/release/releaseScripts";
import type { Report } from "./report";

/** A difference from what kubeadm renders. It has no values, because they may be secret. */
export interface ManualEdit {
    /** A path, or an object such as `deployment/coredns`. */
    readonly file: string;
    readonly field: string;
    readonly change: "added" | "changed" | "removed";
}

/** A workload in kube-system that has the name of one of kubeadm's add-ons. */
export interface KubeadmAddon {
    readonly name: Addon;
    readonly image: string;
    /** Whether it has imagePullSecrets, in which case only kubelet can pull its image. */
    readonly hasPullSecrets: boolean;
    /** Why quorate must not change it, as in `Helm manages it`. */
    readonly leftAlone?: string | undefined;
}

/** What kubeadm has stored in the cluster. Here and below, versions have no leading `v`. */
export interface KubeadmCluster {
    readonly version: string;
    readonly addons: readonly KubeadmAddon[];
}

/** The versions in a control plane's manifests. */
export interface ManifestVersions {
    readonly kubernetes: readonly string[];
    /** Missing unless kubeadm manages an etcd member there. */
    readonly etcdTag?: string | undefined;
}

/** What a node is upgraded to. */
export interface KubeadmTarget {
    readonly kubernetes: string;
    readonly etcdTag?: string | undefined;
}

/** What an upgrade would do to a node's files. */
export interface NodePreview {
    readonly edits: readonly ManualEdit[];
    /** kubeadm's own changes. Each line has a manifest's name, then the field. */
    readonly manifestDiff: readonly string[];
    /** The images of the manifests that change. */
    readonly images: readonly string[];
    readonly changesEtcd: boolean;
    readonly blockers: readonly string[];
    readonly warnings: readonly string[];
}

/** What the new binaries say about a node's settings. */
export interface SettingsCheck {
    /** Each has the binary's error, and the files with that setting. */
    readonly problems: readonly string[];
    /** Why a binary could not check them. */
    readonly warnings: readonly string[];
}

/** What the upgrade of a cluster that kubeadm has created reads. A method with a version needs that version's unpacked kubeadm. */
export interface KubeadmReadings {
    cluster(): Promise<KubeadmCluster>;
    manifestVersions(controlPlane: string): Promise<ManifestVersions>;
    /**
     * By the last part of each image's name. They are kubeadm's defaults, unless its configuration pins them.
     * @throws RefusedError if that kubeadm rejects its configuration
     */
    imageTags(controlPlane: string, version: string): Promise<Readonly<Record<string, string>>>;
    preview(node: string, target: KubeadmTarget): Promise<NodePreview>;
    /** Runs the new kubelet and the images of the preview, which must have been pulled, so that they start nothing. */
    checkSettings(node: string, target: KubeadmTarget): Promise<SettingsCheck>;
    addonEdits(controlPlane: string, addon: Addon): Promise<readonly ManualEdit[]>;
}

/** The kubeadm-specific operations of an upgrade. Activating the release uses `ReleaseControl` and `AddonControl`. */
export interface KubeadmControl extends KubeadmReadings {
    /** Pulls the images that the node lacks. @throws RemoteError with the image and the runtime's error */
    pull(node: string, images: readonly string[], report: Report): Promise<void>;
}

/** The parts of an image reference; those that it lacks are empty. */
export function imageParts(image: string): { repository: string; tag: string; digest: string } {
    const [, repository = "", tag = "", digest = ""] = /^(.*?)(?::([\w.-]+))?(@.*)?$/.exec(image) ?? [];
    return { repository, tag, digest };
}

/** `3.6.8` for `3.6.8-0` and `v3.6.8`; undefined for a tag without a version. */
export function tagVersion(tag: string): string | undefined {
    return /^v?(\d+\.\d+\.\d+)/.exec(tag)?.[1];
}

/** Whether a tag is like upstream's, and not that of a custom build. */
export function isUpstreamTag(tag: string): boolean {
    return /^v?\d+\.\d+\.\d+(-\d+)?$/.test(tag);
}
