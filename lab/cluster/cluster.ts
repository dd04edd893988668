import { writeFile } from "node:fs/promises";
import type { ClusterConfigInput } from "../../model/clusterConfig";
import type { WorkloadsConfigInput } from "../../model/workloadsConfig";
import { LabError } from "../errors";
import { statePath } from "../settings";
import { kubeconfigPath } from "../environment";
import { pulumiAttached, stackName, workloadsStackName } from "./pulumi";
import { stackOutputs, writeClusterStack, writeWorkloadsStack } from "./stack";

/** The stack's outputs, secrets shown: what `quorate --outputs` reads. */
export const outputsPath = () => statePath("outputs.json");

/**
 * Runs `pulumi up` with this configuration, and saves the kubeconfig and outputs in the lab's state, readable only by
 * root.
 * @throws LabError if `pulumi up` fails; it has printed the reason
 */
export async function bringUp(cluster: ClusterConfigInput): Promise<void> {
    await writeClusterStack(cluster);
    await pulumiUp(stackName());
    await saveOutputs();
}

/** Like {@link bringUp}, for the workloads stack: the ingress controller and the reference application. */
export async function bringUpWorkloads(workloads: WorkloadsConfigInput): Promise<void> {
    await writeWorkloadsStack(workloads);
    await pulumiUp(workloadsStackName());
}

async function pulumiUp(stack: string): Promise<void> {
    const status = await pulumiAttached(["up", "--yes", "--skip-preview", "--stack", stack, "--non-interactive"]);
    if (status !== 0) throw new LabError(`pulumi up of ${stack} exited with status ${status}; its messages are above`);
}

/** Writes kubeconfig and outputs of the last `up`. */
export async function saveOutputs(): Promise<void> {
    const outputs = await stackOutputs();
    await writeFile(outputsPath(), outputs, { mode: 0o600 });
    const { kubeconfig } = JSON.parse(outputs) as { kubeconfig?: string };
    if (kubeconfig !== undefined) await writeFile(kubeconfigPath(), kubeconfig, { mode: 0o600 });
}
