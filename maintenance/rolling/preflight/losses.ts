import { blocker, type Finding, withSeverity } from "../../base/check";
import { impactOf } from "../../drain/checks/impact";
import { consentAdvice, consentOf, type LossFinding, type OfferedLosses, offerOf } from "../../drain/checks/losses";
import type { Impact } from "../../ports/impact";
import { isSingleNode } from "../../ports/outages";
import { drainedHosts, plannedHosts } from "../../engine/plan";
import { withLocalData } from "../../drain/volumes/localVolumes";
import { localLosses, replacementLosses } from "../../phases/pods/losses";
import type { PlannedRun, PreflightCheck } from "./check";
import { withCachedReads } from "../../ports/clusterPorts";
import { evictable } from "../../drain/evictablePods";

/**
 * No drain destroys anything without consent. A timer, and the policy `skip`, maintain the other hosts first. So does
 * every run while a host only waits for a Job. The scheduler repeats this check before each host.
 */
export const losses: PreflightCheck = {
    name: "what the drains would destroy",
    async evaluate(run) {
        const { plan, settings, facts } = run;
        const unreplaced = replacementLosses(facts, run.drains ? drainedHosts(plan) : [], consentOf(run));
        const isForced = settings.policy === "force";
        const found = [...(await plannedLosses(run)), ...(isForced ? [] : unreplaced)];
        const refused = found.filter(({ isRunningJob }) => !isRunningJob);
        const isStuck = plannedHosts(plan).every((name) => found.some(({ host }) => host === name));
        const mayContinue = !isStuck && (refused.length === 0 || run.isUnattended || settings.policy === "skip");
        const advice = consentAdvice(found, run.inventory);
        return [
            ...withSeverity("warning", isForced ? unreplaced : []),
            ...(mayContinue ? withSeverity("warning", found.map(postponed)) : found),
            ...(advice === "" ? [] : withSeverity(mayContinue ? "warning" : "problem", [blocker(advice, "")])),
        ];
    },
};

function postponed(loss: LossFinding): Finding {
    return { ...loss, found: `${loss.host} is ${loss.isRunningJob ? "deferred" : "skipped"}: ${loss.found}` };
}

/** The pods of the only node are not evicted, and so are not among the facts. They terminate with its shutdown. */
async function plannedLosses(run: PlannedRun): Promise<LossFinding[]> {
    const hosts = run.drains ? drainedHosts(run.plan) : [];
    if (hosts.length === 0) return [];
    const ports = withCachedReads(run.ports);
    const pods = isSingleNode(run.inventory) ? await evictable(ports.reads, hosts) : run.facts.pods;
    return localLosses(
        { ...run, ports },
        pods.filter(({ node }) => hosts.includes(node)),
    );
}

/**
 * What users will notice of a plan's drains. It leaves out empty volumes, and the losses for which a host is skipped
 * or deferred.
 * @param found the findings of the preflight
 */
export async function plannedImpact(run: PlannedRun, found: readonly Finding[]): Promise<Impact[]> {
    const { facts, plan, settings } = run;
    const ports = withCachedReads(run.ports);
    const hosts = drainedHosts(plan);
    const leaving = facts.pods.filter(({ node }) => hosts.includes(node));
    const pods = await withLocalData(ports, leaving);
    const prevented = new Set(found.map((each) => "workload" in each && each.workload));
    return impactOf({ ...facts, pods }, hosts, settings).filter(
        ({ effect, namespace, workload }) =>
            !(effect.startsWith("loses-") && prevented.has(`${namespace}/${workload}`)),
    );
}

/** A run waits for a running Job instead. A failed query offers nothing, and fails the preflight. */
export async function offeredLosses(run: PlannedRun): Promise<OfferedLosses> {
    return offerOf((await plannedLosses(run).catch(() => [])).filter(({ isRunningJob }) => !isRunningJob));
}
