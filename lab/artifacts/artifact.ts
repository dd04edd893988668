import path from "node:path";
import { ensureCached } from "../cache";
import type { Progress } from "../progress";
import { ensurePrograms } from "../programs";
import { recipeHash } from "../settings";
import type { Artifact } from "./catalogue";
import { buildWithGo, goRecipe } from "./goBuild";
import { downloadRelease, releaseIsReachable } from "./release";

/**
 * The cache directory with an artifact's binaries. They are downloaded if the project's site is reachable, and built
 * otherwise.
 */
export async function ensureArtifact(artifact: Artifact, progress: Progress): Promise<string> {
    return ensureCached(await artifactEntry(artifact), async (directory) => {
        const title = `${artifact.name} ${artifact.version}`;
        const { build, programs } = artifact;
        if (build === undefined) await ensurePrograms(["unzip", "zstd"], progress);
        if (build === undefined || (await releaseIsReachable(artifact))) {
            await progress.during(`${title}, downloaded`, (detail) => downloadRelease(artifact, directory, detail));
        } else {
            if (build.staticC) await ensurePrograms(["gcc"], progress);
            await progress.during(`${title}, built from Go modules`, (detail) =>
                buildWithGo(build, programs, directory, detail),
            );
        }
    });
}

/** Returns the path of a binary, given as `artifact/program`. */
export type Locate = (program: string) => string;

/** Downloads or builds each artifact. @param others directories of binaries from other sources, by artifact name */
export async function ensureArtifacts(
    artifacts: readonly Artifact[],
    progress: Progress,
    others: Readonly<Record<string, string>> = {},
): Promise<Locate> {
    const directories = new Map(Object.entries(others));
    for (const artifact of artifacts) directories.set(artifact.name, await ensureArtifact(artifact, progress));
    return (program) => {
        const [name = "", ...rest] = program.split("/");
        const directory = directories.get(name);
        if (directory === undefined) throw new Error(`no artifact has the program ${program}`);
        return path.join(directory, ...rest);
    };
}

/** Name of an artifact's cache entry. */
export async function artifactEntry({ name, version, build, release }: Artifact): Promise<string> {
    return `artifacts/${name}-${version}-${recipeHash(build ? await goRecipe(build) : release)}`;
}
