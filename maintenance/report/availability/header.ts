import type { ProbeReport } from "../../probe/reportShape";
import { labelOf } from "../applicationWords";
import { formatVerdict, isApiOnly, scopeLines, totals } from "../runVerdict";
import { markup, nothing, type Markup } from "./markup";
import { formatCount, formatLength, plural } from "./words";

const VERDICT_CLASSES: Readonly<Record<ProbeReport["verdict"], string>> = {
    "within budget": "good",
    "over budget": "bad",
    inconclusive: "warn",
};

/** The verdict, its reasons, and the figures behind it. */
export function header(report: ProbeReport): Markup {
    const { judged, failed } = totals(report);
    const tone = isApiOnly(report) && report.verdict === "within budget" ? "warn" : VERDICT_CLASSES[report.verdict];
    const reasons = [...scopeLines(report), ...report.invalid, ...report.exceeded];
    return markup`<header><p class="cluster">Availability of cluster <b>${report.cluster}</b>${report.run ? ` during ${report.run.command}, run ${report.run.id}` : ""}</p>
<h1><span class="number">${formatCount(failed)}</span> of ${plural(judged, "request")} failed</h1>
<p class="verdict ${tone}"><strong>${formatVerdict(report)}</strong> ${period(report)}</p>
${reasons.length === 0 ? nothing : markup`<ul class="reasons">${reasons.map((reason) => markup`<li>${reason}</li>`)}</ul>`}
<dl class="tiles">${tiles(report).map(({ term, value, note }) => markup`<div><dt>${term}</dt><dd>${value}</dd><dd class="note">${note}</dd></div>`)}</dl></header>`;
}

function period({ startedAt, endedAt, start, end }: ProbeReport): string {
    return `${startedAt.slice(0, 10)}, ${startedAt.slice(11, 19)} to ${endedAt.slice(11, 19)} UTC, ${formatLength(end - start)}`;
}

function tiles(report: ProbeReport) {
    const counted = report.targets.filter((target) => target.counted);
    const outage = counted.toSorted((left, right) => right.longestOutage - left.longestOutage)[0];
    const slow = counted.toSorted((left, right) => right.latency.p99 - left.latency.p99)[0];
    const rate = counted.reduce((sum, { achievedRate }) => sum + achievedRate, 0);
    const stalled = Math.max(0, ...report.stalls.map(({ milliseconds }) => milliseconds));
    return [
        {
            term: "Longest outage",
            value: outage === undefined || outage.longestOutage === 0 ? "none" : formatLength(outage.longestOutage),
            note: outage === undefined || outage.longestOutage === 0 ? "at any target" : `at ${labelOf(outage)}`,
        },
        {
            term: "99th percentile",
            value: slow === undefined ? "-" : formatLength(slow.latency.p99),
            note: slow === undefined ? "" : `slowest target: ${labelOf(slow)}`,
        },
        { term: "Requests a second", value: formatCount(Math.round(rate)), note: "sent at planned times" },
        {
            term: "Prober behind its plan",
            value: formatLength(report.sendLag.max),
            note: stalled === 0 ? "at most; it never stalled" : `at most; it stalled for ${formatLength(stalled)}`,
        },
        {
            term: "Inconclusive",
            value: formatCount(totals(report).notJudged),
            note: "requests that the prober itself delayed",
        },
    ];
}
