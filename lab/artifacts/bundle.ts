import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { link, mkdir, readFile, readdir, readlink, rename, rm, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { ensureCached } from "../cache";
import { LabError } from "../errors";
import type { Progress } from "../progress";
import { formatSeconds } from "../progress";
import { cachePath, recipeHash } from "../settings";
import { type Locate, artifactEntry, ensureArtifact, ensureArtifacts } from "./artifact";
import { type Artifact, pulumiArtifact, releaseArtifacts } from "./catalogue";
import { ensureDebianFiles } from "./debian";
import { sha256OfFile, writeImageArchive } from "./imageArchive";
import { type ImageRecipe, releaseImages } from "./imageCatalogue";
import { ensureNetworkLayer, ensureProgramLayer, ensureSkeletonLayer } from "./imageLayers";
import type { ReleaseName } from "./labReleases";

/** A directory with all binaries and images of a cluster: `bin`, `cni`, `images` and SHA256SUMS. */
export interface Bundle {
    readonly directory: string;
    /** sha256 of the SHA256SUMS file: names the bundle's exact contents. */
    readonly sha256sums: string;
}

/** The bundle's binaries by directory, as `artifact/program`. */
export const bundlePrograms: Readonly<Record<string, readonly string[]>> = {
    bin: [
        ...["kubernetes/kubeadm", "kubernetes/kubelet", "kubernetes/kubectl"],
        ...["containerd/containerd", "containerd/containerd-shim-runc-v2", "containerd/ctr"],
        ...["etcd/etcd", "etcdctl/etcdctl", "etcdutl/etcdutl"],
    ],
    cni: ["bridge", "loopback", "host-local", "portmap", "firewall"].map((plugin) => `cni-plugins/${plugin}`),
};

/**
 * A release's bundle, from the cache or built now. Each artifact is cached separately, so an interrupted build resumes.
 */
export async function ensureBundle(progress: Progress, release: ReleaseName = "current"): Promise<Bundle> {
    const started = Date.now();
    const directory = await bundlePath(release);
    if (!existsSync(directory)) {
        await ensureCached(path.basename(directory), (partial) => makeBundle(partial, release, progress));
        progress.note(`bundle complete after ${formatSeconds(Date.now() - started)}: ${directory}`);
    }
    const sums = await readFile(path.join(directory, "SHA256SUMS"));
    return { directory, sha256sums: createHash("sha256").update(sums).digest("hex") };
}

/** The directory of the current release's bundle, if it has been built. */
export async function bundleDirectory(): Promise<string | undefined> {
    const directory = await bundlePath("current");
    return existsSync(directory) ? directory : undefined;
}

async function bundlePath(release: ReleaseName): Promise<string> {
    const given = process.env["QUORATE_LAB_BUNDLE"];
    if (given && release === "current") {
        if (existsSync(path.join(given, "SHA256SUMS"))) return path.resolve(given);
        throw new LabError(`QUORATE_LAB_BUNDLE: ${given} is not a bundle; create it with \`quorate bundle create\``);
    }
    const entries = await Promise.all(releaseArtifacts(release).map(artifactEntry));
    return cachePath(`bundle-${recipeHash(entries, releaseImages(release), bundlePrograms)}`);
}

/** The Pulumi command line, as a path in the cache. */
export async function ensurePulumi(progress: Progress): Promise<string> {
    const directory = await ensureArtifact(pulumiArtifact, progress);
    const tool = cachePath("tools", "pulumi");
    await mkdir(path.dirname(tool), { recursive: true });
    const program = path.join(directory, "pulumi");
    if ((await readlink(tool).catch(() => "")) !== program) {
        await rm(`${tool}.new`, { force: true });
        await symlink(program, `${tool}.new`);
        await rename(`${tool}.new`, tool);
    }
    return tool;
}

/** Downloads or builds the artifacts, and the binary of the `pause` image. */
export async function ensureClusterPrograms(artifacts: readonly Artifact[], progress: Progress): Promise<Locate> {
    return ensureArtifacts(artifacts, progress, { pause: await ensureDebianFiles("pause", ["catatonit"], progress) });
}

async function makeBundle(directory: string, release: ReleaseName, progress: Progress): Promise<void> {
    const locate = await ensureClusterPrograms(releaseArtifacts(release), progress);
    for (const [folder, files] of Object.entries(bundlePrograms)) {
        await mkdir(path.join(directory, folder));
        for (const file of files) await link(locate(file), path.join(directory, folder, path.basename(file)));
    }
    await progress.during("container images", async (detail) => {
        await mkdir(path.join(directory, "images"));
        for (const recipe of releaseImages(release)) {
            detail(recipe.reference);
            const layers = await imageLayers(recipe, locate, progress);
            await writeImageArchive(recipe, layers, path.join(directory, "images", `${recipe.name}.tar`));
        }
    });
    await progress.during("checksums", () => writeChecksums(directory));
}

/** The layers of an image, the lowest first. */
export async function imageLayers(recipe: ImageRecipe, locate: Locate, progress: Progress): Promise<string[]> {
    const located = Object.entries(recipe.programs).map(([inImage, program]) => [inImage, locate(program)] as const);
    return [
        await ensureSkeletonLayer(),
        ...(recipe.networkTools ? [await ensureNetworkLayer(progress)] : []),
        await ensureProgramLayer(recipe.name, Object.fromEntries(located)),
    ];
}

/** Writes SHA256SUMS over every file, in the form of `sha256sum --check`. */
async function writeChecksums(directory: string): Promise<void> {
    const lines: string[] = [];
    for (const folder of ["bin", "cni", "images"]) {
        for (const file of (await readdir(path.join(directory, folder))).sort()) {
            const name = path.posix.join(folder, file);
            lines.push(`${await sha256OfFile(path.join(directory, name))}  ${name}\n`);
        }
    }
    await writeFile(path.join(directory, "SHA256SUMS"), lines.join(""));
}
