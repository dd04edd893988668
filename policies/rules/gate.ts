import type { Finding } from "./finding";
import type { Check } from "./rule";

// The policy pack and `doctor -f` fail for the same findings: those of a mandatory rule that are not mere advice.

/** The entry of the policy configuration that says who drains the cluster's nodes. */
export const DRAINS = "drains";
/** The values of its key `by`. The first is the default. */
export const DRAINERS = ["kubectl", "quorate"] as const;
/** One of {@link DRAINERS}. */
export type Drainer = (typeof DRAINERS)[number];

/** The entry whose level applies to mere advice. In the pack, it is a policy, because Pulumi has one level for each. */
export const ADVICE = "advice";

/** Whether a finding of a rule that is mandatory by default would hurt nobody in this cluster. */
export function isMereAdvice({ level }: Check, { isAdvice, handled }: Finding, drainer: Drainer | undefined): boolean {
    return level === "mandatory" && (isAdvice === true || (handled !== undefined && drainer === "quorate"));
}
