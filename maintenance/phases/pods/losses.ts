import { findingLines } from "../../base/check";
import { DeferredError, RefusedError } from "../../base/errors";
import { oneLine } from "../../base/printable";
import { fitTogether, type FitFacts } from "../../drain/checks/fitTogether";
import { withoutForced } from "../../drain/checks/forced";
import { replacementsAdmitted } from "../../drain/checks/impact";
import { acceptedBy, type Consent, consentOf, isAccepted, type LossFinding } from "../../drain/checks/losses";
import { evictable, isPresent } from "../../drain/evictablePods";
import { ownerKey } from "../../drain/objects/podOwners";
import { podObstacles } from "../../drain/podObstacles";
import { podRisks } from "../../drain/podRisks";
import { allLosses } from "../../drain/podVerdict";
import { tryReplacements } from "../../drain/replacements/tryReplacements";
import { withCachedReads, type ClusterPorts } from "../../ports/clusterPorts";
import type { DisruptionFacts } from "../../ports/disruptionFacts";
import type { ReplacementResult } from "../../ports/impact";
import { isSingleNode } from "../../ports/outages";
import type { EvictablePod, PodIdentity } from "../../ports/pods";
import type { HostNotes, HostScope, RollingContext } from "../hostScope";
import { retryUntilAccepted } from "../waits";
import { notePreemptions } from "./preemptions";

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
    const wait = { what: `the pods on ${host.name} to be checked for local state`, deadline: settings.deadlines.drain };
    const all = await retryUntilAccepted(scope, wait, async () => {
        const leaving = pods ?? (await evictable(ports.reads, [host.name]));
        const losses = await allLosses(ports, leaving);
        if (pods === undefined) await notePreemptions(scope, leaving);
        return losses;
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

// The journal's record of what a run has destroyed with consent, for its last lines, its log and its Events.

const NOTE = "lost";

/** What was lost with one pod. It has no line once the pod is known to have stayed. */
interface LostState {
    readonly pod: PodIdentity;
    readonly host: string;
    readonly lines: readonly string[];
}

/** Records these losses before they happen, so that a killed run leaves none out. */
export async function noteLosses(
    notes: HostNotes,
    losses: readonly LossFinding[],
    describe: (loss: LossFinding) => string,
): Promise<void> {
    const added = [...Map.groupBy(losses, ({ pod }) => pod?.uid).values()].flatMap((own) => {
        const { pod, host = "" } = own[0] ?? {};
        return pod ? { pod, host, lines: own.map(describe) } : [];
    });
    if (added.length > 0) await notes.write(NOTE, JSON.stringify([...noted(notes), ...added]));
}

/** In a rollback, withdraws the losses of the pods that are still there. One that cannot be checked stays lost. */
export async function withdrawLosses(notes: HostNotes, ports: ClusterPorts): Promise<void> {
    const all = noted(notes);
    if (all.length === 0) return;
    const stayed = await Promise.all(all.map(({ pod }) => isPresent(ports.reads, pod).catch(() => false)));
    await notes.write(NOTE, JSON.stringify(all.map((each, index) => (stayed[index] ? { ...each, lines: [] } : each))));
}

/** What the entries of a journal record as lost, also in attempts that were rolled back. */
export function lostIn(entries: readonly { readonly kind: string; key?: string; value?: string }[]): LostState[] {
    const all = entries.flatMap(({ key, value = "" }) => (key === NOTE ? (JSON.parse(value) as LostState[]) : []));
    return [...new Map(all.map((each) => [each.pod.uid, each])).values()];
}

function noted(notes: HostNotes): LostState[] {
    return JSON.parse(notes.read(NOTE) ?? "[]") as LostState[];
}
