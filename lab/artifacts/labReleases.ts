import { artifactVersions } from "./versions";

/** The components in which a release can differ from the current one. */
export type Component = "kubernetes" | "etcd" | "containerd" | "coredns" | "pause";

/** A set of versions for which the lab can make a bundle. */
export interface LabRelease {
    /** In a few words, for help. */
    readonly about: string;
    /** Versions that differ from the current ones. All other components are the current release's artifacts. */
    readonly versions: Readonly<Partial<Record<Component, string>>>;
    /** Directory below `modules/` that builds the components in `versions`. */
    readonly module?: string;
}

const table = {
    current: { about: "quorate's default versions", versions: {} },
    older: {
        about: "the previous minor version of Kubernetes, to upgrade from",
        versions: { kubernetes: "1.35.4", etcd: "3.6.8", containerd: "2.2.3", coredns: "1.13.1", pause: "3.10.1" },
        module: "older",
    },
} satisfies Record<string, LabRelease>;

/** A key of {@link labReleases}. */
export type ReleaseName = keyof typeof table;

/** The releases that `npm run lab -- up --release` accepts. */
export const labReleases: Readonly<Record<ReleaseName, LabRelease>> = table;

/** The version of every artifact in a release. */
export function releaseVersions(release: ReleaseName): Readonly<Record<keyof typeof artifactVersions, string>> {
    return { ...artifactVersions, ...labReleases[release].versions };
}
