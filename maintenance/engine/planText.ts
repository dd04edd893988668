import type { Action } from "./action";
import type { RunPlan } from "./plan";
import { allSteps, sequenceFor } from "./sequence";

/** The plan for people, without a newline at its end. */
export function planText({ steps, skipped, surged = [] }: RunPlan, { sequences, words }: Action): string {
    if (steps.length === 0) return [words.nothing, ...skipped.map(skippedLine)].join("\n");
    const width = String(steps.length).length;
    const lines = steps.map(
        ({ role, hosts }, index) => `  ${String(index + 1).padStart(width)}. ${hosts.join(", ")} (${role})`,
    );
    const roles = [...new Set(steps.map(({ role }) => role))];
    const phases = roles.map((role) => {
        const together = allSteps(sequenceFor(sequences, role)).map((phases) =>
            phases.map(({ name }) => name).join(" + "),
        );
        return `  ${role}: ${together.join(", ")}`;
    });
    return [
        `${words.would}, one step after the other:`,
        ...lines,
        "Each host:",
        ...phases,
        ...surged.map((deployment) => `New pod first: ${deployment}`),
        ...skipped.map(skippedLine),
    ].join("\n");
}

function skippedLine({ host, why }: RunPlan["skipped"][number]): string {
    return `Left alone: ${host} (${why})`;
}
