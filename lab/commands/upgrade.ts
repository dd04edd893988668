import { readFile } from "node:fs/promises";
import { labReleases, type ReleaseName } from "../artifacts/labReleases";
import { bringUp, outputsPath, saveOutputs } from "../cluster/cluster";
import { ensureCompiled } from "../cluster/compiled";
import { hasCluster, hasNothingToUpgrade, upgradeCluster, withSnapshotOption } from "../cluster/quorate";
import { readClusterStack } from "../cluster/stack";
import { ensureReleaseConfig } from "../cluster/stackConfig";
import { LabError } from "../errors";
import { whileLocked } from "../lock";
import { labProfile } from "../profiles";
import { Progress } from "../progress";
import { labReleaseName, recordRelease } from "../releaseChoice";
import { withProfileLoad } from "./profileLoad";

/**
 * `npm run lab -- upgrade [OPTION...]`: stages the next release once the cluster runs the lab's present one, then upgrades under load.
 * @returns the exit code of `quorate upgrade`
 */
export async function upgrade(options: readonly string[]): Promise<number> {
    if (!hasCluster()) {
        throw new LabError("there is no cluster to upgrade; create it: npm run lab -- up --release older");
    }
    const progress = new Progress();
    await ensureCompiled(progress);
    const { variant } = await labProfile();
    if (variant !== undefined) return withProfileLoad(upgradeCluster, options);
    if (options.includes("--help") || options.includes("-h")) return upgradeCluster(options);
    await whileLocked(async () => {
        const { next } = labReleases[await labReleaseName()];
        // A `pulumi up` outside the lab's commands may have changed the outputs.
        await saveOutputs();
        if (next !== undefined && (await hasNothingToUpgrade())) await stageRelease(next, progress);
    });
    return withProfileLoad(upgradeCluster, withSnapshotOption(options, await readFile(outputsPath(), "utf8")));
}

/** Keeps all other edits of the stack file. Records the release last, so that a rerun repeats a failed `pulumi up`. */
export async function stageRelease(release: ReleaseName, progress: Progress): Promise<void> {
    const cluster = { ...(await readClusterStack()), ...(await ensureReleaseConfig(release, progress)) };
    await progress.during(`pulumi up: release ${release}`, () => bringUp(cluster));
    await recordRelease(release);
}
