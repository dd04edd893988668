import path from "node:path";
import { ensureBundle } from "../artifacts/bundle";
import { kubeconfigPath } from "../environment";
import { type RunOptions, run } from "../process";
import { Progress } from "../progress";
import { labReleaseName } from "../releaseChoice";
import { untilSucceeds } from "../wait";

const APPLY_MS = 300_000;

/** Runs the kubectl of the lab's release as the administrator, and returns its output. @throws LabError when it fails */
export async function kubectl(args: readonly string[], options: RunOptions = {}): Promise<string> {
    const { directory } = await ensureBundle(new Progress(), await labReleaseName());
    return run(path.join(directory, "bin/kubectl"), args, { ...options, env: { KUBECONFIG: kubeconfigPath() } });
}

/**
 * Applies objects, and throws if one is rejected.
 * @param client runs kubectl. The default retries, because a custom resource is rejected until its operator's webhook is reachable
 */
export async function applyObjects(items: readonly object[], client: typeof kubectl = retried): Promise<void> {
    const input = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await client(["apply", "--server-side", "--force-conflicts", "--filename=-"], { input });
}

function retried(args: readonly string[], options?: RunOptions): Promise<string> {
    return untilSucceeds("kubectl apply to succeed", APPLY_MS, () => kubectl(args, options));
}
