import type { ClusterConfigInput } from "../../model/clusterConfig";
import { ensureBundle } from "../artifacts/bundle";
import { imageReference } from "../artifacts/imageCatalogue";
import { type ReleaseName, releaseVersions } from "../artifacts/labReleases";
import type { LabHostEntry } from "../hosts/inventory";
import { releaseOnHost } from "../image/hostImage";
import { type Profile, profiles } from "../profiles";
import { Progress } from "../progress";
import { type LabRole, labNetwork } from "../topology";

type Role = ClusterConfigInput["hosts"][number]["role"];

/** The cluster role for each lab role. A bastion belongs to no cluster. */
export const ROLES: Readonly<Record<Exclude<LabRole, "bastion">, Role>> = {
    loadBalancer: "load-balancer",
    etcd: "etcd",
    controlPlane: "control-plane",
    worker: "worker",
};

/**
 * Every kubelet sees the machine's disk. By default it evicts pods and deletes images, which the lab cannot pull again,
 * when less than 15% is free.
 */
const ON_A_FULL_DISK = {
    evictionHard: { "nodefs.available": "1Gi", "imagefs.available": "1Gi" },
    imageGCHighThresholdPercent: 100,
};

/**
 * The lab's cluster as a stack's configuration, the value of `quorate:cluster`.
 *
 * @param cgroupV1 whether the lab's machine, and so its hosts, run cgroup v1
 * @param profile which of the lab's hosts belong to it, and how
 * @param release the release of the bundle
 */
export function labClusterConfig(
    hosts: readonly LabHostEntry[],
    bundleSha256sums: string,
    cgroupV1: boolean,
    { hosts: names, configure = (cluster) => cluster }: Pick<Profile, "hosts" | "configure"> = profiles.default,
    release: ReleaseName = "current",
): ClusterConfigInput {
    const { versions, artifacts } = releaseConfig(release, bundleSha256sums);
    return configure({
        name: "lab",
        versions,
        hosts: hosts
            .filter((host) => names.includes(host.name))
            .flatMap(({ name, address, role, hostKey }) =>
                role === "bastion" ? [] : [{ name, address, role: ROLES[role], hostKey }],
            ),
        endpoint: {
            address: labNetwork.virtualAddress,
            ingress: [
                { name: "ingress-http", port: 80, protocol: "http", checkPath: "/kube-system/healthz" },
                { name: "ingress-https", port: 443, protocol: "tcp" },
            ],
        },
        network: { hosts: labNetwork.cidr },
        artifacts,
        kubelet: { allowCgroupV1: cgroupV1, extraConfig: ON_A_FULL_DISK },
        // The tests that need snapshots add their own key.
        snapshots: { recipients: [] },
        protect: false,
        allowDrills: true,
    });
}

/** The part of a cluster's configuration that an upgrade changes. */
export type ReleaseConfig = Pick<ClusterConfigInput, "versions" | "artifacts">;

/** `versions` and `artifacts` for a release whose bundle has the given checksum. */
export function releaseConfig(release: ReleaseName, bundleSha256sums: string): ReleaseConfig {
    const { kubernetes, etcd, containerd, cniPlugins, coredns, flannel, pause } = releaseVersions(release);
    return {
        versions: { kubernetes: `v${kubernetes}`, etcd, containerd, cniPlugins, coredns, flannel, pause },
        artifacts: {
            source: "bundle",
            directory: releaseOnHost(release),
            sha256sums: bundleSha256sums,
            images: ["skipper", "agnhost"].map((name) => ({ name, reference: imageReference(name) })),
        },
    };
}

/** `versions` and `artifacts` for a release. Builds its bundle if the cache does not have it. */
export async function ensureReleaseConfig(
    release: ReleaseName,
    progress: Progress = new Progress(),
): Promise<ReleaseConfig> {
    return releaseConfig(release, (await ensureBundle(progress, release)).sha256sums);
}
