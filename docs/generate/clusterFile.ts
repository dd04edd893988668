import { sections } from "./configuration";
import { head } from "./markdown";
import { CLUSTER_FILE } from "./stackSchema";

const INTRODUCTION =
    "A cluster file describes [an existing kubeadm or Kubespray cluster](../guide/existing-cluster.md). " +
    "`quorate discover` writes it, and the other commands read it with `--cluster FILE`. It is YAML, and contains " +
    "no secret. Unknown keys are rejected. A required key below an optional one is required only if its parent is " +
    "present. [cluster.schema.json](cluster.schema.json) is the JSON schema, for editors.";

/** The reference of every key of a cluster file. */
export function clusterFilePage(): string {
    return [head("Cluster file"), INTRODUCTION, "## Keys", sections(CLUSTER_FILE, { withLater: false })].join("\n\n");
}
