import { EXCLUSION, REMEDIATION_EXCLUSION } from "../ports/nodes";
import { valueOf } from "./facts/queryResult";
import type { Observation } from "./facts/clusterFacts";
import type { SharedFacts } from "./facts/sharedFacts";
import { isUpRun } from "../ports/runStore";
import { SHUTDOWN_RUN, START_COMMAND } from "../ports/wholeCluster";
import { mergeSubjects, staysUp, warning, type Check } from "../base/check";
import { isLive } from "./clusterLock";

/** A cordon is often the first sign that a node is under maintenance by another operator or tool (TRAPS 2). */
export const cordons: Check<SharedFacts> = {
    name: "cordons",
    title: "nobody else has cordoned a node",

    findings: (view) =>
        (typeof view.nodes === "string" ? [] : view.nodes)
            .filter(({ name, cordoned }) => cordoned && staysUp(view, name))
            .filter(({ name }) => !view.baseline?.cordoned.includes(name))
            .filter(({ cordonedByRun }) => cordonedByRun === undefined || cordonedByRun !== view.runId)
            .map(({ name, cordonedByRun }) =>
                warning({
                    subject: name,
                    found: `the node is cordoned${cordonedByRun ? ` by run ${cordonedByRun}, which has not finished` : ""}`,
                    expected: "schedulable, unless it is under maintenance",
                    next: nextFor(name, cordonedByRun),
                }),
            ),
};

const EXCLUSIONS = [
    { nodes: "excluded", from: "external load balancers", labels: [EXCLUSION.label] },
    { nodes: "excludedFromRemediation", from: "remediation", labels: Object.values(REMEDIATION_EXCLUSION) },
] as const;

/** `kubectl uncordon` after an interrupted run leaves the run's labels. */
export const excludedNodes: Check<Observation> = {
    name: "excluded-nodes",
    title: "no run has left a node excluded from external load balancers or from remediation",

    findings: ({ facts }) =>
        EXCLUSIONS.flatMap(({ nodes, from, labels }) =>
            (valueOf(facts.kubernetes)?.[nodes] ?? []).map((name) =>
                warning({
                    subject: name,
                    found: `an interrupted run has left the node excluded from ${from}`,
                    expected: "that only while it is cordoned",
                    next: `run \`kubectl label node ${name} ${labels.map((label) => `${label}-`).join(" ")}\``,
                }),
            ),
        ),
};

/** A live run needs both, so they are reported only without one. */
export const runLeftovers: Check<Observation> = {
    name: "run-leftovers",
    title: "no run has left a taint on a node, or a pod in the middle of a surge",

    findings({ facts }) {
        const { lease } = facts;
        if (!lease.answered || (lease.value !== undefined && isLive(lease.value, facts.observedAt))) return [];
        const { tainted = [], held = [] } = valueOf(facts.kubernetes) ?? {};
        const left = (what: string) => (subject: string) =>
            warning({
                subject,
                found: `an interrupted run has left ${what}`,
                expected: "that only during a run",
                next: "run `quorate abort`",
            });
        return mergeSubjects([
            ...tainted.map(left("the taint quorate.dev/reboot-pending")),
            ...held.map(left("it in the middle of a surge, which disturbs its rollouts")),
        ]);
    },
};

function nextFor(node: string, run: string | undefined): string {
    const uncordon = `run \`kubectl uncordon ${node}\``;
    if (!run) return `wait for its maintenance to finish, or ${uncordon}`;
    if (run === SHUTDOWN_RUN) return `run \`${START_COMMAND}\``;
    if (isUpRun(run)) return `run \`pulumi up\`, with or without the host; if that has nothing to change, ${uncordon}`;
    return "wait for it; if its process is gone, run `quorate resume` on its machine, or `quorate abort` on any";
}
