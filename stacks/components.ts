/**
 * The entry point `quorate/components`. The package has no main entry, because in a checkout Pulumi would run that
 * instead of stacks/index.ts.
 */
import "../model/checkPlatform";

export { HaCluster, type HaClusterArgs, type HaClusterSettings } from "../components/cluster/haCluster";
export { HaIngress, type HaIngressArgs } from "../components/workload/haIngress";
export { HaStatefulWorkload, type HaStatefulWorkloadArgs } from "../components/workload/haStatefulWorkload";
export { HaWorkload, type HaWorkloadArgs } from "../components/workload/haWorkload";
export { VeleroBackups, type VeleroBackupsArgs } from "../components/workload/veleroBackups";
export type { ClusterConfigInput } from "../model/clusterConfig";
export { ConfigError, type ConfigProblem } from "../model/configError";
export type { StackInventory as ClusterInventory } from "../model/inventory";
export { clusterArgs } from "../components/cluster/settings/clusterArgs";
