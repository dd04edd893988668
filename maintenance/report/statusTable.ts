import { groupBy } from "../../model/groupBy";
import type { Paint } from "./paint";
import { plainTable } from "./plainTable";
import type { ReportedFinding, StatusReport } from "./statusShape";
import { SECTIONS } from "./statusSections";

/** The report for people: tables, then findings, then one line with the verdict. Ends without a newline. */
export function statusTable(report: StatusReport, paint: Paint): string {
    const sections = SECTIONS.map((section) => ({ section, rows: section.rows(report, paint) }))
        .filter(({ rows }) => rows.length > 0)
        .map(
            ({ section, rows }) => `${paint.title(section.title)}\n${plainTable(section.columns(report), rows, paint)}`,
        );
    return [...sections, ...findingLines(report, paint), verdict(report, paint)].join("\n\n");
}

function findingLines({ findings }: StatusReport, paint: Paint): string[] {
    if (findings.length === 0) return [];
    const keyOf = ({ check, subject }: NonNullable<ReportedFinding["causedBy"]>) => `${check} ${subject}`;
    const byCause = groupBy(findings, ({ causedBy }) => causedBy && keyOf(causedBy));
    const lines = (byCause.get(null) ?? []).flatMap((finding) => {
        const related = byCause.get(keyOf(finding)) ?? [];
        // Of findings with the same check and subject, the first is the cause.
        byCause.delete(keyOf(finding));
        const label = finding.severity === "problem" ? paint.bad("PROBLEM") : paint.warn("WARNING");
        return [`${label} ${finding.message}`, ...folded(related).map((line) => paint.faint(`  - ${line}`))];
    });
    return [`${paint.title("Findings")}\n${lines.join("\n")}`];
}

/** One line for each check: its first finding, and how many more there are on which subjects. */
function folded(findings: readonly ReportedFinding[]): string[] {
    return [...groupBy(findings, ({ check }) => check).values()].flatMap(([first, ...others]) => {
        if (first === undefined) return [];
        const subjects = [...new Set(others.map(({ subject }) => subject))].join(", ");
        return `${first.subject}: ${first.found}${others.length === 0 ? "" : ` (${others.length} more: ${subjects})`}`;
    });
}

function verdict({ cluster, healthy, findings, observedAt }: StatusReport, paint: Paint): string {
    const shown = findings.filter(({ causedBy }) => causedBy === null);
    const problems = shown.filter(({ severity }) => severity === "problem").length;
    const warnings = shown.length - problems;
    const related =
        shown.length === findings.length ? "" : ` with ${count(findings.length - shown.length, "related finding")}`;
    const also = warnings === 0 ? "" : `, ${count(warnings, "warning")}`;
    const word = healthy ? paint.good("healthy") : paint.bad(`not healthy: ${count(problems, "problem")}`);
    return `cluster ${cluster} is ${word}${related}${also} (${observedAt})`;
}

function count(number: number, noun: string): string {
    return `${number} ${noun}${number === 1 ? "" : "s"}`;
}
