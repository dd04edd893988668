import { policiesOf } from "./engine/policies";
import { RULES } from "./rules/rules";

/** All policies, also for use in other packs: `new PolicyPack("mine", { policies: [...policies, ...] })`. */
export const policies = policiesOf(RULES);
