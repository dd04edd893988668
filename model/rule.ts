import type { ClusterConfig } from "./clusterConfig";
import type { ConfigProblem } from "./configError";

/** Finds conflicts between fields of a cluster's configuration that are each valid on their own. */
export type Rule = (config: ClusterConfig) => ConfigProblem[];

/** One finding of a rule. */
export function problem(path: string, message: string): ConfigProblem {
    return { path, message };
}
