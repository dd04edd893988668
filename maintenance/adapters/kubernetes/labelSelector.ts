import type { V1LabelSelector } from "@kubernetes/client-node";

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
        matchExpressions.every(({ key, operator, values = [] }) => OPERATORS[operator]?.(labels[key], values) ?? false);
}

type Operator = (value: string | undefined, values: readonly string[]) => boolean;

const OPERATORS: Readonly<Record<string, Operator>> = {
    In: (value, values) => value !== undefined && values.includes(value),
    NotIn: (value, values) => value === undefined || !values.includes(value),
    Exists: (value) => value !== undefined,
    DoesNotExist: (value) => value === undefined,
};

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
