import { mkdir } from "node:fs/promises";
import path from "node:path";
import type { Bundle } from "../artifacts/bundle";
import type { ReleaseName } from "../artifacts/labReleases";
import { ensureCached } from "../cache";
import { run } from "../process";
import type { Progress } from "../progress";
import { recipeHash } from "../settings";
import { ensureContainerdStore } from "./containerdStore";

/** What a new host is made from. */
export interface HostImage {
    /** The lower directories of every host's overlay, uppermost first. */
    readonly lower: readonly string[];
    /** A containerd data directory with the bundle's images already imported. */
    readonly containerdStore: string;
}

/** Where a host finds the bundle, as sites with images of their own would put it. */
export const bundleOnHost = "/opt/quorate/bundle";

/** Where a host finds a release's bundle. */
export function releaseOnHost(release: ReleaseName): string {
    return release === "current" ? bundleOnHost : `${bundleOnHost}-${release}`;
}

/** A release with its bundle. */
export interface ReleaseBundle {
    readonly release: ReleaseName;
    readonly bundle: Bundle;
}

/** What a profile adds to the image. */
export interface ImageAdditions {
    /** Directories to lay over the base file system. */
    readonly layers: readonly string[];
    readonly imageArchives: readonly string[];
}

/** The golden image: the base file system with these bundles. Only the container images of the first one are imported. */
export async function ensureImage(
    base: string,
    bundles: readonly [ReleaseBundle, ...ReleaseBundle[]],
    progress: Progress,
    additions: ImageAdditions = { layers: [], imageArchives: [] },
): Promise<HostImage> {
    const layers = await Promise.all(bundles.map(ensureBundleLayer));
    const containerdStore = await ensureContainerdStore(bundles[0].bundle, progress, additions.imageArchives);
    return { lower: [...additions.layers, ...layers, base], containerdStore };
}

async function ensureBundleLayer({ release, bundle }: ReleaseBundle): Promise<string> {
    const name = release === "current" ? "bundle-layer" : `bundle-layer-${release}`;
    return ensureCached(`${name}-${recipeHash(bundle.sha256sums)}`, async (directory) => {
        const target = path.join(directory, releaseOnHost(release));
        await mkdir(path.dirname(target), { recursive: true });
        await run("cp", ["--archive", "--link", bundle.directory, target]);
    });
}
