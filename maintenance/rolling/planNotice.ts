import type { Duration } from "../../model/duration";
import { isNode } from "../../model/hosts";
import type { Finding } from "../base/check";
import { errorLine } from "../base/errors";
import { shortList } from "../base/shortList";
import { servingPods } from "../drain/servingPods";
import { healthSummaries, type HealthSummary } from "../ports/health";
import { isSingleNode } from "../ports/outages";
import { type ServingPod, sleepsFor } from "../ports/pods";
import type { DisruptionFacts } from "../ports/disruptionFacts";
import type { RollingContext, DisruptionSettings } from "../phases/hostScope";
import { impactText } from "../report/impactText";
import { drainedHosts, type Plan } from "../engine/plan";
import { benefitsFromWithdrawal } from "../phases/pods/leaveServices";
import { behindBalancers } from "../phases/traffic/behindBalancers";
import { announcedOutages } from "./preflight/acceptedOutages";
import type { PlannedRun } from "./preflight/check";
import { plannedImpact } from "./preflight/losses";

/** What a plan means for the cluster's users: the text that follows its steps, and the whole plan for `-o json`. */
export async function planNotice(
    { inventory, settings, plan }: RollingContext & { readonly plan: Plan },
    run: PlannedRun | undefined,
    found: readonly Finding[],
    services: readonly string[],
): Promise<{ readonly notice: string; readonly data: object }> {
    const downtime = run ? announcedOutages(run) : [];
    const facts = run?.drains ? run.facts : undefined;
    const serving = run?.drains ? await servingPodLines(run) : [];
    const impact = run?.drains ? await plannedImpact(run, found) : undefined;
    const healthChecks = healthSummaries(facts?.health ?? []);
    const lines = [
        ...(downtime.length === 0 ? [] : ["Downtime:", ...downtime.map(({ detail }) => `  ${detail}`)]),
        ...(isSingleNode(inventory) ? [] : sigtermLines(plan, settings, facts)),
        ...serving,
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

/** For the plan: what happens to the DaemonSet and static pods behind Services when their hosts shut down. Changes nothing. */
async function servingPodLines(run: PlannedRun): Promise<string[]> {
    const { inventory, ports, restarts } = run;
    const goingDown = new Set(restarts.filter(({ boots }) => boots || isDrainOnly(run)).map(({ host }) => host));
    const nodes = inventory.hosts.filter((host) => isNode(host) && goingDown.has(host.name));
    if (nodes.length === 0 || isSingleNode(inventory)) return [];
    try {
        const found = await servingPods(
            ports.reads,
            nodes.map(({ name }) => name),
        );
        const pods = found.filter(({ nodeWorkload }) => nodeWorkload !== undefined);
        const first = pods.find(({ isReplaceable }) => isReplaceable);
        const refusal = first && (await ports.pods.markUnready(first, { dryRun: true }));
        const lines = [...Map.groupBy(pods, (pod) => outcomeOf(run, pod, refusal))].map(([outcome, same]) => {
            const workloads = new Set(same.map(({ nodeWorkload }) => nodeWorkload ?? ""));
            return `  ${shortList([...workloads])}: ${outcome}`;
        });
        return lines.length === 0 ? [] : ["DaemonSet and static pods behind a Service:", ...lines];
    } catch (error) {
        return [`DaemonSet and static pods behind a Service could not be checked: ${errorLine(error)}`];
    }
}

/** After `quorate drain`, the operator shuts the host down, at a time that the run does not know. */
function isDrainOnly({ action }: PlannedRun): boolean {
    return action.name === "drain";
}

function outcomeOf(run: PlannedRun, pod: ServingPod, refusal: string | undefined): string {
    const { inventory, settings } = run;
    const host = inventory.hosts.find(({ name }) => name === pod.node);
    const fails = "requests fail when the host shuts down";
    if (!pod.isReplaceable) return `${fails}, because the Service does not fail over to another node`;
    if (host === undefined || !benefitsFromWithdrawal(pod, behindBalancers({ ...run, host })))
        return "stays ready for its load balancer (a NodePort with externalTrafficPolicy: Local), so requests from inside the cluster can fail";
    if (isDrainOnly(run) && host.role === "worker") return `${fails}, unless you stop its kubelet a minute earlier`;
    if (!settings.sigtermDelay?.milliseconds) return `${fails} (--sigterm-delay)`;
    if (refusal !== undefined) return `${fails}; allow this kubeconfig to patch pods/status (${refusal})`;
    return `marked unready ${settings.sigtermDelay} before the host shuts down`;
}
