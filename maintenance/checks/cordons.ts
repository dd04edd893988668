import type { SharedFacts } from "../facts/sharedFacts";
import { isUpRun } from "../cluster/upRun";
import { stays, warning, type Check } from "./check";

/** A cordon says that somebody works there, before anything else shows it (TRAPS 2). */
export const cordons: Check<SharedFacts> = {
    name: "cordons",
    title: "nobody else has cordoned a node",

    findings: (view) =>
        (typeof view.nodes === "string" ? [] : view.nodes)
            .filter(({ name, cordoned }) => cordoned && stays(view, name))
            .filter(({ cordonedByRun }) => cordonedByRun === undefined || cordonedByRun !== view.runId)
            .map(({ name, cordonedByRun }) =>
                warning({
                    subject: name,
                    found: `the node is cordoned${cordonedByRun ? ` by run ${cordonedByRun}, which has not ended` : ""}`,
                    expected: "schedulable, while nobody works on it",
                    next: nextFor(name, cordonedByRun),
                }),
            ),
};

function nextFor(node: string, run: string | undefined): string {
    const uncordon = `run \`kubectl uncordon ${node}\``;
    if (!run) return `wait for whoever works on it, or ${uncordon}`;
    if (isUpRun(run)) return `run \`pulumi up\` if the host is to leave, else ${uncordon}`;
    return "run `quorate resume` or `quorate abort` where it ran";
}
