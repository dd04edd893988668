import { autoscalerConflict } from "./autoscalerConflict";
import { autoscalerMinimum } from "./autoscalerMinimum";
import { budgetAllowsEviction } from "./budgetAllowsEviction";
import { budgetOverlap } from "./budgetOverlap";
import { budgetPresent } from "./budgetPresent";
import { budgetUnhealthyPods } from "./budgetUnhealthyPods";
import { imageTag } from "./imageTag";
import { ingressReplicas } from "./ingressReplicas";
import { livenessPatience } from "./livenessPatience";
import * as live from "./liveRules";
import { localData } from "./localData";
import { noCpuRequest } from "./noCpuRequest";
import { podsLost } from "./podsLost";
import { preStop } from "./preStop";
import { preStopFitsGrace } from "./preStopFitsGrace";
import { readinessProbe } from "./readinessProbe";
import { replicas } from "./replicas";
import { requestsAndLimits } from "./requestsAndLimits";
import { rollingUpdate } from "./rollingUpdate";
import type { Check, Rule, WorkloadText } from "./rule";
import { selectorMatches } from "./selectorMatches";
import { spreadAllowsDrain } from "./spreadAllowsDrain";
import { spreadOverNodes } from "./spreadOverNodes";

/** The rules on Kubernetes objects, which the pack and `doctor` share. */
export const WORKLOAD_RULES: readonly (Rule & WorkloadText)[] = [
    imageTag,
    readinessProbe,
    livenessPatience,
    preStop,
    preStopFitsGrace,
    requestsAndLimits,
    noCpuRequest,
    replicas,
    ingressReplicas,
    rollingUpdate,
    autoscalerMinimum,
    autoscalerConflict,
    spreadOverNodes,
    spreadAllowsDrain,
    budgetPresent,
    budgetAllowsEviction,
    budgetOverlap,
    budgetUnhealthyPods,
    selectorMatches,
    localData,
    podsLost,
];

/** The rules that need the facts of a running cluster, and so would never report in a preview. */
export const LIVE_RULES: readonly (Check & WorkloadText)[] = [
    live.blockingBudget,
    live.podsCanMove,
    live.capacity,
    live.rejectedReplacements,
    live.boundPods,
    live.singlePods,
    live.nodePods,
    live.boundReplicas,
    live.replicasTogether,
    live.uncheckedReplacements,
];

/** The rules whose effect a plan announces, the most serious first. A run prevents the effects of the others, or refuses. */
export const PLAN_RULES: readonly (Check & WorkloadText)[] = [
    live.rejectedReplacements,
    localData,
    podsLost,
    live.boundPods,
    live.singlePods,
    readinessProbe,
    live.boundReplicas,
    live.uncheckedReplacements,
];
