import { apiReadiness } from "./apiReadiness";
import { commandSecrets } from "./commandSecrets";
import { deleteWithTriggers } from "./deleteWithTriggers";
import { etcdProtected } from "./etcdProtected";
import { hostKeyPinned } from "./hostKeyPinned";
import { nodePatience } from "./nodePatience";
import { oddEtcd } from "./oddEtcd";
import type { Rule } from "./rule";
import { shutdownOutlastsChecks } from "./shutdownOutlastsChecks";
import { twoLoadBalancers } from "./twoLoadBalancers";
import { WORKLOAD_RULES } from "./workloadRules";

/** Every rule of the pack: those for the cluster, then those for workloads. */
export const RULES: readonly Rule[] = [
    hostKeyPinned,
    commandSecrets,
    deleteWithTriggers,
    etcdProtected,
    oddEtcd,
    twoLoadBalancers,
    apiReadiness,
    shutdownOutlastsChecks,
    nodePatience,
    ...WORKLOAD_RULES,
];
