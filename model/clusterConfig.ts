import { z } from "zod";
import { clusterKeyAdvice } from "./cluster/keyAdvice";
import { type ClusterConfig, clusterFields } from "./clusterFields";
import { RULES } from "./clusterRules";
import { ConfigError, pathsDownTo } from "./configError";
import { parseConfig } from "./parseConfig";
import { withRules } from "./rules";

export type { ClusterConfig, ClusterConfigInput, HealthCheck, HostConfig, Ingress, Role } from "./clusterFields";
export type { PoolConfig } from "./pool";
export { balancerHosts, etcdHosts, hostsWithRole, ingressHosts, nodeHosts } from "./hosts";

/**
 * Validates a cluster's configuration, including the rules between fields, and fills in the defaults.
 * @throws ConfigError with every problem at once, each with its key path and what to write instead
 */
export function parseClusterConfig(input: unknown, subject = "quorate:cluster"): ClusterConfig {
    return parseConfig(clusterSchema, input, subject, clusterKeyAdvice);
}

/**
 * Like {@link parseClusterConfig}, for a preview in which NaN replaces the unknown values at the given paths. It
 * reports only problems that do not depend on those values. In the result, they and their enclosing sections may be
 * left unparsed.
 */
export function parseKnownConfig(input: unknown, unknown: readonly string[]): ClusterConfig {
    if (unknown.length === 0) return parseClusterConfig(input);
    let partial: ClusterConfig | undefined;
    const keep = z.check<ClusterConfig>(({ value }) => void (partial = value));
    keep._zod.def.when = () => true;
    try {
        return parseConfig(clusterSchema.check(keep), input, "quorate:cluster", clusterKeyAdvice);
    } catch (error) {
        if (!(error instanceof ConfigError) || partial === undefined) throw error;
        const [exact, above] = [new Set(unknown), new Set(unknown.flatMap(pathsDownTo))];
        const problems = error.problems.filter(({ path, message }) => {
            const isAboutUnknown = exact.has(path) || (above.has(path) && !hasOwnProblem(path, message));
            return !isAboutUnknown && !message.includes("NaN");
        });
        if (problems.length > 0) throw new ConfigError(error.subject, problems);
        return partial;
    }
}

/**
 * Whether a problem is independent of unknown values. The number of hosts of each role and the keys' names are always
 * known.
 */
function hasOwnProblem(path: string, message: string): boolean {
    return path === "hosts" || message.startsWith('unknown "');
}

/** The shape of `quorate:cluster`, with its rules. */
export const clusterSchema = withRules(clusterFields, RULES);
