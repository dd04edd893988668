import type { PolicyResource, StackValidationPolicy } from "@pulumi/policy";
import { kindOf, nameOf } from "../graph/resource";
import type { Skip } from "../rules/finding";
import { rendersObjects } from "./previewResources";

/** The name of the policy that reports what the rules could not check. */
export const NOT_CHECKED = "not-checked";

/** A rule that could not be evaluated for a resource. */
export interface SkippedRule extends Skip {
    readonly rule: string;
}

/** More resources of one kind with the same reason share one message, as the steps of a new cluster do. */
const LISTED = 5;

const UNRENDERED = "the preview does not show its objects; check them with `quorate doctor -f`";

/**
 * The policy that reports what was not checked. It must be the last one of its pack.
 * @param skips filled by the other policies
 */
export function notCheckedPolicy(skips: readonly SkippedRule[]): StackValidationPolicy {
    return {
        name: NOT_CHECKED,
        description: "The preview has what every rule needs.",
        enforcementLevel: "advisory",
        severity: "low",
        validateStack({ resources }, report) {
            for (const resource of unrendered(resources)) {
                report(`${kindOf(resource)} ${resource.name}: ${UNRENDERED}`, resource.urn);
            }
            for (const alike of Map.groupBy(skips, ({ resource, why }) => `${kindOf(resource)} ${why}`).values()) {
                const each = [...Map.groupBy(alike, ({ resource }) => resource.urn).values()];
                const more = each.length > LISTED ? ` and ${each.length - 1} more` : "";
                for (const same of more === "" ? each : [alike]) {
                    const rules = [...new Set(same.map(({ rule }) => rule))].join(", ");
                    const [{ resource, why }] = same as [SkippedRule];
                    report(`${nameOf(resource)}${more}: ${why} (${rules})`, resource.urn);
                }
            }
        },
    };
}

/** The number of resources that a message of the policy stands for. */
export function resourcesIn(message: string): number {
    return 1 + Number(/^[^:]* and (\d+) more: /.exec(message)?.[1] ?? 0);
}

/** A Helm Release has no children; nor has a chart or manifest whose inputs are unknown. */
function unrendered(resources: readonly PolicyResource[]): PolicyResource[] {
    const parents = new Set(resources.map(({ parent }) => parent?.urn));
    return resources.filter(({ type, urn }) => rendersObjects(type) && !parents.has(urn));
}
