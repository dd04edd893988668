import { MAX_LISTED, shortList } from "../base/shortList";
import type { Context } from "../phases/hostScope";
import { allSteps, sequenceFor, type Sequences } from "./action";
import { plannedHosts, type RunPlan, type Step } from "./plan";

/** Steps that are shown before a summary. */
const FIRST_STEPS = 3;

/** The numbered steps of a plan. Of many consecutive steps with one role, sequence and zone, only the first ones and the last. */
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

/** How many rounds the workers take, and why batches are smaller than allowed. Nothing for a single worker. */
export function roundLines(steps: readonly Step[]): string[] {
    const rounds = steps.filter(({ role }) => role === "worker");
    const workers = plannedHosts({ steps: rounds });
    if (workers.length < 2) return [];
    const largest = Math.max(...rounds.map(({ hosts }) => hosts.length));
    const first = rounds[0]?.hosts.length === 1 ? `${workers[0]} alone, then ` : "";
    const pace = largest === 1 ? "one at a time" : `${first}up to ${largest} at a time (--max-parallel-workers)`;
    const limited = rounds.filter(({ limitedBy }) => limitedBy !== undefined);
    const reasons = [...Map.groupBy(limited, ({ limitedBy }) => limitedBy)].map(([why, same]) => {
        const numbers = shortList(same.map((step) => String(steps.indexOf(step) + 1)));
        return `  Small batch in ${same.length === 1 ? "step" : "steps"} ${numbers}: ${why}`;
    });
    const more = reasons.length - FIRST_STEPS;
    return [
        `${workers.length} workers in ${rounds.length} ${rounds.length === 1 ? "round" : "rounds"}: ${pace}`,
        ...reasons.slice(0, FIRST_STEPS),
        ...(more > 0 ? [`  and ${more} more; --dry-run -o json lists them`] : []),
    ];
}

/** As in `w1, w4 (worker, zone a)`. */
export function hostsText({ hosts, zone }: Step, kind: string): string {
    return `${hosts.join(", ")} (${kind}${zone === undefined ? "" : `, zone ${zone}`})`;
}

function similarSteps(steps: readonly Step[]): Step[][] {
    const groups: Step[][] = [];
    for (const step of steps) {
        const isSimilar = ({ role, sequence, zone }: Step) =>
            role === step.role && sequence === step.sequence && zone === step.zone;
        const group = groups.at(-1) ?? [];
        if (group.some(isSimilar)) group.push(step);
        else groups.push([step]);
    }
    return groups;
}

/** What happens to each kind of host in a plan, in plain words. @param words by sequence */
export function hostLines(
    steps: readonly Step[],
    words: Readonly<Record<string, string>>,
    kindOf: (step: Step) => string = sequenceName,
): string[] {
    const lines = steps.flatMap((step) => {
        const text = words[sequenceName(step)];
        return text === undefined ? [] : [`  ${kindOf(step)}: ${text}`];
    });
    return lines.length === 0 ? [] : ["For each host, check that the cluster is healthy, then:", ...new Set(lines)];
}

/** The phases of each sequence in a plan; `+` joins concurrent ones. */
export function phaseLines<C extends Context>(steps: readonly Step[], sequences: Sequences<C>): string[] {
    const lines = steps.map((step) => {
        const phases = allSteps(sequenceFor(sequences, step)).map((group) => group.map(({ name }) => name).join(" + "));
        return `  ${sequenceName(step)}: ${phases.join(", ")}`;
    });
    return lines.length === 0 ? [] : ["Phases:", ...new Set(lines)];
}

function sequenceName({ sequence, role }: Step): string {
    return sequence ?? role ?? "";
}

/** A line for each skipped host; for each reason if there are many. */
export function skippedLines(skipped: RunPlan["skipped"]): string[] {
    if (skipped.length <= MAX_LISTED) return skipped.map(({ host, why }) => `Skipped: ${host} (${why})`);
    return [...Map.groupBy(skipped, ({ why }) => why)].map(
        ([why, same]) => `Skipped: ${shortList(same.map(({ host }) => host))} (${why})`,
    );
}
