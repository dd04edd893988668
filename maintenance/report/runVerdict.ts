import { printable } from "../base/printable";
import { MAX_LISTED } from "../base/shortList";
import type { AnnouncedOutage, ProbeReport, TargetReport } from "../probe/reportShape";
import { protocolFigures, formatRequests } from "./applicationWords";
import { formatLength, plural } from "./availability/words";

/** The last lines of a run: the applications, the announced outages, the API and the error budget, without a final newline. */
export function runVerdict(report: ProbeReport): string {
    const counted = report.targets.filter((target) => target.counted);
    const application = counted.filter(({ kind }) => kind === "ingress");
    const api = counted.filter(({ kind }) => kind !== "ingress");
    const [reason, ...others] = [...report.invalid, ...report.exceeded];
    const why =
        reason === undefined ? "" : ` (${reason}${others.length > 0 ? `; ${others.length} more in the report` : ""})`;
    const seconds = Math.round((report.end - report.start) / 1000);
    const routes = application.filter(({ workload }) => workload !== undefined).length;
    const measured = routes > 0 ? plural(routes, "application") : "the application";
    const both = routes > 0 ? `${measured} and the API` : "both";
    return [
        isApiOnly(report)
            ? "Applications: not measured, because no steady route was found; name one with --probe-ingress URL"
            : `Application${routes > 0 ? "s" : ""}: ${result(report, application, formatRequests(application))}`,
        ...routeLines(report).map((line) => `  ${line}`),
        ...outageLines(report.announcedOutages ?? []),
        `Kubernetes API: ${api.length === 0 ? "not measured" : result(report, api, "reads, writes, a watch")}`,
        `Measured ${isApiOnly(report) ? "only the API" : api.length === 0 ? `only ${measured}` : both} for ${seconds} s: ${formatVerdict(report)}${why}`,
    ]
        .map(printable)
        .join("\n");
}

function result(report: ProbeReport, targets: TargetReport[], requests: string): string {
    const { failures } = report;
    const { failed, judged, notJudged } = totals({ targets });
    const outage = Math.max(0, ...targets.map(({ longestOutage }) => longestOutage));
    const accepted = targets.reduce((sum, target) => sum + (target.accepted ?? 0), 0);
    const phase = failures.find(({ target }) => targets.some(({ name }) => name === target))?.phases[0];
    return [
        `${failed} of ${judged} requests failed (${requests})`,
        ...(accepted === 0 ? [] : [`${accepted} of them during ${excuse(report)}`]),
        ...(phase === undefined ? [] : [`the first ${phase.relation} ${phase.phase} on ${phase.host}`]),
        ...(outage === 0 ? [] : [`longest outage ${formatLength(outage)}`]),
        ...(notJudged === 0 ? [] : [`${notJudged} more inconclusive`]),
        ...protocolFigures(targets),
    ].join("; ");
}

/** Whether no request went to an application. */
export function isApiOnly({ targets }: ProbeReport): boolean {
    return !targets.some(({ kind }) => kind === "ingress");
}

/** What a report covers and what it does not, for the table and the page. */
export function scopeLines(report: ProbeReport): string[] {
    return [
        ...(isApiOnly(report) ? ["Only the API was measured, no application."] : []),
        ...routeLines(report),
        ...outageLines(report.announcedOutages ?? []),
    ];
}

/** Each chosen route with its result, and then those that were not measured. */
function routeLines({ targets, failures, unmeasured = [] }: ProbeReport): string[] {
    const routes = targets.filter(({ workload }) => workload !== undefined);
    const lines = routes.map(({ name, workload, url, ok, failed, accepted = 0, longestOutage }) => {
        const count = `${workload} at ${url}: ${failed} of ${ok + failed} failed`;
        const last = failures.findLast(({ target }) => target === name);
        if (last === undefined) return count;
        const cause = last.error === "status" ? `HTTP ${last.status}` : last.error;
        const excused = accepted === 0 ? "" : `; ${accepted === failed ? "all" : accepted} expected`;
        return `${count} (${cause}${excused}), down for ${formatLength(longestOutage)}`;
    });
    return [...lines, ...unmeasured.map((text) => `not measured: ${text}`)];
}

/** The announced outages: those that have not ended, and then the longest. */
export function outageLines(outages: readonly AnnouncedOutage[]): string[] {
    const lines = outages
        .toSorted((a, b) => Number(a.state === "over") - Number(b.state === "over") || b.milliseconds - a.milliseconds)
        .map(({ workload, host, milliseconds, state }) => {
            const length = `${state === "over" ? "was down for" : "is still down after"} ${formatLength(milliseconds)}`;
            return `Announced outage: ${workload} ${length} (evicted from ${host})`;
        });
    const more = lines.length - MAX_LISTED;
    return [...lines.slice(0, MAX_LISTED), ...(more > 0 ? [`Announced outages: ${more} more in report.json`] : [])];
}

/** The verdict, with the failures that it tolerates. Without an application, it is no success for applications. */
export function formatVerdict(report: ProbeReport): string {
    const { verdict, targets, budget, announcedOutages } = report;
    if (verdict !== "within budget") return verdict;
    const allowed = budget.failed > 0 ? ` (up to ${budget.failed} may fail)` : "";
    const excused =
        announcedOutages || targets.some(({ accepted }) => accepted) ? `, apart from ${excuse(report)}` : "";
    return `${isApiOnly(report) ? "applications not measured; the API is " : ""}${verdict}${allowed}${excused}`;
}

function excuse({ announcedOutages }: ProbeReport): string {
    return announcedOutages ? "the announced downtime" : "the accepted downtime";
}

/** Sums over the targets that count against the error budget. */
interface Totals {
    /** Conclusive requests. */
    readonly judged: number;
    readonly failed: number;
    readonly notJudged: number;
}

export function totals({ targets }: Pick<ProbeReport, "targets">): Totals {
    const counted = targets.filter((target) => target.counted);
    const sum = (key: "ok" | "failed" | "notJudged") => counted.reduce((total, target) => total + target[key], 0);
    return { judged: sum("ok") + sum("failed"), failed: sum("failed"), notJudged: sum("notJudged") };
}
