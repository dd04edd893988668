import type { ObjectName, WorkloadFinding } from "../../policies/checkWorkloads";
import { oneLine } from "../base/printable";
import { verbatim } from "../base/verbatim";
import { ownerLabel } from "../drain/objects/podOwners";
import { plural } from "../report/availability/words";
import type { Paint } from "../report/paint";
import { doctorText, numbered } from "./doctorText";
import type { FailingPods } from "./failingPods";
import type { ManifestReport } from "./manifestReport";
import type { WorkloadReport } from "./workloadReport";
import { isGated, type NotChecked, type WorkloadVerdict } from "./workloadVerdict";
import { entriesFor } from "../drain/checks/losses";

/** How many workloads are named for one risk or one skipped check, unless all are wanted. */
const EXAMPLES = 3;
const ONLY_ADVICE = "There is only advice.";
const NAME_THE_DRAINER = 'if quorate drains this cluster, write { "drains": { "by": "quorate" } } in --policy-config';

/** How a report is printed. */
export interface TextStyle {
    readonly paint: Paint;
    /** Also list all advice, all skipped checks, and exempted findings. */
    readonly all: boolean;
}

/** The lists of a report. */
export interface ReportParts extends Pick<WorkloadVerdict, "exempted" | "notChecked" | "scratch"> {
    /** These are always listed in full. */
    readonly main: readonly WorkloadFinding[];
    /** Lines that follow them. */
    readonly failing?: readonly string[];
    readonly advice: readonly WorkloadFinding[];
}

/** The report on a cluster, without a final newline. */
export function workloadText(report: WorkloadReport, style: TextStyle): string {
    const { context, namespace, nodes, workloads, findings, next } = report;
    const name = `Context ${context}${namespace === undefined ? "" : `, namespace ${namespace}`}`;
    const size = `${nodes === undefined ? "" : `${plural(nodes, "node")}, `}${plural(workloads ?? 0, "workload")}`;
    const clean = workloads === 0 ? "There is no pod to evict." : "No risk found for a drain.";
    const isFailing = findings.length > 0;
    const verdict = isFailing && !isGated(report) ? "Some pods are failing." : summary(report, clean);
    const title = workloads === undefined ? "no workload was checked." : `${size}. ${verdict}`;
    const failing = isFailing ? [style.paint.title("Failing now:"), ...numbered(findings, style.paint)] : [];
    const lines = verdictLines(`${name}: ${title}`, report, style, failing);
    return [...lines, `${style.paint.title("Next:")} ${oneLine(next)}`].join("\n");
}

/** The report on one pod, without a final newline. */
export function podText({ findings, notChecked }: FailingPods, paint: Paint): string {
    const lists = { main: [], advice: [], exempted: [], scratch: [], notChecked };
    return [doctorText(findings, paint), ...reportLines(lists, { paint, all: true })].join("\n");
}

/** The report on manifests, without a final newline. */
export function manifestText(report: ManifestReport, style: TextStyle): string {
    const { files, objects, workloads, impact, risks, drainedBy } = report;
    const name = files.map((file) => (file === "-" ? "Standard input" : file)).join(", ");
    const clean = workloads === 0 ? "There is no workload to check." : "No finding in the manifests.";
    const size = `${plural(objects, "object")}, ${plural(workloads, "workload")}`;
    const title = `${name}: ${size}. ${summary(report, risks.length > 0 ? ONLY_ADVICE : clean)}`;
    const isHandled = drainedBy === "kubectl" && [...impact, ...risks].some(({ gating, handled }) => gating && handled);
    const next = isHandled ? [`${style.paint.title("Next:")} ${NAME_THE_DRAINER}`] : [];
    return [...verdictLines(title, report, style), ...next].join("\n");
}

/** @param clean the sentence for a complete check without any finding or exemption */
function summary(verdict: WorkloadVerdict, clean: string): string {
    const { impact, exempted, complete, notChecked, drainedBy } = verdict;
    if (isGated(verdict))
        return drainedBy === "quorate" ? "If quorate drains the nodes:" : "If kubectl drains one node at a time:";
    if (!complete || notChecked.some(({ objects }) => objects)) return "No finding, but the checks are incomplete.";
    if (impact.length > 0) return ONLY_ADVICE;
    return exempted.length > 0 ? "No finding without an exemption." : clean;
}

function verdictLines(
    title: string,
    verdict: WorkloadVerdict,
    style: TextStyle,
    failing: readonly string[] = [],
): string[] {
    const found = [...verdict.impact, ...verdict.risks];
    const [main, advice] = [found.filter(({ gating }) => gating), found.filter(({ gating }) => !gating)];
    return [style.paint.title(oneLine(title)), ...reportLines({ ...verdict, main, failing, advice }, style)];
}

/** The lines below a report's title. */
export function reportLines(parts: ReportParts, { paint, all }: TextStyle): string[] {
    const { main, failing = [], advice, exempted, notChecked, scratch } = parts;
    const limit = all ? Infinity : EXAMPLES;
    const part = (heading: string, lines: readonly string[]) =>
        lines.length > 0 ? [paint.title(heading), ...lines] : [];
    return [
        ...findingLines(main, paint),
        ...failing,
        ...part("Advice, which does not change the exit code:", findingLines(advice, paint, limit)),
        ...(all ? part("Exempted:", findingLines(exempted, paint)) : []),
        ...(!all && exempted.length > 0
            ? [`${paint.title("Exempted:")} ${plural(exempted.length, "finding")}; see --all`]
            : []),
        ...part("Local volumes that need no consent:", [
            ...scratch
                .slice(0, limit)
                .map((each) => `  ${verbatim(oneLine(`${label(each)}: ${each.volume} (${each.why})`))}`),
            ...(scratch.length > limit ? [`  and ${scratch.length - limit} more; see --all`] : []),
        ]),
        ...part(
            "Not checked:",
            notChecked.map((each) => notCheckedLine(each, limit)),
        ),
    ];
}

/**
 * One section for the findings that share a rule and a fix, in their order. No line is cut.
 * @param limit the most workloads that a section about a mere risk lists
 */
function findingLines(findings: readonly WorkloadFinding[], paint: Paint, limit = Infinity): string[] {
    const sections = Map.groupBy(findings, ({ rule, effect, heading, fix, handled }) =>
        [rule, effect, heading, fix, handled].join("\n"),
    );
    return [...sections.values()].flatMap((section) =>
        section.slice(0, 1).flatMap(({ rule, effect, heading, fix, handled }) => {
            const shown = effect === "risk" ? section.slice(0, limit) : section;
            return [
                `  ${paint.warn(`${heading} (${rule}).`)} Fix: ${oneLine(fix)}.`,
                ...shown.map(row),
                ...(shown.length < section.length ? [`    and ${section.length - shown.length} more; see --all`] : []),
                ...(handled === undefined ? [] : [`    ${paint.good(`Handled by quorate: ${oneLine(handled)}.`)}`]),
            ];
        }),
    );
}

function row({ pods, detail, volume, ...object }: WorkloadFinding): string {
    const entry = volume === undefined ? "" : `; entry ${entriesFor(object.namespace, object.workload, volume)[0]}`;
    const nodes = [...new Set(pods.map(({ node }) => node))].sort();
    const where = nodes.length === 0 ? "" : ` on ${nodes.length > 3 ? `${nodes.length} nodes` : nodes.join(", ")}`;
    return `    ${verbatim(oneLine(`${label(object)}${where}: ${detail}${entry}`))}`;
}

function notCheckedLine({ what, why, objects = [] }: NotChecked, limit: number): string {
    const more = objects.length > limit ? ` and ${objects.length - limit} more` : "";
    const which = objects.length === 0 ? "" : ` for ${objects.slice(0, limit).map(label).join(", ")}${more}`;
    return `  ${oneLine(`${what}${which} (${why})`)}`;
}

function label({ namespace, workload }: ObjectName): string {
    return namespace === "" ? workload.replace("/", " ") : ownerLabel({ namespace, owner: workload });
}
