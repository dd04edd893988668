import { ensureCached } from "../cache";
import type { Progress } from "../progress";
import { ensurePrograms } from "../programs";
import { recipeHash } from "../settings";
import type { Artifact } from "./catalogue";
import { buildWithGo, goRecipe } from "./goBuild";
import { downloadRelease, releaseIsReachable } from "./release";

/** The cache folder with an artifact's programs: downloaded where its project's site answers, built where not. */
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

/** Name of an artifact's cache entry. */
export async function artifactEntry({ name, version, build, release }: Artifact): Promise<string> {
    return `artifacts/${name}-${version}-${recipeHash(build ? await goRecipe(build) : release)}`;
}
