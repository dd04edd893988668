import { matchesWildcard } from "../../model/matchesWildcard";
import type { GraphResource } from "../graph/resource";
import { at, text } from "../graph/value";
import { namespaceOf, workloadOf } from "../graph/workloads";

/** On an object or its pod template: the rules whose findings are intended there, separated by commas. */
export const IGNORE_ANNOTATION = "quorate.dev/doctor-ignore";

/**
 * Returns a test for whether a resource is exempt from a rule, by its annotation or by its name.
 * @param entries `namespace/name`, or the Pulumi name of a resource that is no Kubernetes object; `*` matches any characters
 */
export function exemptionTest(rule: string, entries: readonly string[]): (resource: GraphResource) => boolean {
    const exact = new Set(entries);
    const patterns = entries.filter((entry) => entry.includes("*"));
    const isListed = (name: string): boolean => exact.has(name) || patterns.some((each) => matchesWildcard(name, each));
    return (resource) => {
        const annotations = [at(resource.properties, "metadata", "annotations"), workloadOf(resource)?.annotations];
        const ignored = annotations.flatMap((each) => text(at(each, IGNORE_ANNOTATION))?.split(/[\s,]+/) ?? []);
        return ignored.includes(rule) || (entries.length > 0 && namesOf(resource).some(isListed));
    };
}

/** Pulumi appends a random suffix to a name that the program leaves out, and a CronJob appends the time to its Jobs. */
function namesOf(resource: GraphResource): readonly string[] {
    if (!resource.type.startsWith("kubernetes:")) return [resource.name];
    const name = text(at(resource.properties, "metadata", "name")) ?? resource.name;
    const namespace = text(namespaceOf(resource)) ?? "";
    return [name, name.replace(/-[0-9a-f]{8}$/, "")].map((each) => `${namespace}/${each}`);
}
