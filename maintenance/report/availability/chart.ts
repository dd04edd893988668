import type { ProbeReport, TimelineSeries } from "../../probe/reportShape";
import { type Bar, chartRows, type Row } from "./chartRows";
import { purposes, STATE_WORDS } from "./looks";
import { markup, Markup, nothing } from "./markup";
import { timeScale, type TimeScale } from "./timeScale";
import { clockTime, elapsed, formatCount, formatLength, plural } from "./words";

const TITLES: Readonly<Record<TimelineSeries["group"], string>> = { ingress: "Ingress", api: "API" };

/** Latencies are drawn on a logarithmic scale from 1 ms to 10 s. */
const DECADES = 4;
const HEIGHT = 100;
const SCALE = markup`<i style="top:25%">1 s</i><i style="top:50%">100 ms</i><i style="top:75%">10 ms</i>`;

/** The minimum height of a failure column, as a share, so that one failure among hundreds of requests is visible. */
const LEAST = 0.25;

/** Heights in pixels, by how many hosts there are. */
const LOOSE = { row: 26, state: 16 };
const CLOSE = { row: 20, state: 12 };
const DENSE = { row: 14, state: 5 };

/** The minimum heights of a bar with text, and of a row with a label. */
const MIN_TEXT_HEIGHT = 12;
const MIN_LABEL_HEIGHT = 10;

/** The width of one character in percent, on a typical screen. */
const CHARACTER = 0.72;

/** The chart: each host's phases above the request results, on a shared time axis. */
export function chart(report: ProbeReport): Markup {
    const scale = timeScale(report);
    const ticks = scale.ticks.map((tick) => ({ left: scale.at(report.start + tick), text: elapsed(tick) }));
    const rows = chartRows(report);
    return markup`<section aria-labelledby="what-happened"><h2 id="what-happened">What happened when</h2>
${legend(report, rows)}
<div class="chart" id="chart" tabindex="0" aria-label="Chart over time; arrow keys move the reading line">
<div class="over"><div></div><svg class="plot" aria-hidden="true">${ticks.map(({ left }) => markup`<line x1="${left}%" x2="${left}%" y2="100%"/>`)}</svg></div>
${lanes(rows, scale)}
<div class="strips">${report.timeline.series.map((series) => strip(series, report.timeline.width))}
<div class="row axis"><div class="label"><span>since ${report.startedAt.slice(11, 19)} UTC</span></div><div class="plot">${ticks.map(({ left, text }) => markup`<span style="left:${left}%">${text}</span>`)}</div></div></div>
<div class="over"><div></div><div class="plot"><svg class="plot marks" aria-hidden="true">${failureMarks(report, scale)}</svg><div id="cursor" hidden></div></div></div>
</div>
<p id="reading" role="status">Point at the chart, or focus it and use the arrow keys, to read it.</p>
${data(report, rows)}</section>`;
}

function legend({ phases }: ProbeReport, rows: readonly Row[]): Markup {
    if (rows.length === 0) return nothing;
    const looks = rows.flatMap(({ bars }) => bars.map(({ cssClass }) => cssClass));
    const states = Object.entries(STATE_WORDS).filter(([cssClass]) => looks.includes(`state ${cssClass}`));
    const entries = [
        ...[...purposes(phases)].map(([purpose, colour]) => markup`<li class="${colour}"><i></i>${purpose}</li>`),
        ...states.map(([cssClass, words]) => markup`<li class="state ${cssClass}"><i></i>${words}</li>`),
    ];
    return markup`<ul class="legend">${entries}<li class="failure"><i></i>failed requests</li></ul>`;
}

/** The data for the page's script, as JSON. `<` is escaped, because it could close the script element. */
function data({ start, end, timeline, phases }: ProbeReport, rows: readonly Row[]): Markup {
    const json = JSON.stringify({ start, end, timeline, phases, states: states(rows) }).replaceAll("<", "\\u003c");
    return new Markup(`<script type="application/json" id="data">${json}</script>`);
}

/** The states for the readout. Hosts' normal states are left out, to keep the list short. */
function states(rows: readonly Row[]): { readonly text: string; readonly start: number; readonly end: number }[] {
    return rows.flatMap(({ kind, bars }) =>
        bars
            .filter(({ cssClass }) => kind === "cluster" || (kind === "state" && cssClass !== "state on"))
            .map(({ label, start, end }) => ({ text: label, start, end })),
    );
}

/** Rows with bars over time. */
export function lanes(rows: readonly Row[], scale: TimeScale): Markup {
    if (rows.length === 0) return nothing;
    const hosts = rows.filter(({ kind }) => kind !== "state").length;
    const heights = hosts > 60 ? DENSE : hosts > 24 ? CLOSE : LOOSE;
    const drawn = rows.map((row) => drawRow(row, scale, row.kind === "state" ? heights.state : heights.row));
    const cssClass = heights === DENSE ? "lanes dense" : "lanes";
    return markup`<div class="${cssClass}" style="--row:${heights.row}px;--state:${heights.state}px">${drawn}</div>`;
}

function drawRow({ label, kind, bars }: Row, scale: TimeScale, height: number): Markup {
    const shown = height < MIN_LABEL_HEIGHT ? "" : label;
    const words = `${label}: ${bars.map(titleOf).join("; ")}`;
    return markup`<div class="row ${kind}"><div class="label" title="${label}">${shown}</div><svg class="plot" height="${height}" role="img" aria-label="${words}">${bars.map((bar) => drawBar(bar, scale, height, kind))}</svg></div>`;
}

function drawBar(bar: Bar, scale: TimeScale, row: number, kind: Row["kind"]): Markup {
    const { start, end, text, cssClass, track, tracks } = bar;
    const gap = kind === "state" ? 1 : 2;
    const height = (row - 2 * gap) / tracks;
    const width = scale.width(start, end);
    const words = height >= MIN_TEXT_HEIGHT && width > CHARACTER * (text.length + 1) ? text : "";
    const left = scale.at(start);
    return markup`<svg x="${left}%" width="${Math.max(width, 0.15)}%" y="${gap + track * height}" height="${height}" class="bar ${cssClass}"><title>${titleOf(bar)}</title><rect width="100%" height="100%" rx="3"/>${words === "" ? nothing : markup`<text x="6" y="${height / 2 + 4}">${words}</text>`}</svg>`;
}

function titleOf({ label, start, end }: Bar): string {
    return `${label}, ${clockTime(start)}, ${formatLength(end - start)}`;
}

/** For one group of targets: latencies, and requests with failures as columns. */
function strip(series: TimelineSeries, width: number): Markup {
    const { group, sent, failed, median, worst } = series;
    const spans = sent.length;
    const most = Math.max(1, ...sent);
    const total = sent.reduce((sum, count) => sum + count, 0);
    const lost = failed.reduce((sum, count) => sum + count, 0);
    const slowest = formatLength(Math.max(0, ...worst));
    const words = `${TITLES[group]}: ${plural(total, "request")}, ${formatCount(lost)} failed, slowest ${slowest}`;
    return markup`<div class="row strip"><div class="label"><b>${TITLES[group]}</b><span>latency</span>${SCALE}</div>
<svg class="plot latency" viewBox="0 0 ${spans} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label="${words}">
${grid(spans)}<path class="worst" d="${area(worst)}"/><path class="median" d="${line(median)}"/></svg></div>
<div class="row strip"><div class="label"><span>requests per ${formatLength(width)}, ${formatCount(most)} at most</span></div>
<svg class="plot rate" viewBox="0 0 ${spans} ${HEIGHT}" preserveAspectRatio="none" aria-hidden="true">
<path class="sent" d="${columns(sent, most)}"/><path class="failed" d="${columns(failed, most, LEAST)}"/></svg></div>`;
}

function grid(spans: number): Markup {
    const lines = [1, 2, 3].map((decade) => `M0 ${HEIGHT - (decade * HEIGHT) / DECADES}H${spans}`);
    return new Markup(`<path class="grid" d="${lines.join("")}"/>`);
}

function level(milliseconds: number): number {
    const share = Math.log10(Math.max(1, milliseconds)) / DECADES;
    return Math.round((HEIGHT - Math.min(1, share) * HEIGHT) * 10) / 10;
}

function area(values: readonly number[]): string {
    return values.map((value, index) => `M${index} ${HEIGHT}V${level(value)}h1V${HEIGHT}z`).join("");
}

function line(values: readonly number[]): string {
    return values.map((value, index) => `${index === 0 ? "M" : "L"}${index + 0.5} ${level(value)}`).join("");
}

function columns(counts: readonly number[], most: number, least = 0): string {
    return counts
        .map((count, index) => ({ share: count === 0 ? 0 : Math.max(count / most, least), index }))
        .filter(({ share }) => share > 0)
        .map(({ share, index }) => `M${index} ${HEIGHT}v${-Math.round(share * HEIGHT * 10) / 10}h1V${HEIGHT}z`)
        .join("");
}

/** Vertical lines across the whole chart where requests failed, one for each span of time. */
function failureMarks(report: ProbeReport, scale: TimeScale): Markup {
    const { width, series } = report.timeline;
    const spans = Math.max(0, ...series.map(({ failed }) => failed.length));
    const marks = Array.from({ length: spans }, (_, index) => ({
        count: series.reduce((sum, { failed }) => sum + (failed[index] ?? 0), 0),
        start: report.start + index * width,
    })).filter(({ count }) => count > 0);
    return markup`${marks.map(
        ({ count, start }) =>
            markup`<rect x="${scale.at(start)}%" width="${Math.max(0.15, scale.width(start, start + width))}%" height="100%"><title>${plural(count, "request")} failed at ${elapsed(start - report.start)}</title></rect>`,
    )}`;
}
