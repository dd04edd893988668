import { shellQuote } from "../../steps/shellQuote";
import { printable } from "../base/textWidth";
import type { ProbeReport, TargetReport } from "../probe/reportShape";
import { protocolFigures, formatRequests } from "./applicationWords";
import { formatLength } from "./availability/words";
import { totals } from "./totals";

/** The last three lines of a run: the application, the API and the error budget, without a final newline. */
export function runVerdict(report: ProbeReport): string {
    const counted = report.targets.filter((target) => target.counted);
    const application = counted.filter(({ kind }) => kind === "ingress");
    const api = counted.filter(({ kind }) => kind !== "ingress");
    const [reason, ...others] = [...report.invalid, ...report.exceeded];
    const why =
        reason === undefined ? "" : ` (${reason}${others.length > 0 ? `; ${others.length} more in the report` : ""})`;
    const seconds = Math.round((report.end - report.start) / 1000);
    return [
        isApiOnly(report)
            ? `Application: not measured; ${applicationAdvice(report, "--probe-ingress", "--probe-ingress-host")}`
            : `Application: ${result(report, application, formatRequests(application))}`,
        `Kubernetes API: ${api.length === 0 ? "not measured" : result(report, api, "reads, writes, a watch")}`,
        `Measured ${isApiOnly(report) ? "only the API" : api.length === 0 ? "only the application" : "both"} for ${seconds} s: ${formatVerdict(report)}${why}`,
    ]
        .map(printable)
        .join("\n");
}

function result({ failures }: ProbeReport, targets: TargetReport[], requests: string): string {
    const { failed, judged, notJudged } = totals({ targets });
    const outage = Math.max(0, ...targets.map(({ longestOutage }) => longestOutage));
    const accepted = targets.reduce((sum, target) => sum + (target.accepted ?? 0), 0);
    const phase = failures.find(({ target }) => targets.some(({ name }) => name === target))?.phases[0];
    return [
        `${failed} of ${judged} requests failed (${requests})`,
        ...(accepted === 0 ? [] : [`${accepted} of them during the accepted downtime`]),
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

/** How to measure an application next time, with the options of the command that has run. */
export function applicationAdvice(
    { suggestedApplication }: ProbeReport,
    urlOption: string,
    hostOption: string,
): string {
    if (suggestedApplication === undefined) return `next time, add ${urlOption} URL`;
    const { url, hostHeader, verified } = suggestedApplication;
    const words = [urlOption, url, ...(hostHeader === undefined ? [] : [hostOption, hostHeader])];
    return `next time, ${verified ? "add" : "try"} ${words.map(shellQuote).join(" ")}`;
}

/** The verdict, with the failures that it tolerates. */
export function formatVerdict({ verdict, targets, budget }: ProbeReport): string {
    if (verdict !== "within budget") return verdict;
    const allowed = budget.failed > 0 ? ` (up to ${budget.failed} may fail)` : "";
    const excused = targets.some(({ accepted }) => accepted) ? ", apart from the accepted downtime" : "";
    return `${verdict}${allowed}${excused}`;
}
