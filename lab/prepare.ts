import path from "node:path";
import { type Bundle, ensureBundle, ensurePulumi } from "./artifacts/bundle";
import { releaseImages } from "./artifacts/imageCatalogue";
import { type ReleaseName, upgradePath } from "./artifacts/labReleases";
import { removeAbandonedEntries } from "./cache";
import { ensureCiliumHostLayer } from "./cilium/hostLayer";
import { ensureCiliumSoftware } from "./cilium/software";
import { type BootReport, bootHosts } from "./hosts";
import { ensureBaseImage } from "./image/baseImage";
import { type HostImage, type ImageAdditions, type ReleaseBundle, ensureImage } from "./image/hostImage";
import { ensureVmImage } from "./image/vmImage";
import { ensureRepositoryLayer } from "./kubeadm/repositories";
import { variantLayers } from "./kubeadm/variants";
import { requireMachine } from "./machine";
import { ensurePrograms, hostPrograms } from "./programs";
import { labProfile } from "./profiles";
import type { Progress } from "./progress";
import { findHost } from "./topology";

/** What hosts and the cluster are made with. */
export interface PreparedLab {
    /** The bundle that the cluster is installed from. */
    readonly bundle: Bundle;
    readonly image: HostImage;
    /** The Pulumi command line. */
    readonly pulumi: string;
}

/** Everything that must be there before a host can start: programs of this machine, the bundle, the image, Pulumi. */
export async function prepareLab(progress: Progress, release: ReleaseName = "current"): Promise<PreparedLab> {
    for (const note of await requireMachine()) progress.note(note);
    await ensurePrograms(hostPrograms, progress);
    await removeAbandonedEntries();
    const [bundle, base] = await both(ensureBundle(progress, release), ensureBaseImage(progress));
    const later: ReleaseBundle[] = [];
    for (const next of upgradePath(release).slice(1))
        later.push({ release: next, bundle: await ensureBundle(progress, next) });
    const { variant } = await labProfile();
    const additions = variant
        ? await kubeadmAdditions(release, later, await variantLayers(variant, progress))
        : await profileAdditions(progress);
    const [pulumi, image] = await both(
        ensurePulumi(progress),
        ensureImage(base, [{ release, bundle }, ...later], progress, additions),
    );
    return { bundle, image, pulumi };
}

/** The lab has no registry, so the hosts of an existing cluster start with the images of later releases. */
async function kubeadmAdditions(
    first: ReleaseName,
    later: readonly ReleaseBundle[],
    layers: readonly string[],
): Promise<ImageAdditions> {
    const imageArchives = later.flatMap(({ release, bundle }) =>
        releaseImages(release).map(({ name }) => path.join(bundle.directory, "images", `${name}.tar`)),
    );
    return { layers: [...layers, await ensureRepositoryLayer(first)], imageArchives };
}

/** Cilium's images must be on the hosts before `pulumi up`, which installs containerd and Cilium in one run. */
async function profileAdditions(progress: Progress): Promise<ImageAdditions | undefined> {
    if (!(await labProfile()).cilium) return undefined;
    const { imageArchives } = await ensureCiliumSoftware(progress);
    return { layers: [await ensureCiliumHostLayer()], imageArchives };
}

/** The image for new hosts with these traits. Only a virtual machine needs more than {@link prepareLab} provides. */
export async function prepareImage(
    progress: Progress,
    release: ReleaseName,
    traits: readonly string[],
): Promise<HostImage> {
    const { image } = await prepareLab(progress, release);
    return traits.includes("vm") ? ensureVmImage(image, progress) : image;
}

/** Unlike `Promise.all`, a failure waits for the other task, which must finish or remove its cache entry. */
async function both<A, B>(first: Promise<A>, second: Promise<B>): Promise<[A, B]> {
    await Promise.allSettled([first, second]);
    return [await first, await second];
}

/**
 * Starts the hosts of the lab's profile that do not run.
 * @param etcdDisk the last etcd member gets the trait `etcd-disk`
 */
export async function startHosts(lab: PreparedLab, progress: Progress, etcdDisk = false): Promise<BootReport> {
    const { hosts } = await labProfile();
    const members = hosts.filter((name) => ["controlPlane", "etcd"].includes(findHost(name).role));
    const traitsOf = (name: string): string[] => (etcdDisk && name === members.at(-1) ? ["etcd-disk"] : []);
    const report = await progress.during("hosts", () => bootHosts(hosts, lab.image, traitsOf));
    progress.note(report.started.length > 0 ? `started: ${report.started.join(" ")}` : "all hosts were running");
    if (report.outdated.length > 0) {
        progress.note(`on an older image: ${report.outdated.join(" ")}; npm run lab -- down, then up, recreates them`);
    }
    return report;
}
