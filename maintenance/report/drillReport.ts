import type { AvailabilityGap } from "../ports/gaps";
import type { ClientImpact } from "../probe/impact";
import type { ServicesReport } from "../probe/services/outages";
import { markup, type Markup, nothing } from "./availability/markup";
import { clockTime, plural } from "./availability/words";
import { gapsText } from "./gapsText";
import type { Paint } from "./paint";
import { plainTable } from "./plainTable";
import { serviceLines } from "./runVerdict";
import { printable } from "../base/printable";

/** `quorate drill -o json` */
export interface DrillReport {
    readonly schemaVersion: 1;
    readonly cluster: string;
    /** Selects the same hosts again. */
    readonly seed: number;
    /** True if every drill has passed or was skipped. */
    readonly passed: boolean;
    readonly drills: readonly DrillResult[];
    readonly services?: ServicesReport;
}

/** One execution of one drill. */
export interface DrillResult {
    readonly name: string;
    readonly title: string;
    /** Counted from 1. */
    readonly round: number;
    readonly hosts: readonly string[];
    /** `skipped`: the cluster cannot have this drill. `not run`: the run stopped first. */
    readonly verdict: "passed" | "failed" | "inconclusive" | "skipped" | "not run";
    /** Why it has not passed. */
    readonly reasons: readonly string[];
    /** Null if no fault was injected. */
    readonly figures: DrillFigures | null;
    /** The availability gaps that can explain its failure, with their fixes. */
    readonly gaps?: readonly AvailabilityGap[];
    /** The names of the alerts that started to fire; missing if no Alertmanager gate was queried. */
    readonly alerts?: readonly string[];
    /** The requests of an overload. */
    readonly overload?: { readonly sent: number; readonly served: number };
}

interface DrillFigures {
    /** ISO 8601, UTC. */
    readonly injectedAt: string;
    /** The time until the cluster reacted; null if it did not, or does not have to. */
    readonly detectSeconds: number | null;
    /** The longer outage of the API and the application. */
    readonly recoverSeconds: number;
    /** From the end of the fault until the cluster was healthy; null if it never was. */
    readonly healthySeconds: number | null;
    readonly api: ClientImpact;
    readonly ingress: ClientImpact;
    readonly watch: ClientImpact;
    readonly lostWrites: number;
}

const seconds = (value: number | null) => (value === null ? "-" : `${value.toFixed(1)} s`);
const outage = ({ sent, outageSeconds }: ClientImpact) => seconds(sent === 0 ? null : outageSeconds);

const COLUMNS: readonly (readonly [string, (figures: DrillFigures) => string])[] = [
    ["Detect", ({ detectSeconds }) => seconds(detectSeconds)],
    ["API outage", ({ api }) => outage(api)],
    ["App outage", ({ ingress }) => outage(ingress)],
    ["Healthy", ({ healthySeconds }) => seconds(healthySeconds)],
    ["Failed", ({ api, ingress }) => `${api.failed + ingress.failed} of ${api.sent + ingress.sent}`],
    ["Lost writes", ({ lostWrites }) => String(lostWrites)],
];

const cells = ({ figures }: DrillResult) => COLUMNS.map(([, cell]) => (figures === null ? "-" : cell(figures)));
const nameOf = ({ name, round }: DrillResult) => (round === 1 ? name : `${name} #${round}`);
const styleOf = ({ verdict }: DrillResult) => (verdict === "passed" ? "good" : verdict === "failed" ? "bad" : "warn");

/** What a drill has observed, apart from its figures. */
function notesOf({ alerts, overload }: DrillResult): string[] {
    return [
        ...(overload ? [`the API served ${overload.served} of the overload's ${overload.sent} requests`] : []),
        ...(alerts ? [printable(`new alerts: ${alerts.join(", ") || "none"}`)] : []),
    ];
}

/** The fixes of all drills, each once. */
function fixesOf({ drills }: DrillReport): string {
    return gapsText([...new Set(drills.flatMap(({ gaps = [] }) => gaps))]);
}

/** As in `3 of 4 drills passed, 1 skipped`. */
export function drillSummary({ drills }: DrillReport): string {
    const count = (wanted: DrillResult["verdict"]) => drills.filter(({ verdict }) => verdict === wanted).length;
    const skipped = count("skipped");
    return `${count("passed")} of ${plural(drills.length - skipped, "drill")} passed${skipped === 0 ? "" : `, ${skipped} skipped`}`;
}

/** For a terminal, without a final newline. */
export function drillTable(report: DrillReport, paint: Paint): string {
    const heads = ["Drill", "Hosts", ...COLUMNS.map(([head]) => head), "Verdict"].map((head) => head.toUpperCase());
    const rows = report.drills.map((drill) => [
        nameOf(drill),
        drill.hosts.join(","),
        ...cells(drill),
        paint[styleOf(drill)](drill.verdict),
    ]);
    const reasons = report.drills
        .filter(({ verdict }) => verdict !== "not run")
        .flatMap((drill) =>
            [...drill.reasons, ...notesOf(drill)].map((line) => printable(`${nameOf(drill)}: ${line}`)),
        );
    const fixes = fixesOf(report);
    const table = plainTable(heads, rows, paint, ["DRILL", "HOSTS", "VERDICT"]);
    return [
        table,
        "",
        ...reasons,
        ...serviceLines(report.services).map(printable),
        ...(fixes === "" ? [] : ["", fixes, ""]),
        `${drillSummary(report)} (seed ${report.seed})`,
    ].join("\n");
}

/** JUnit XML, with a test case for each drill. */
export function drillJunit({ cluster, drills }: DrillReport): string {
    const count = (...verdicts: DrillResult["verdict"][]) => drills.filter((d) => verdicts.includes(d.verdict)).length;
    const cases = drills.map((drill) => {
        const message = printable(drill.reasons.join("; "));
        const outcome = {
            passed: nothing,
            failed: markup`<failure message="${message}"/>`,
            inconclusive: markup`<error message="${message}"/>`,
            "not run": markup`<error message="${message}"/>`,
            skipped: markup`<skipped message="${message}"/>`,
        }[drill.verdict];
        const figures = cells(drill).map((cell, index) => `${COLUMNS[index]?.[0]}: ${cell}`);
        const output = [...figures, ...notesOf(drill), ...(drill.gaps ? [gapsText(drill.gaps)] : [])];
        return markup`<testcase classname="quorate.drill.${cluster}" name="${nameOf(drill)}" time="${drill.figures?.recoverSeconds ?? 0}">${outcome}<system-out>${output.join("\n")}</system-out></testcase>`;
    });
    return markup`<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
<testsuite name="quorate drill ${cluster}" tests="${drills.length}" failures="${count("failed")}" errors="${count("inconclusive", "not run")}" skipped="${count("skipped")}">
${cases}
</testsuite>
</testsuites>
`.text;
}

/** The top of the report page: what broke, when, and what clients saw. A time shows its moment in the chart. */
export function drillHeader(report: DrillReport): Markup {
    const heads = COLUMNS.map(([head]) => markup`<th scope="col" class="n">${head}</th>`);
    const rows = report.drills.map((drill) => {
        const at = drill.figures && Date.parse(drill.figures.injectedAt);
        const when = at === null ? nothing : markup`<button type="button" data-at="${at}">${clockTime(at)}</button>`;
        const reasons = drill.reasons.map((reason) => markup`<br><span class="${styleOf(drill)}">${reason}</span>`);
        const notes = notesOf(drill).map((note) => markup`<br>${note}`);
        return markup`<tr><td>${when}</td><td style="white-space:normal"><b>${nameOf(drill)}</b><br><span class="faint">${drill.title}</span>${reasons}${notes}</td><td>${drill.hosts.join(", ")}</td>${cells(drill).map((cell) => markup`<td class="n">${cell}</td>`)}<td class="${styleOf(drill)}">${drill.verdict}</td></tr>`;
    });
    const fixes = fixesOf(report);
    return markup`<header><p class="cluster">Failure drills on cluster <b>${report.cluster}</b></p>
<h1>${drillSummary(report)}</h1></header>
<section aria-labelledby="drills"><h2 id="drills">Drills</h2><div class="scroll"><table><thead><tr><th scope="col">Time (UTC)</th><th scope="col">Fault</th><th scope="col">Hosts</th>${heads}<th scope="col">Verdict</th></tr></thead><tbody>${rows}</tbody></table></div>${fixes === "" ? nothing : markup`<pre style="white-space:pre-wrap">${fixes}</pre>`}
<p class="faint">Detect: from the fault until the cluster reacted. Outage: the longest time that a retrying client had no successful response. Healthy: from the end of the fault until all health checks passed. Failed: API and application requests; the chart also shows events that a watch has missed.</p></section>`;
}
