import type { HealthResult } from "../ports/health";
import { remediesFor } from "../ports/distributions/distribution";
import type { Observation } from "./facts/clusterFacts";
import { type Check, problem, warning } from "../base/check";

/** Degraded storage or a degraded database cannot lose another node. Neither a run's baseline nor its policy excuses that. */
export const healthChecks: Check<
    Pick<Observation, "inventory"> & { readonly health?: readonly HealthResult[] | undefined }
> = {
    name: "health-checks",
    title: "every health check passes",

    findings: ({ inventory, health = [] }) =>
        health
            .filter(({ failure }) => failure !== undefined)
            .map(({ check, object, failure }) =>
                problem({
                    subject: `health check ${check.name}`,
                    found: `${object} ${failure}`,
                    expected: "that the check passes",
                    next: `wait until it has recovered, or ${remediesFor(inventory).editKey("change the check's entry of `healthChecks`")}`,
                }),
            ),
};

/** Reports health checks that could not be evaluated, unless the API is down, which other checks report. */
export const healthChecksRead: Check<Observation> = {
    name: "health-checks-read",
    title: "the health checks can be evaluated",

    findings({ facts: { kubernetes, health } }) {
        if (health.answered || !kubernetes.answered) return [];
        const next = "raise --timeout, or check the conversion webhooks of their CRDs";
        return [
            warning({
                subject: "health checks",
                found: `not evaluated (${health.why})`,
                expected: "a result for each",
                next,
            }),
        ];
    },
};
