import type { ProbeReport, ReportedFailure } from "../../probe/reportShape";
import { applicationLines, formatSessions, labelOf } from "../applicationWords";
import { statusCodesText } from "../statusCodesText";
import { markup, nothing, type Markup } from "./markup";
import { clockTime, formatCount, elapsed, formatLength, plural } from "./words";

/** How many requests of one burst are listed. samples.ndjson has all. */
const LISTED = 50;

/** Failures that are close in time, reported as one event. */
interface Burst {
    /** The planned times of the first and the last failure. */
    readonly start: number;
    end: number;
    readonly failures: ReportedFailure[];
}

/** Failures further apart than this many milliseconds are two events. */
const MAX_GAP_MS = 2000;

/** The counted failures, grouped into bursts, each with the phase in which it happened. */
export function failureTable(report: ProbeReport): Markup {
    const labels = new Map(report.targets.map((target) => [target.name, labelOf(target)]));
    const counted = report.failures
        .filter((failure) => failure.counted)
        .map((failure) => ({ ...failure, target: labels.get(failure.target) ?? failure.target }));
    const rows = bursts(counted).map((burst) => burstRow(burst, report.start));
    const table = markup`<table><thead><tr><th scope="col">When</th><th scope="col" class="n">Failed</th><th scope="col">Over</th><th scope="col">Phase</th><th scope="col">Target</th><th scope="col">How</th></tr></thead>${rows}</table>`;
    return markup`<section aria-labelledby="failures"><h2 id="failures">Failures</h2>
${rows.length === 0 ? markup`<p class="good">No request failed that a user would have sent.</p>` : markup`<div class="scroll">${table}</div>`}
${informative(report)}</section>`;
}

function burstRow({ start, end, failures }: Burst, runStart: number): Markup {
    const phases = tally(failures.map(({ phases: [first] }) => phaseWords(first)));
    const targets = tally(failures.map(({ target }) => target));
    const how = tally(failures.map(howWords));
    const listed = failures.slice(0, LISTED).map((failure) => failureItem(failure, runStart));
    const more =
        failures.length > LISTED ? markup`<li>and ${failures.length - LISTED} more in samples.ndjson</li>` : nothing;
    return markup`<tbody><tr><td><button type="button" data-at="${start}">${elapsed(start - runStart)}</button> <span class="faint">${clockTime(start)}</span></td><td class="n bad">${formatCount(failures.length)}</td><td>${failures.length === 1 ? "-" : formatLength(end - start)}</td><td>${phases}</td><td>${targets}</td><td>${how}</td></tr>
<tr class="more"><td colspan="6"><details><summary>${plural(failures.length, "request")}</summary><ol>${listed}${more}</ol></details></td></tr></tbody>`;
}

function failureItem(failure: ReportedFailure, runStart: number): Markup {
    const { planned, end, target, detail, connection } = failure;
    return markup`<li><b>${((planned - runStart) / 1000).toFixed(2)} s</b> ${target}, ${connection} connection, after ${formatLength(end - planned)}: ${howWords(failure)} <span class="faint">${detail}</span></li>`;
}

function phaseWords(first: ReportedFailure["phases"][number] | undefined): string {
    if (first === undefined) return "no phase";
    const { host, phase, relation, milliseconds } = first;
    return relation === "during" ? `${phase} on ${host}` : `${formatLength(milliseconds)} after ${phase} on ${host}`;
}

function howWords({ error, status }: ReportedFailure): string {
    return error === "status" ? `HTTP ${status}` : (error ?? "");
}

/** Failures of directly probed servers. They are expected during a reboot, so they are shown but not counted. */
function informative({ targets }: ProbeReport): Markup {
    const failing = targets.filter(({ counted, failed }) => !counted && failed > 0);
    if (failing.length === 0) return nothing;
    const items = failing.map(
        ({ name, failed, sent, longestOutage }) =>
            markup`<li>${name}: ${failed} of ${sent}, unavailable for ${formatLength(longestOutage)} at most</li>`,
    );
    return markup`<details><summary>Servers probed directly, which the error budget excludes</summary><ul>${items}</ul></details>`;
}

const HEADS = [
    "Target",
    "Protocol",
    "Planned",
    "Sent",
    "Failed",
    "Longest outage",
    "p50",
    "p95",
    "p99",
    "Slowest",
    "Sent again",
    "Inconclusive",
];

/** Every target with its totals. */
export function targetTable({ targets }: ProbeReport): Markup {
    const heads = HEADS.map((head, index) =>
        index < 2 ? markup`<th scope="col">${head}</th>` : markup`<th scope="col" class="n">${head}</th>`,
    );
    const rows = targets.map(({ latency, ...target }) => {
        const cells = [
            formatCount(target.planned),
            formatCount(target.sent),
            formatCount(target.failed),
            target.longestOutage === 0 ? "-" : formatLength(target.longestOutage),
            ...[latency.p50, latency.p95, latency.p99, latency.max].map(formatLength),
            formatCount(target.retriedOnFreshConnection),
            formatCount(target.notJudged),
        ].map((cell) => markup`<td class="n">${cell}</td>`);
        const cssClass = target.counted ? (target.failed > 0 ? "failing" : "") : "uncounted";
        return markup`<tr class="${cssClass}"><th scope="row">${labelOf(target)}</th><td>${target.protocol}</td>${cells}<td>${statusCodesText(target)}</td></tr>`;
    });
    const notes = [...applicationLines(targets), formatSessions(targets) ?? []].flat();
    return markup`<section aria-labelledby="requests"><h2 id="requests">Requests</h2><div class="scroll"><table><thead><tr>${heads}<th scope="col">Status codes</th></tr></thead><tbody>${rows}</tbody></table></div>
${notes.map((note) => markup`<p>${note}</p>`)}<p class="faint">Latency counts from the planned time and includes failures. "Sent again": a keep-alive connection had been closed, or an HTTP/2 stream refused, and the request went over a fresh one, as every HTTP client does. "Inconclusive": the prober itself stalled. Targets in grey are servers probed directly and do not count.</p></section>`;
}

/** The bars of the chart as text. */
export function phaseTable({ phases, start }: ProbeReport): Markup {
    if (phases.length === 0) return nothing;
    const rows = phases.map(
        (span) =>
            markup`<tr><td>${elapsed(span.start - start)}</td><td>${span.host}</td><td>${span.phase}</td><td class="n">${formatLength(span.end - span.start)}</td><td>${span.state}</td></tr>`,
    );
    return markup`<details><summary>All ${phases.length} phases as a table</summary><div class="scroll"><table><thead><tr><th scope="col">Start</th><th scope="col">Host</th><th scope="col">Phase</th><th scope="col" class="n">Length</th><th scope="col">State</th></tr></thead><tbody>${rows}</tbody></table></div></details>`;
}

/** @param failures sorted by planned time */
export function bursts(failures: readonly ReportedFailure[]): Burst[] {
    const found: Burst[] = [];
    for (const failure of failures) {
        const last = found.at(-1);
        if (last === undefined || failure.planned - last.end > MAX_GAP_MS) {
            found.push({ start: failure.planned, end: failure.planned, failures: [failure] });
        } else {
            last.end = failure.planned;
            last.failures.push(failure);
        }
    }
    return found;
}

/** The three most frequent words, with their counts if there are several. */
function tally(words: readonly string[]): string {
    const groups = [...Map.groupBy(words, (word) => word)].toSorted(
        ([, left], [, right]) => right.length - left.length,
    );
    const shown = groups.slice(0, 3).map(([word, same]) => (groups.length === 1 ? word : `${word} (${same.length})`));
    return [...shown, ...(groups.length > 3 ? ["..."] : [])].join(", ");
}
