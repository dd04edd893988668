import path from "node:path";
import { ensureBundle } from "../artifacts/bundle";
import { kubeconfigPath } from "../environment";
import { type RunOptions, run } from "../process";
import { Progress } from "../progress";
import { labReleaseName } from "../releaseChoice";

/** Runs the kubectl of the lab's release as the administrator, and returns its output. @throws LabError when it fails */
export async function kubectl(args: readonly string[], options: RunOptions = {}): Promise<string> {
    const { directory } = await ensureBundle(new Progress(), await labReleaseName());
    return run(path.join(directory, "bin/kubectl"), args, { ...options, env: { KUBECONFIG: kubeconfigPath() } });
}
