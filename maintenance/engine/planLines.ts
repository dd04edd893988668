import { groupBy } from "../../model/groupBy";
import { MAX_LISTED, shortList } from "../base/shortList";
import type { HealthSummary } from "../cluster/health";
import { plannedHosts, type RunPlan, type Step } from "./plan";

/** Steps that are shown before a summary. */
const FIRST_STEPS = 3;

/** The numbered steps of a plan. Of many consecutive steps with one role and sequence, only the first ones and the last. */
export function stepLines(steps: readonly Step[], text: (step: Step) => string): string[] {
    const width = String(steps.length).length;
    const line = (step: Step) => `  ${String(steps.indexOf(step) + 1).padStart(width)}. ${text(step)}`;
    return similarSteps(steps).flatMap((similar) => {
        if (similar.length <= MAX_LISTED) return similar.map(line);
        const omitted = similar.slice(FIRST_STEPS, -1);
        const summary = `${omitted.length} similar steps with ${plannedHosts({ steps: omitted }).length} hosts`;
        return [
            ...similar.slice(0, FIRST_STEPS).map(line),
            `${" ".repeat(width + 4)}${summary}; --dry-run -o json lists them`,
            ...similar.slice(-1).map(line),
        ];
    });
}

function similarSteps(steps: readonly Step[]): Step[][] {
    const groups: Step[][] = [];
    for (const step of steps) {
        const group = groups.at(-1) ?? [];
        if (group.some(({ role, sequence }) => role === step.role && sequence === step.sequence)) group.push(step);
        else groups.push([step]);
    }
    return groups;
}

/** A line for each skipped host; for each reason if there are many. */
export function skippedLines(skipped: RunPlan["skipped"]): string[] {
    if (skipped.length <= MAX_LISTED) return skipped.map(({ host, why }) => `Skipped: ${host} (${why})`);
    return [...groupBy(skipped, ({ why }) => why)].map(
        ([why, same]) => `Skipped: ${shortList(same.map(({ host }) => host))} (${why})`,
    );
}

/** What a health check has evaluated before a run. */
export function healthLine({ name, objects, warnings }: HealthSummary): string {
    const existing = warnings.length === 0 ? "" : `; existing warnings: ${shortList(warnings)}`;
    return `Health check ${name}: ${objects} ${objects === 1 ? "object" : "objects"}${existing}`;
}
