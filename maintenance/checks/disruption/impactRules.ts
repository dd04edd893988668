import { PLAN_RULES } from "../../../policies/rules/workloadRules";

/** The headings of the rules that plans use. */
export const IMPACT_RULES = PLAN_RULES.map(({ name, consequence }) => ({ name, heading: consequence.heading }));
