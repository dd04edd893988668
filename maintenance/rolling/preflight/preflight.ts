import { ConfigError } from "../../../model/configError";
import { StoredFormatError } from "../../../model/storedFormat";
import { errorLine, RefusedError } from "../../base/errors";
import { blocker, type Finding, findingLines, joinWithAnd, warning } from "../../base/check";
import { shortList } from "../../base/shortList";
import { expiringToken } from "../../engine/expiringToken";
import { plannedHosts } from "../../engine/plan";
import { hostZones } from "../../ports/disruptionFacts";
import { NODE_PROXY_GAP } from "../../ports/gaps";
import { automaticReboots, bootReadiness } from "./bootReadiness";
import type { PlannedRun, PreflightCheck } from "./check";
import { clusterHealth } from "./clusterHealth";
import { downtime } from "./acceptedOutages";
import { drainedHosts } from "./drainedHosts";
import { earlierFaults } from "./earlierFaults";
import { gates } from "./gates";
import { losses } from "./losses";
import { nodeRemediation } from "./nodeRemediation";

/** A control plane goes down only if the proxy of each node reaches another one. */
const nodeProxies: PreflightCheck = {
    name: "the nodes' API proxies",
    evaluate: ({ facts: { gaps = [] }, plan, settings }) =>
        gaps
            .filter(({ id }) => id === NODE_PROXY_GAP && !settings.acceptDowntime)
            .filter(({ affects }) => affects.some((host) => plannedHosts(plan).includes(host)))
            .map(({ hosts, problem, next }) =>
                blocker(`on ${shortList(hosts)}, ${problem}`, `${next}, or pass --accept-downtime`),
            ),
};

/** The kubeconfig's token outlasts the first host. The engine checks it again before each host. */
const tokenLifetime: PreflightCheck = {
    name: "the expiry of your token",
    evaluate(run) {
        const why = expiringToken(run);
        return why === undefined ? [] : [blocker(why, "get a new token")];
    },
};

/** In a cluster with several zones, etcd keeps its quorum without any one of them. A run is safe either way, so this is a warning. */
export const etcdZones: PreflightCheck = {
    name: "the zones of etcd's members",
    evaluate({ facts }) {
        const zones = hostZones(facts);
        if (new Set(zones.values()).size < 2) return [];
        const members = facts.inventory.etcd.members.map(({ host }) => host);
        return [...Map.groupBy(members, (host) => zones.get(host))]
            .filter(([zone, hosts]) => zone !== undefined && hosts.length * 2 >= members.length)
            .map(([zone, hosts]) =>
                warning({
                    subject: "",
                    found: `etcd loses its quorum if zone ${zone} fails, which has ${hosts.length} of its ${members.length} members (${joinWithAnd(hosts)})`,
                    expected: "",
                    next: "spread the members over three zones",
                }),
            );
    },
};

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
