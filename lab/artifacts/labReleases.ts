import { artifactVersions } from "./versions";

/** The components in which a release can differ from the current one. */
export type Component = "kubernetes" | "etcd" | "containerd" | "coredns" | "pause";

/** A key of {@link labReleases}. */
export type ReleaseName =
    | "current"
    | "newer"
    | "older"
    | "oldest"
    | "unpatched"
    | "patched"
    | "etcd-3.6"
    | "etcd-3.7"
    | "stock"
    | "etcd-3.6.11";

/** A set of versions for which the lab can make a bundle. */
export interface LabRelease {
    /** A short description, for the help. */
    readonly about: string;
    /** Versions that differ from the current ones. All other components are the current release's artifacts. */
    readonly versions: Readonly<Partial<Record<Component, string>>>;
    /** Directory below `modules/` that builds the components in `versions`. */
    readonly module?: string;
    /** The release that it is upgraded to. Its hosts have that bundle, too. */
    readonly next?: ReleaseName;
    /** Kubernetes' binaries are conda-forge's, which saves a build. They are linked dynamically. */
    readonly conda?: CondaBuild;
}

/** One build of conda-forge's `kubernetes-*` packages, for amd64. */
export interface CondaBuild {
    readonly build: string;
    readonly sha256: Readonly<Record<"client" | "node" | "server", string>>;
}

const older = { kubernetes: "1.35.4", etcd: "3.6.8", containerd: "2.2.3", coredns: "1.13.1", pause: "3.10.1" };

const CONDA = {
    "1.34.0": {
        build: "h6950dcc_0",
        sha256: {
            client: "a6ea465425d8789a5210839c2ebfc1c8fbd6af5b99c786881229ca8b8d2e579e",
            node: "464c7f3aa374e023cdb066b32e1715141a8c41c71a9c4c21e3a3e31199cda5cf",
            server: "4c17b091d4a19ee33caf4bb0a693f200acdef2509956cbdf400f7fce4b35852a",
        },
    },
    "1.34.3": {
        build: "h6950dcc_0",
        sha256: {
            client: "1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e",
            node: "d1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16",
            server: "631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907",
        },
    },
} as const satisfies Readonly<Record<string, CondaBuild>>;

/** The releases that `npm run lab -- up --release` accepts. */
export const labReleases: Readonly<Record<ReleaseName, LabRelease>> = {
    current: { about: "quorate's default versions", versions: {} },
    older: { about: "the previous minor version of Kubernetes", versions: older, module: "older", next: "current" },
    oldest: {
        about: "the oldest supported minor version of Kubernetes",
        versions: { ...older, kubernetes: "1.34.3" },
        module: "older",
        next: "older",
        conda: CONDA["1.34.3"],
    },
    unpatched: {
        about: "a Kubernetes that has a newer patch version",
        versions: { kubernetes: "1.34.0", pause: older.pause },
        next: "patched",
        conda: CONDA["1.34.0"],
    },
    patched: {
        about: "that patch version",
        versions: { kubernetes: "1.34.3", pause: older.pause },
        conda: CONDA["1.34.3"],
    },
    "etcd-3.6": {
        about: "an etcd 3.6 that can be upgraded to 3.7",
        versions: { etcd: "3.6.14" },
        module: "etcd-3.6",
        next: "etcd-3.7",
    },
    "etcd-3.7": { about: "the next minor version of etcd", versions: { etcd: "3.7.5" }, module: "etcd-3.7" },
    // It is not `next` of the current release, because every lab would then build it.
    newer: {
        about: "the next minor versions of Kubernetes, etcd and containerd",
        versions: { kubernetes: "1.37.3", etcd: "3.7.5", containerd: "2.4.3" },
        module: "newer",
    },
    stock: {
        about: "the etcd that kubeadm installs",
        versions: { etcd: older.etcd },
        module: "older",
        next: "etcd-3.6.11",
    },
    "etcd-3.6.11": {
        about: "the oldest etcd that can be upgraded to 3.7",
        versions: { etcd: "3.6.11" },
        module: "etcd-3.6.11",
        next: "newer",
    },
};

/** A release and those that follow it, in the order of their upgrades. */
export function upgradePath(release: ReleaseName): readonly ReleaseName[] {
    const { next } = labReleases[release];
    return next === undefined ? [release] : [release, ...upgradePath(next)];
}

/** The version of every artifact in a release. */
export function releaseVersions(release: ReleaseName): Readonly<Record<keyof typeof artifactVersions, string>> {
    return { ...artifactVersions, ...labReleases[release].versions };
}
