import { groupBy } from "../../model/groupBy";
import { printable } from "../base/textWidth";
import { plural } from "../report/availability/words";
import { impactRow } from "../report/impactText";
import type { Paint } from "../report/paint";
import { HEADINGS, type WorkloadFinding } from "./workloadFindings";
import type { WorkloadReport } from "./workloadReport";

/** A terminal has 24 lines, and one is left for the prompt. */
const SCREEN_LINES = 23;
/** The lines reserved for findings: a heading and a workload for each of the six effects. */
const MIN_FINDING_LINES = 12;

/** The findings that share a heading and a fix. */
type Section = readonly WorkloadFinding[];

/** The report for a terminal, on one screen and without a final newline. */
export function workloadText(report: WorkloadReport, paint: Paint): string {
    const { impact, notChecked, next } = report;
    const end = [
        paint.title("Not checked:"),
        ...notChecked.map(({ what, why }) => `  ${oneLine(`${what} (${why})`)}`),
        `${paint.title("Next:")} ${oneLine(next)}`,
    ];
    const sections = [...groupBy(impact, ({ check, fix }) => `${check} ${fix}`).values()];
    const free = SCREEN_LINES - 1 - end.length;
    const isSummary = sections.length + impact.length > free;
    const shown = shownRows(sections, isSummary ? Math.max(MIN_FINDING_LINES, free - 1) : free);
    const lines = sections.flatMap((section) => sectionLines(section, shown.get(section) ?? 0, paint));
    const more = isSummary ? [`  -o json lists all ${impact.length} findings; --namespace shows fewer.`] : [];
    return [paint.title(oneLine(title(report))), ...lines, ...more, ...end].join("\n");
}

function title({ context, namespace, nodes, workloads, impact, complete }: WorkloadReport): string {
    const name = `Context ${context}${namespace === undefined ? "" : `, namespace ${namespace}`}`;
    if (workloads === undefined) return `${name}: no workload was checked.`;
    const size = `${name}: ${nodes === undefined ? "" : `${plural(nodes, "node")}, `}${plural(workloads, "workload")}.`;
    if (impact.length > 0) return `${size} If the nodes are drained one at a time:`;
    if (!complete) return `${size} No finding, but the checks are incomplete.`;
    return `${size} ${workloads === 0 ? "There is no pod to evict." : "No risk found for a drain."}`;
}

/**
 * How many workloads each section shows. The lines go first to one workload of each effect, then to one of each
 * section, and then round-robin.
 */
function shownRows(sections: readonly Section[], lines: number): Map<Section, number> {
    const firstOfEffect = [...groupBy(sections, ([first]) => first?.effect).values()].flatMap((own) => own.slice(0, 1));
    const ordered = [...new Set([...firstOfEffect, ...sections])];
    const shown = new Map<Section, number>();
    let free = lines;
    for (let row = 0; row < lines; row++) {
        const cost = row === 0 ? 2 : 1;
        for (const section of ordered) {
            if (free < cost || row >= section.length || (shown.get(section) ?? 0) < row) continue;
            shown.set(section, row + 1);
            free -= cost;
        }
    }
    return shown;
}

function sectionLines(section: Section, shown: number, paint: Paint): string[] {
    const [first] = section;
    if (first === undefined || shown === 0) return [];
    const count = shown < section.length ? ` (${shown} of ${section.length})` : "";
    return [
        `  ${paint.warn(`${HEADINGS.get(first.check)}${count}.`)} Fix: ${oneLine(first.fix)}.`,
        ...section.slice(0, shown).map((finding) => impactRow(finding, "summary")),
    ];
}

function oneLine(text: string): string {
    return printable(text.replace(/\s+/g, " "));
}
