import { PLAN_RULES } from "../../policies/rules/workloadRules";
import { cutTo } from "../base/cutTo";
import { printable } from "../base/printable";
import { ownerLabel } from "../drain/objects/podOwners";
import type { Impact } from "../ports/impact";

/** Headings and workloads together. With the title and the last line, they fit a terminal of 24 lines. */
const MAX_LINES = 20;
/** A summary does not wrap, except for the API server's reason for a rejection. */
const COLUMNS = { summary: 120, wrapped: 360 };

/** What users will notice, on one screen and without a final newline; empty if there is nothing. */
export function impactText(impact: readonly Impact[]): string {
    const sections = PLAN_RULES.flatMap(({ name, consequence }) => {
        const own = impact.filter(({ check }) => check === name);
        return [...Map.groupBy(own, ({ fix }) => fix)].map(([fix, all]) => ({
            rule: { ...consequence, fix },
            all,
            shown: 0,
        }));
    });
    if (sections.length === 0) return "";
    const isSummary = sections.length + impact.length > MAX_LINES;
    let free = MAX_LINES - sections.length;
    for (let round = 0; round < MAX_LINES; round++) {
        for (const section of sections) {
            const next = section.all[round];
            const isRepeated = isSummary && round > 0 && ["unknown", "not-replaced"].includes(section.rule.effect);
            if (next !== undefined && !isRepeated && free-- > 0) section.shown++;
        }
    }
    const lines = sections.flatMap(({ rule, all, shown }) => [
        `  ${rule.heading}${shown < all.length ? ` (${shown} of ${all.length})` : ""}. Fix: ${rule.fix}.`,
        ...all
            .slice(0, shown)
            .map((each) => impactRow(each, isSummary && each.effect !== "not-replaced" ? "summary" : "wrapped")),
    ]);
    const more = isSummary ? [`  --dry-run -o json lists all ${impact.length} findings.`] : [];
    return ["What users will notice:", ...lines, ...more].join("\n");
}

/** One workload under its heading. */
function impactRow({ namespace, workload, pods, detail }: Omit<Impact, "effect">, width: keyof typeof COLUMNS): string {
    const nodes = [...new Set(pods.map(({ node }) => node))].sort();
    const where = nodes.length === 0 ? "" : ` on ${nodes.length > 3 ? `${nodes.length} nodes` : nodes.join(", ")}`;
    const label = namespace === "" ? workload.replace("/", " ") : ownerLabel({ namespace, owner: workload });
    return cutTo(`    ${printable(`${label}${where}: ${detail}`.replace(/\s+/g, " "))}`, COLUMNS[width]);
}
