import { QUORATE_VERSION } from "../../model/quorateVersion";
import { Version } from "../../model/version";
import { MAX_LISTED, shortList } from "../base/shortList";
import { WARN_DAYS } from "../ports/certificates";
import type { Paint } from "./paint";
import { plainTable } from "./plainTable";
import { SECTIONS } from "./statusSections";
import type { ReportedFinding, StatusReport } from "./statusShape";

/** The findings and the verdict, without a final newline. */
export function statusSummary(report: StatusReport, paint: Paint): string {
    return [...stackLines(report), ...findingLines(report, paint), verdict(report, paint)].join("\n\n");
}

/** The tables, and then {@link statusSummary}. */
export function statusTable(report: StatusReport, paint: Paint): string {
    const shown = withoutHealthyWorkers(report);
    const sections = SECTIONS.flatMap((section) => {
        const all = section.rows(report, paint);
        if (all.length === 0) return [];
        const rows = section.rows(shown, paint);
        const omitted = all.length - rows.length;
        const note = omitted === 0 ? [] : [`  ${paint.faint(`${count(omitted, "row")} of healthy workers omitted`)}`];
        return [paint.title(section.title), plainTable(section.columns(shown), rows, paint), ...note].join("\n");
    });
    return [...sections, statusSummary(report, paint)].join("\n\n");
}

/** Another version is no finding: it says nothing about the cluster's health. */
function stackLines({ appliedBy }: StatusReport): string[] {
    if (appliedBy === null) return [];
    const applied = `stack last applied by quorate ${appliedBy}`;
    const order = Version.parse(appliedBy).compare(Version.parse(QUORATE_VERSION));
    if (order === 0) return [applied];
    const next = order < 0 ? "follow the upgrade steps in quorate's CHANGELOG.md" : "update quorate on this machine";
    return [`${applied}; this is ${QUORATE_VERSION}: ${next}`];
}

function findingLines({ findings }: StatusReport, paint: Paint): string[] {
    if (findings.length === 0) return [];
    const keyOf = ({ check, subject }: NonNullable<ReportedFinding["causedBy"]>) => `${check} ${subject}`;
    const byCause = Map.groupBy(findings, ({ causedBy }) => causedBy && keyOf(causedBy));
    const lines = merged(byCause.get(null) ?? [], (finding) => byCause.has(keyOf(finding))).flatMap((finding) => {
        const related = byCause.get(keyOf(finding)) ?? [];
        // Of findings with the same check and subject, the first is the cause.
        byCause.delete(keyOf(finding));
        const label = finding.severity === "problem" ? paint.bad("PROBLEM") : paint.warn("WARNING");
        return [`${label} ${finding.message}`, ...folded(related).map((line) => paint.faint(`  - ${line}`))];
    });
    return [`${paint.title("Findings")}\n${lines.join("\n")}`];
}

/** Replaces many findings that differ only in their subjects by one. A cause stays, because its related findings are listed below it. */
function merged(
    findings: readonly ReportedFinding[],
    isCause: (finding: ReportedFinding) => boolean,
): ReportedFinding[] {
    const rest = ({ subject, message }: ReportedFinding) => message.slice(subject.length);
    const alike = Map.groupBy(
        findings.filter((finding) => !isCause(finding)),
        rest,
    );
    return findings.flatMap((finding) => {
        const same = isCause(finding) ? [] : (alike.get(rest(finding)) ?? []);
        if (same.length <= MAX_LISTED) return [finding];
        const subjects = shortList(same.map(({ subject }) => subject));
        return finding === same[0] ? [{ ...finding, message: `${subjects}${rest(finding)}` }] : [];
    });
}

/** One line for each check: its first finding, and how many more there are on which subjects. */
function folded(findings: readonly ReportedFinding[]): string[] {
    return [...Map.groupBy(findings, ({ check }) => check).values()].flatMap(([first, ...others]) => {
        if (first === undefined) return [];
        const subjects = shortList([...new Set(others.map(({ subject }) => subject))]);
        const more = others.length === 0 ? "" : ` (and ${count(others.length, "more finding")} on ${subjects})`;
        return `${first.subject}: ${first.found}${more}`;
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

/** The report to print as tables. With many workers, each table keeps only those that have something to report. */
function withoutHealthyWorkers(report: StatusReport): StatusReport {
    const { hosts, nodes, certificates, balancerServers } = report;
    const workers = new Set(hosts.filter(({ role }) => role === "worker").map(({ name }) => name));
    if (workers.size <= MAX_LISTED) return report;
    const isUp = (server: StatusReport["balancerServers"][number]) =>
        server.operational === "up" && server.administrative === "ready";
    const balancers = new Set(balancerServers.map(({ balancer }) => balancer));
    const isUpEverywhere = (backend: string, name: string) =>
        balancerServers.filter((one) => one.backend === backend && one.name === name && isUp(one)).length ===
        balancers.size;
    return {
        ...report,
        hosts: hosts.filter(
            ({ name, reachable, units }) =>
                !workers.has(name) || !reachable || Object.values(units).some((state) => state !== "active"),
        ),
        nodes: nodes.filter(({ name, ready, cordoned }) => !workers.has(name) || !ready || cordoned),
        certificates: certificates.filter(({ host, daysLeft }) => !workers.has(host) || daysLeft < WARN_DAYS),
        balancerServers: balancerServers.filter(
            ({ backend, name }) => !workers.has(name) || !isUpEverywhere(backend, name),
        ),
    };
}
