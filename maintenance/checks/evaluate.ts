import { type Check, type Finding, findingLines, type PlannedDisruption } from "../base/check";
import { hostsReachable } from "./hostsReachable";

/** A finding with the name of the check that made it. */
export interface NamedFinding extends Finding {
    readonly check: string;
}

/**
 * The findings of these checks. An unreachable host gets no other finding, because they would all have the same cause.
 */
export function evaluate<Facts>(checks: readonly Check<Facts>[], view: Facts & PlannedDisruption): NamedFinding[] {
    const all = checks.flatMap(({ name, findings }) => findings(view).map((finding) => ({ check: name, ...finding })));
    const isCause = ({ check }: NamedFinding) => check === hostsReachable.name;
    const unreachable = all.filter(isCause).map(({ subject }) => subject);
    return all.filter((finding) => isCause(finding) || !unreachable.includes(finding.subject));
}

/** The findings of these checks as distinct lines: the subject, what is wrong, and what to do. */
export function reasons<Facts>(checks: readonly Check<Facts>[], view: Facts & PlannedDisruption): string[] {
    return findingLines(evaluate(checks, view));
}

/** A finding as one line. */
export function findingText({ subject, found, expected, next }: Finding): string {
    return [`${subject}: ${found}`, expected && `expected ${expected}`, next].filter(Boolean).join("; ");
}
