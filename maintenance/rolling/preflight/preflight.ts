import { ConfigError } from "../../../model/configError";
import { StoredFormatError } from "../../../model/storedFormat";
import { errorLine, RefusedError } from "../../base/errors";
import { blocker, type Finding, findingLines } from "../../base/check";
import { automaticReboots, bootReadiness } from "./bootReadiness";
import type { PlannedRun, PreflightCheck } from "./check";
import { clusterHealth } from "./clusterHealth";
import { downtime } from "./acceptedOutages";
import { drainedHosts } from "./drainedHosts";
import { earlierFaults } from "./earlierFaults";
import { etcdZones } from "./etcdZones";
import { gates } from "./gates";
import { losses } from "./losses";
import { nodeProxies } from "./nodeProxies";
import { nodeRemediation } from "./nodeRemediation";
import { tokenLifetime } from "./tokenLifetime";

/** Every safeguard, in the order in which findings are printed. */
export const PREFLIGHT: readonly PreflightCheck[] = [
    clusterHealth,
    bootReadiness,
    automaticReboots,
    nodeRemediation,
    drainedHosts,
    downtime,
    nodeProxies,
    earlierFaults,
    tokenLifetime,
    etcdZones,
    gates,
    losses,
];

/**
 * Evaluates the checks concurrently, and returns their findings after those of the planner. An unreachable host is reported once.
 * @throws ConfigError, StoredFormatError
 */
export async function preflight(run: PlannedRun): Promise<Finding[]> {
    const found = run.plan.steps.length === 0 ? [] : await evaluateChecks(PREFLIGHT, run);
    const all = [...run.findings, ...found];
    const firstProblem = (host: string) =>
        all.find(({ subject, severity }) => subject === host && severity === "problem");
    return all.filter((finding) => {
        const cause = Object.hasOwn(run.facts.unreachable, finding.subject) && firstProblem(finding.subject);
        return !cause || cause === finding;
    });
}

/** Evaluates checks concurrently. A check that fails is a problem. @throws ConfigError, StoredFormatError */
export async function evaluateChecks<Run>(checks: readonly PreflightCheck<Run>[], run: Run): Promise<Finding[]> {
    return (await Promise.all(checks.map((check) => evaluate(check, run)))).flat();
}

async function evaluate<Run>(check: PreflightCheck<Run>, run: Run): Promise<readonly Finding[]> {
    try {
        return await check.evaluate(run);
    } catch (error) {
        if (error instanceof ConfigError || error instanceof StoredFormatError) throw error;
        return [blocker(`${check.name} could not be checked (${errorLine(error)})`, "see `quorate status`")];
    }
}

/**
 * Returns the warnings among these findings, if there is no problem.
 * @param advice appended to "fix this and run again"
 * @throws RefusedError with every finding
 */
export function refuseProblems(noun: string, findings: readonly Finding[], advice = ""): string[] {
    const problems = findingLines(findings.filter(({ severity }) => severity === "problem"));
    const warnings = findingLines(findings).filter((line) => !problems.includes(line));
    if (problems.length === 0) return warnings;
    const rest = [
        `nothing was changed; fix this and run again${advice}`,
        ...warnings.map((line) => `  warning: ${line}`),
    ];
    throw new RefusedError(noun, problems, rest.join("\n"), "list");
}
