import { configuredOnly, policiesOf } from "./engine/policies";
import { RULES } from "./rules/rules";
import { LIVE_RULES } from "./rules/workloadRules";

/** All policies, also for use in other packs: `new PolicyPack("mine", { policies: [...policies, ...] })`. */
export const policies = [...LIVE_RULES.map(configuredOnly), ...policiesOf(RULES)];
