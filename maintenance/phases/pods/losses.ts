import { DeferredError, RefusedError } from "../../base/errors";
import { oneLine } from "../../base/printable";
import { findingLines } from "../../base/check";
import { fitTogether, type FitFacts } from "../../drain/checks/fitTogether";
import { replacementsAdmitted } from "../../drain/checks/impact";
import { acceptedBy, type Consent, consentOf, isAccepted, type LossFinding } from "../../drain/checks/losses";
import { ownerKey } from "../../drain/objects/awaitedOwners";
import type { ReplacementResult } from "../../ports/impact";
import { isSingleNode } from "../../ports/outages";
import type { EvictablePod } from "../../ports/pods";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import { allLosses } from "../../drain/podVerdict";
import { withoutForced } from "../../drain/checks/forced";
import type { HostScope, RollingContext } from "../hostScope";
import { retryUntilAccepted } from "../retryUntilAccepted";
import { noteLosses } from "./lostState";
import { notePreemptions } from "./preemptions";
import { podObstacles } from "../../drain/podObstacles";
import { withCachedReads, type ClusterPorts } from "../../ports/clusterPorts";
import { podRisks } from "../../drain/podRisks";
import { tryReplacements } from "../../drain/replacements/tryReplacements";
import { evictable } from "../../drain/evictablePods";

// What a drain would destroy, for the preflight, for the moment before each host, and for the drain itself.

/** What evicting these pods destroys without consent. @throws if the API cannot be read */
export async function localLosses(context: RollingContext, pods: readonly EvictablePod[]): Promise<LossFinding[]> {
    const consent = consentOf(context);
    return (await allLosses(context.ports, pods)).filter((loss) => !isAccepted(loss, consent));
}

/** Why the pods of each of these hosts could not be replaced, or only by preempting others. Pure. */
export function replacementLosses(
    all: FitFacts & Pick<DisruptionFacts, "replacements">,
    hosts: readonly string[],
    consent: Consent,
): LossFinding[] {
    const facts = withoutForced(all, consent);
    return hosts.flatMap((host) =>
        [replacementsAdmitted, fitTogether]
            .flatMap(({ findings }) => findings({ ...facts, goingDown: [host], runId: "" }))
            .map((finding) => ({ ...finding, found: oneLine(finding.found), host })),
    );
}

/**
 * {@link replacementLosses} as the cluster is now, and the dry runs that have failed. It lists all pods.
 * @throws if the API cannot be read
 */
export async function currentReplacementLosses(
    context: RollingContext,
    pods: readonly EvictablePod[],
): Promise<LossFinding[]> {
    const { inventory, ports, settings } = context;
    if (pods.length === 0 || settings.policy === "force" || isSingleNode(inventory)) return [];
    const hosts = [...new Set(pods.map(({ node }) => node))];
    const surveyed = withCachedReads(ports);
    const [listed, obstacles, risks, replacements] = await Promise.all([
        surveyed.nodes.list({ withRequests: true }),
        podObstacles(surveyed, hosts),
        podRisks(surveyed.reads, pods),
        tryEvery(pods, surveyed),
    ]);
    const nodes = listed.filter(({ name }) => !inventory.outOfService?.includes(name));
    // A plan tolerates a dry run that may succeed later. This is the last attempt.
    const final = replacements.map(({ cause: _, ...result }) => result);
    return replacementLosses({ nodes, pods, obstacles, risks, replacements: final }, hosts, consentOf(context));
}

/** One call limits its dry runs, which suits a plan for all hosts. It always makes at least one. */
async function tryEvery(pods: readonly EvictablePod[], ports: ClusterPorts): Promise<readonly ReplacementResult[]> {
    const results = await tryReplacements(ports, pods);
    const skipped = new Set(results.filter(({ cause }) => cause === "limit").map(({ workload }) => workload));
    if (skipped.size === 0) return results;
    const left = pods.filter((pod) => skipped.has(ownerKey(pod)));
    return [...results.filter(({ workload }) => !skipped.has(workload)), ...(await tryEvery(left, ports))];
}

/**
 * The last safeguard, for pods that have arrived, or have got data, since the host was started.
 * @param pods those that are about to be evicted. By default all, before the first eviction: the host is then deferred.
 * @throws RefusedError, which rolls the host back; DeadlineError if the API cannot be read
 */
export async function refuseLosses(scope: HostScope, pods?: readonly EvictablePod[]): Promise<void> {
    const { host, inventory, ports, action, settings, notes } = scope;
    let all: readonly LossFinding[] = [];
    const wait = { what: `the pods on ${host.name} to be checked for local state`, deadline: settings.deadlines.drain };
    await retryUntilAccepted(scope, wait, async () => {
        const leaving = pods ?? (await evictable(ports.reads, [host.name]));
        all = await allLosses(ports, leaving);
        if (pods === undefined) await notePreemptions(scope, leaving);
    });
    const found = all.filter((loss) => !isAccepted(loss, consentOf(scope)));
    const describe = (loss: LossFinding) =>
        `lost ${loss.what}; accepted by ${acceptedBy(loss, settings, inventory.disposable)}`;
    // The pods of the only node are not evicted. They stop with it.
    if (found.length === 0) return noteLosses(notes, pods || isSingleNode(inventory) ? all : [], describe);
    const subject = `${action.noun} of ${host.name}`;
    if (pods === undefined) throw new DeferredError(subject, findingLines(found), "no pod was evicted");
    throw new RefusedError(
        subject,
        findingLines(found),
        `run \`${action.command}\` again, which says how to accept that`,
    );
}
