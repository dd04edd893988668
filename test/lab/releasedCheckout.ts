import { rm } from "node:fs/promises";
import path from "node:path";
import { ensureCached } from "../../lab/cache";
import { projectDirectory } from "../../lab/cluster/pulumi";
import { run } from "../../lab/process";
import { Progress } from "../../lab/progress";

/** The commits whose clusters, journals and snapshots must keep working, oldest first. */
export const RELEASED_COMMITS = [
    { commit: "957e9c5a", version: "0.1.0" },
    { commit: "486e21be", version: "0.1.0" },
    { commit: "701aac7f", version: "0.2.0" },
    { commit: "fb4c9e3e", version: "0.3.0" },
    { commit: "d3fe14fe", version: "0.3.1-dev" },
    { commit: "49989513", version: "0.4.0" },
    { commit: "4e8aa270", version: "0.4.1-dev" },
    { commit: "5510f1c9", version: "0.5.0" },
];

const PREPARE = 'require("./lab/prepare").prepareLab(new (require("./lab/progress").Progress)())';

/**
 * A released version, built from this repository's history into the cache, with the artifacts of its lab.
 * @throws LabError in a shallow clone that lacks the commit
 */
export async function releasedCheckout(commit: string): Promise<string> {
    const progress = new Progress();
    const checkout = await ensureCached(`release-${commit}`, (directory) =>
        progress.during(`quorate ${commit}`, async (onLine) => {
            const archive = path.join(directory, "source.tar");
            await run("git", ["archive", "--output", archive, commit], { cwd: projectDirectory });
            await run("tar", ["-xf", archive, "-C", directory]);
            await rm(archive);
            await run("npm", ["ci"], { cwd: directory, onLine });
        }),
    );
    await progress.during(`the artifacts of ${commit}`, (onLine) =>
        run("node", ["--require", "ts-node/register/transpile-only", "--eval", PREPARE], { cwd: checkout, onLine }),
    );
    return checkout;
}
