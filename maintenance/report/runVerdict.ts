import { printable } from "../base/printable";
import { MAX_LISTED } from "../base/shortList";
import type { ProbeReport, TargetReport } from "../probe/reportShape";
import { TOO_MANY_REQUESTS } from "../probe/servedStatuses";
import { isOfRun, type ServiceOutage, type ServicesReport } from "../probe/services/outages";
import { protocolFigures, formatRequests } from "./applicationWords";
import { formatLength, plural } from "./availability/words";

/** The last lines of a run: the applications, the Services, the API and the error budget, without a final newline. */
export function runVerdict(report: ProbeReport): string {
    const counted = report.targets.filter((target) => target.counted);
    const application = counted.filter(({ kind }) => kind === "ingress");
    const api = counted.filter(({ kind }) => kind !== "ingress");
    const [reason, ...others] = [...report.invalid, ...report.exceeded];
    const why =
        reason === undefined ? "" : ` (${reason}${others.length > 0 ? `; ${others.length} more in the report` : ""})`;
    const seconds = Math.round((report.end - report.start) / 1000);
    const routes = application.filter(({ workload }) => workload !== undefined).length;
    const { watched = 0 } = report.services ?? {};
    const measured = [
        ...(routes > 0 ? [plural(routes, "application")] : application.length > 0 ? ["the application"] : []),
        ...(watched > 0 ? [plural(watched, "Service")] : []),
        ...(api.length > 0 ? ["the API"] : []),
    ];
    const scope = `${measured.length === 1 ? "only " : ""}${new Intl.ListFormat("en-GB").format(measured) || "nothing"}`;
    return [
        application.length === 0
            ? "Applications: no request was sent; name one with --probe-ingress URL"
            : `Application${routes > 0 ? "s" : ""}: ${result(report, application, formatRequests(application))}`,
        ...routeLines(report).map((line) => `  ${line}`),
        ...serviceLines(report.services),
        `Kubernetes API: ${api.length === 0 ? "not measured" : result(report, api, "reads, writes, a watch")}`,
        `Measured ${scope} for ${seconds} s: ${formatVerdict(report)}${why}`,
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

/** Whether no request went to an application, and no Service was watched. */
export function isApiOnly({ targets, services }: ProbeReport): boolean {
    return !services?.watched && !targets.some(({ kind }) => kind === "ingress");
}

/** What a report covers and what it does not, for the table and the page. */
export function scopeLines(report: ProbeReport): string[] {
    return [
        ...(isApiOnly(report) ? ["Only the API was measured, no application."] : []),
        ...routeLines(report),
        ...serviceLines(report.services),
    ];
}

/** Each chosen route with its result, and then those that were not measured. */
function routeLines({ targets, failures, unmeasured = [] }: ProbeReport): string[] {
    const routes = targets.filter(({ workload }) => workload !== undefined);
    const lines = routes.map(({ name, workload, url, ok, failed, accepted = 0, longestOutage, answers }) => {
        const isLimited = answers.some(({ answer }) => answer === `${TOO_MANY_REQUESTS}`);
        const count = `${workload} at ${url}: ${failed} of ${ok + failed} failed${isLimited ? " until its rate limit (HTTP 429)" : ""}`;
        const own = failures.filter(({ target }) => target === name);
        if (own.length === 0) return count;
        const cause = [
            ...new Set(own.map(({ error, status }) => (error === "status" ? `HTTP ${status}` : error))),
        ].join(", ");
        const excused = accepted === 0 ? "" : `; ${accepted === failed ? "all" : accepted} expected`;
        return `${count} (${cause}${excused}), down for ${formatLength(longestOutage)}`;
    });
    return [...lines, ...unmeasured.map((text) => `not measured: ${text}`)];
}

const CAUSES: Readonly<Record<ServiceOutage["cause"], (host: string) => string>> = {
    unannounced: (host) => `caused by the run on ${host}`,
    announced: (host) => `announced, on ${host}`,
    other: () => "not caused by a run",
    removed: () => "not caused by a run: its pods were removed",
};

/** How many Services were watched, and then those that had no ready pod: the run's first, and the longest first. */
export function serviceLines(services: ServicesReport | undefined): string[] {
    if (services === undefined) return [];
    const { watched, failure, lowest, outages, gaps } = services;
    if (failure !== undefined) return [`Services: not watched (${failure})`];
    const affected = new Set(outages.map(({ service }) => service)).size;
    const figures = [
        `${watched} watched`,
        affected === 0
            ? "none lost its last ready pod"
            : `${affected} lost ${affected === 1 ? "its" : "their"} last ready pod`,
        ...(lowest
            ? [
                  `the lowest share${affected ? " of the others" : ""} was ${lowest.ready} of ${lowest.before} pods, in ${lowest.service}`,
              ]
            : []),
    ];
    const rank = ({ cause, state }: ServiceOutage) => (state === "overdue" ? 0 : Object.keys(CAUSES).indexOf(cause));
    const lines = outages
        .toSorted((a, b) => rank(a) - rank(b) || b.milliseconds - a.milliseconds)
        .map(({ service, cause, host = "", milliseconds, state }) => {
            const length = `${state === "over" ? "was down for" : "is still down after"} ${formatLength(milliseconds)}`;
            return `  ${service} ${length} (${CAUSES[cause](host)})`;
        });
    const unseen = gaps.reduce((sum, { milliseconds }) => sum + milliseconds, 0);
    return [
        `Services: ${figures.join("; ")}`,
        ...lines.slice(0, MAX_LISTED),
        ...(lines.length > MAX_LISTED ? [`  ${lines.length - MAX_LISTED} more in report.json`] : []),
        ...(gaps.length === 0 ? [] : [`  not watched for ${formatLength(unseen)}, in ${plural(gaps.length, "gap")}`]),
    ];
}

/** The verdict, with the failures that it tolerates. Without an application, it is no success for applications. */
export function formatVerdict(report: ProbeReport): string {
    const { verdict, targets, budget, services } = report;
    if (verdict !== "within budget") return verdict;
    const allowed = budget.failed > 0 ? ` (up to ${budget.failed} may fail)` : "";
    const excused =
        services?.outages.some(isOfRun) || targets.some(({ accepted }) => accepted)
            ? `, apart from ${excuse(report)}`
            : "";
    return `${isApiOnly(report) ? "applications not measured; the API is " : ""}${verdict}${allowed}${excused}`;
}

function excuse({ services }: ProbeReport): string {
    return services?.outages.some(({ cause }) => cause === "announced")
        ? "the announced downtime"
        : "the accepted downtime";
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
