import type { Duration } from "../../model/duration";
import { shortList } from "../base/shortList";
import { healthSummaries, type HealthSummary } from "../ports/health";
import type { Impact } from "../ports/impact";
import { isSingleNode, type Outage } from "../ports/outages";
import { sleepsFor } from "../ports/pods";
import type { DisruptionFacts } from "../ports/disruptionFacts";
import type { RollingContext, DisruptionSettings } from "../phases/hostScope";
import { impactText } from "../report/impactText";
import { drainedHosts, type Plan } from "../engine/plan";

/** What a plan means for the cluster's users: the text that follows its steps, and the whole plan for `-o json`. */
export function planNotice(
    { inventory, settings, plan }: RollingContext & { readonly plan: Plan },
    downtime: readonly Outage[],
    facts: DisruptionFacts | undefined,
    services: readonly string[],
    impact: readonly Impact[] | undefined,
): { readonly notice: string; readonly data: object } {
    const healthChecks = healthSummaries(facts?.health ?? []);
    const lines = [
        ...outageLines(downtime),
        ...(isSingleNode(inventory) ? [] : sigtermLines(plan, settings, facts)),
        ...services,
        ...healthChecks.map(healthLine),
        impactText(impact ?? []),
    ];
    return {
        notice: lines.filter(Boolean).join("\n"),
        data: {
            ...plan,
            ...(downtime.length > 0 && { downtime }),
            ...(impact && { impact }),
            ...(healthChecks.length > 0 && { healthChecks }),
        },
    };
}

function outageLines(outages: readonly Outage[]): string[] {
    return outages.length === 0 ? [] : ["Downtime:", ...outages.map(({ detail }) => `  ${detail}`)];
}

/** What happens to evicted pods, if the plan drains a node. */
function sigtermLines(plan: Plan, { sigtermDelay }: DisruptionSettings, facts: DisruptionFacts | undefined): string[] {
    if (sigtermDelay === undefined || drainedHosts(plan).length === 0) return [];
    const result =
        sigtermDelay.milliseconds === 0
            ? "get SIGTERM at once, and may fail requests"
            : `keep serving for ${sigtermDelay} while kubelet is paused`;
    return [
        `Evicted pods without a preStop sleep ${result} (--sigterm-delay).`,
        ...(facts && sigtermDelay.milliseconds > 0 ? undelayedLines(drainedHosts(plan), sigtermDelay, facts) : []),
    ];
}

/** Names the nodes whose kubelet cannot be paused, if they have a pod that would need it. */
function undelayedLines(drained: readonly string[], delay: Duration, { pods, risks }: DisruptionFacts): string[] {
    const affected = pods.filter(
        (pod) => risks?.[pod.uid]?.pauseBlockers && pod.serves && !sleepsFor(pod, delay) && drained.includes(pod.node),
    );
    if (affected.length === 0) return [];
    const nodes = shortList([...new Set(affected.map(({ node }) => node))]);
    const blockers = shortList([...new Set(affected.flatMap(({ uid }) => risks?.[uid]?.pauseBlockers ?? []))]);
    return [
        `  On ${nodes}, they get SIGTERM at once, because a pause could fail a liveness probe with failureThreshold: 1. Raise it in ${blockers}.`,
    ];
}

/** What a health check has evaluated before a run. */
function healthLine({ name, objects, warnings }: HealthSummary): string {
    const existing = warnings.length === 0 ? "" : `; existing warnings: ${shortList(warnings)}`;
    return `Health check ${name}: ${objects} ${objects === 1 ? "object" : "objects"}${existing}`;
}
