import { shortList } from "./shortList";

/** One thing that is wrong: where, what was found, what was expected, and what to do next. */
export interface Finding {
    /** In `quorate status`, a `problem` makes the cluster unhealthy and a `warning` does not. Both block a gate. */
    readonly severity: "problem" | "warning";
    /** The name of the host or object; empty if `found` names it. */
    readonly subject: string;
    /** The host whose failure would account for it, if that is not the subject. */
    readonly host?: string;
    readonly found: string;
    /** Empty if `found` implies it. */
    readonly expected: string;
    readonly next: string;
    /** Distinguishes the findings of one check in the search for root causes. It is not reported. */
    readonly kind?: "live-lease" | "stale-lease";
}

/** The hosts that quorate is about to take down, against which a check is evaluated. */
export interface PlannedDisruption {
    /** The hosts that would be down at the same time; empty for `quorate status`. */
    readonly goingDown: readonly string[];
    /** The run that takes them down; empty for `quorate status`. */
    readonly runId: string;
    /** They are removed from the cluster, with their etcd members. Otherwise they come back. */
    readonly forGood?: boolean;
    /** Downtime that the cluster's declared shape makes unavoidable is no finding. Downtime because of a failure still is. */
    readonly allowsDowntime?: boolean;
}

/** A named condition of the cluster. It is pure: it evaluates the given facts, and queries nothing. */
export interface Check<Facts> {
    readonly name: string;
    /** What holds when the check finds nothing. */
    readonly title: string;
    readonly findings: (view: Facts & PlannedDisruption) => readonly Finding[];
}

/** A finding that makes the cluster unhealthy. */
export function problem(finding: Omit<Finding, "severity">): Finding {
    return { severity: "problem", ...finding };
}

/** A finding that does not make the cluster unhealthy. */
export function warning(finding: Omit<Finding, "severity">): Finding {
    return { severity: "warning", ...finding };
}

/**
 * A reason not to take hosts down. `found` is a clause that names the hosts and the consequence, and `next` is the
 * advice.
 */
export function blocker(found: string, next: string): Finding {
    return problem({ subject: "", found, expected: "", next });
}

/** Findings from messages that already name their subject and their fix. */
export function findingsOf(severity: Finding["severity"], messages: readonly string[]): Finding[] {
    return messages.map((found) => ({ severity, subject: "", found, expected: "", next: "" }));
}

/** The same findings with another severity. */
export function withSeverity(severity: Finding["severity"], findings: readonly Finding[]): Finding[] {
    return findings.map((finding) => ({ ...finding, severity }));
}

/** Merges findings that differ only in their subject into one, whose subject lists them. */
export function mergeSubjects(findings: readonly Finding[]): Finding[] {
    const groups = Map.groupBy(findings, (finding) => JSON.stringify({ ...finding, subject: "" }));
    return [...groups.values()].flatMap((group) =>
        group.slice(0, 1).map((first) => ({ ...first, subject: shortList(group.map(({ subject }) => subject)) })),
    );
}

/** Findings about a host, from messages that already have their fix. */
export function hostFindings(severity: Finding["severity"], host: string, messages: readonly string[]): Finding[] {
    return findingsOf(severity, messages).map((finding) => ({ ...finding, subject: host }));
}

/** A line for each distinct finding: its subject, what is wrong, and what to do. */
export function findingLines(findings: readonly Finding[]): string[] {
    return [...new Set(findings.map(({ subject, found, next }) => [subject, found, next].filter(Boolean).join(": ")))];
}

/** Joins names as in `cp1, cp2 and cp3`. */
export function joinWithAnd(names: readonly string[]): string {
    return [names.slice(0, -1).join(", "), ...names.slice(-1)].filter((part) => part !== "").join(" and ");
}

/** Whether a host stays up, that is, is not among those that go down. */
export function staysUp({ goingDown }: PlannedDisruption, host: string): boolean {
    return !goingDown.includes(host);
}
