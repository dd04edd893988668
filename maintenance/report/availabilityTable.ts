import type { ProbeReport, TargetReport } from "../probe/reportShape";
import { statusCodesText } from "./statusCodesText";
import { applicationLines, formatSessions, labelOf } from "./applicationWords";
import type { Paint } from "./paint";
import { plainTable } from "./plainTable";
import { printable } from "../base/printable";
import { formatVerdict, scopeLines, totals } from "./runVerdict";

/** How many failures are listed. The report's files have all. */
const SHOWN = 10;

/** A run's summary for a terminal: targets, failures and the verdict, without a final newline. */
export function availabilityTable(report: ProbeReport, paint: Paint): string {
    const last = [...scopeLines(report).map(printable), verdict(report, paint)];
    return `${availabilityDetails(report, paint)}\n\n${last.join("\n")}`;
}

/** {@link availabilityTable} without the verdict. */
export function availabilityDetails(report: ProbeReport, paint: Paint): string {
    return [targetTable(report, paint), ...failureLines(report, paint), ...notes(report)].join("\n\n");
}

const DIRECT = "* One server, probed directly. It fails while it is out of rotation, so the error budget excludes it.";

const COLUMNS = [
    "target",
    "protocol",
    "planned",
    "sent",
    "failed",
    "outage",
    "p50",
    "p95",
    "p99",
    "max",
    "retried",
    "inconclusive",
    "status codes",
];

function targetTable({ targets }: ProbeReport, paint: Paint): string {
    const rows = targets.map((target) => row(target, paint));
    return [
        `${paint.title("Requests")} ${paint.faint("(times in ms)")}`,
        plainTable(COLUMNS, rows, paint, ["target", "protocol", "status codes"]),
        ...(targets.every(({ counted }) => counted) ? [] : [paint.faint(DIRECT)]),
        ...applicationLines(targets).map(printable),
        ...[formatSessions(targets) ?? []].flat(),
    ].join("\n");
}

function row({ latency, ...target }: TargetReport, paint: Paint): string[] {
    const failed = target.failed === 0 ? paint.good : target.counted ? paint.bad : paint.warn;
    return [
        target.counted ? labelOf(target) : `${target.name} *`,
        target.protocol,
        String(target.planned),
        String(target.sent),
        failed(String(target.failed)),
        target.longestOutage === 0 ? "-" : String(Math.round(target.longestOutage)),
        ...[latency.p50, latency.p95, latency.p99, latency.max].map((value) => value.toFixed(1)),
        target.retriedOnFreshConnection === 0 ? "-" : String(target.retriedOnFreshConnection),
        target.notJudged === 0 ? "-" : String(target.notJudged),
        statusCodesText(target),
    ];
}

function failureLines({ failures, start, targets }: ProbeReport, paint: Paint): string[] {
    const counted = failures.filter((failure) => failure.counted);
    if (counted.length === 0) return [];
    const labels = new Map(targets.map((target) => [target.name, labelOf(target)]));
    const lines = counted.slice(0, SHOWN).map(({ planned, target, error, status, detail, phases: [phase] }) => {
        const how = `${error === "status" ? `HTTP ${status}` : error} ${detail}`.trim();
        const cause = phase === undefined ? "" : `, ${phase.relation} ${phase.phase} on ${phase.host}`;
        return printable(
            `  ${((planned - start) / 1000).toFixed(1)} s  ${labels.get(target) ?? target}: ${how}${cause}`,
        );
    });
    const more = counted.length > SHOWN ? [`  and ${counted.length - SHOWN} more`] : [];
    return [`${paint.title("Failures")}\n${[...lines, ...more].join("\n")}`];
}

function notes(report: ProbeReport): string[] {
    const { sendLag, cost, watch, start, end } = report;
    const seconds = (end - start) / 1000;
    const gaps = watch === null || watch.gaps.length === 0 ? [] : [gapLine(watch.gaps)];
    const share = seconds > 0 ? Math.round((cost.cpuSeconds / seconds) * 100) : 0;
    const own = `The prober: at most ${Math.round(sendLag.max)} ms behind its plan, ${share} % of a CPU, ${cost.peakMemoryMiB} MiB.`;
    return [[...gaps, own, ...stallLines(report)].join("\n")];
}

/** Lines about stalls of the prober itself. */
function stallLines(report: ProbeReport): string[] {
    const { stalls, cost } = report;
    const { notJudged } = totals(report);
    if (stalls.length === 0 && notJudged === 0) return [];
    const longest = Math.max(0, ...stalls.map(({ milliseconds }) => milliseconds));
    const whole = stalls.reduce((sum, { milliseconds }) => sum + milliseconds, 0);
    const times = `${stalls.length} time${stalls.length === 1 ? "" : "s"}`;
    const waited = cost.waitedSeconds === null ? "" : `; it waited ${cost.waitedSeconds.toFixed(1)} s for CPU time`;
    return [
        `It stalled ${times}, for ${longest} ms at most and ${(whole / 1000).toFixed(1)} s in all${waited}.`,
        `${notJudged} requests are inconclusive; an outage shorter than ${longest} ms may have gone unseen.`,
    ];
}

function gapLine(gaps: readonly { readonly milliseconds: number }[]): string {
    const longest = Math.max(...gaps.map(({ milliseconds }) => milliseconds));
    return `The watch was reopened ${gaps.length} time${gaps.length === 1 ? "" : "s"}, after ${longest} ms at most.`;
}

function verdict(report: ProbeReport, paint: Paint): string {
    const { failed, judged } = totals(report);
    const figure = `${failed} of ${judged} requests failed in ${Math.round((report.end - report.start) / 1000)} s`;
    const words = { "within budget": paint.good, "over budget": paint.bad, inconclusive: paint.warn };
    const reasons = [...report.invalid, ...report.exceeded].map((reason) => `\n  ${printable(reason)}`).join("");
    return `cluster ${report.cluster}: ${figure}: ${words[report.verdict](formatVerdict(report))}${reasons}`;
}
