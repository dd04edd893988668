import type { V1LabelSelector, V1NodeSelectorRequirement } from "@kubernetes/client-node";
import type { MetadataOnly } from "../../ports/clusterReads";

/**
 * A test for the labels that a selector matches, as in Kubernetes. An empty selector matches everything (policy/v1).
 */
export function labelTest({
    matchLabels = {},
    matchExpressions = [],
}: V1LabelSelector): (labels: Readonly<Record<string, string>>) => boolean {
    const wanted = Object.entries(matchLabels);
    return (labels) =>
        wanted.every(([key, value]) => labels[key] === value) &&
        matchExpressions.every((requirement) => isMet(requirement, labels));
}

/**
 * Returns a search for the objects that a selector matches. It tests only those with the selector's rarest label, so
 * that thousands of selectors in one namespace stay cheap.
 */
export function labelSearch<T extends MetadataOnly>(objects: readonly T[]): (selector: V1LabelSelector) => T[] {
    const pairs = objects.flatMap((object) =>
        Object.entries(object.metadata?.labels ?? {}).map(([key, value]) => ({ label: `${key}=${value}`, object })),
    );
    const byLabel = Map.groupBy(pairs, ({ label }) => label);
    return (selector) => {
        const { matchLabels = {}, matchExpressions = [] } = selector;
        const required = [
            ...Object.entries(matchLabels).map(([key, value]) => ({ key, values: [value] })),
            ...matchExpressions.filter(({ operator }) => operator === "In"),
        ].map(({ key, values }) => [...new Set(values)].map((value) => byLabel.get(`${key}=${value}`) ?? []));
        const size = (lists: readonly (readonly unknown[])[]) => lists.reduce((sum, { length }) => sum + length, 0);
        const [rarest] = required.sort((one, other) => size(one) - size(other));
        const isSelected = labelTest(selector);
        const candidates = rarest?.flat().map(({ object }) => object) ?? objects;
        return candidates.filter(({ metadata }) => isSelected(metadata?.labels ?? {}));
    };
}

/** Whether labels meet a requirement of a label selector or a node selector. An unknown operator matches nothing. */
export function isMet(
    { key, operator, values = [] }: V1NodeSelectorRequirement,
    labels: Readonly<Record<string, string>>,
): boolean {
    const value = labels[key];
    const [bound = ""] = values;
    return (
        {
            In: value !== undefined && values.includes(value),
            NotIn: value === undefined || !values.includes(value),
            Exists: value !== undefined,
            DoesNotExist: value === undefined,
            Gt: value !== undefined && Number(value) > Number(bound),
            Lt: value !== undefined && Number(value) < Number(bound),
        }[operator] ?? false
    );
}

/**
 * A selector in the syntax of a `labelSelector` query
 * (kubernetes.io/docs/concepts/overview/working-with-objects/labels).
 */
export function selectorText({ matchLabels = {}, matchExpressions = [] }: V1LabelSelector = {}): string {
    const equal = Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`);
    const others = matchExpressions.map(({ key, operator, values = [] }) => {
        if (operator === "Exists") return key;
        if (operator === "DoesNotExist") return `!${key}`;
        return `${key} ${operator.toLowerCase()} (${values.join()})`;
    });
    return [...equal, ...others].join();
}
