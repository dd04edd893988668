import { Duration } from "../../../model/duration";
import { InterruptedError, unlessLockLost } from "../../base/errors";
import { oneLine } from "../../base/printable";
import { untilOrLast } from "../../base/until";
import { ownerKey } from "../../drain/objects/podOwners";
import type { EvictablePod, EvictionResult } from "../../ports/pods";
import type { HostScope, RollingContext } from "../hostScope";
import { awaitProxies } from "./awaitProxies";
import { allLosses } from "../../drain/podVerdict";
import { SigtermDelay } from "./sigtermDelay";
import { podRisks, restartsAfterOneTimeout } from "../../drain/podRisks";
import { tryReplacements } from "../../drain/replacements/tryReplacements";
import { missingReplicas } from "../../drain/replacements/missingReplicas";
import { podsOnNodes } from "../../drain/objects/podView";
import { canReplaceFirst, replaceFirst } from "./replaceFirst";

// Evictions from a node that stays in service. Unlike a drain, they are optional, so any risk rules them out.

/** For a PDB's status to count a replacement that has just become ready. */
const BUDGET_UPDATE = Duration.seconds(5);

/** By pod UID, why it must stay, as a clause. */
export type Refusals = Map<string, string>;

/** Finds the pods whose eviction would lose data, even with consent, or fail requests, or that would not be replaced. @throws if the API cannot be read */
export async function unsafeMoves(context: RollingContext, pods: readonly EvictablePod[]): Promise<Refusals> {
    const [risks, replacements] = await Promise.all([
        podRisks(context.ports.reads, pods),
        tryReplacements(context.ports, pods),
    ]);
    const refusals: Refusals = new Map();
    for (const pod of pods) {
        const failure = replacements.find(({ workload }) => workload === ownerKey(pod));
        const [loss] = await allLosses(context.ports, [pod]);
        if (loss !== undefined) refusals.set(pod.uid, loss.found);
        else if (risks[pod.uid]?.unprobed.length) refusals.set(pod.uid, "it has no readiness probe");
        else if (failure?.kind === "rejected" || failure?.cause)
            refusals.set(pod.uid, `a new pod did not pass a dry run (${failure.reason})`);
    }
    return refusals;
}

/** What {@link movePods} needs to know, and tells. */
interface Moving {
    /** Whether clients may be connected to one of the pods through the node. */
    readonly isInRotation: boolean;
    /** Called for each pod that was evicted, also if the move of another throws later. */
    onEvicted(pod: EvictablePod): void;
    /** Whether the pod's replacement is wanted on this node. */
    helps(pod: EvictablePod, node: string): boolean;
}

/**
 * Evicts these pods of the host, each of another workload, if its PDB allows that and it can have the SIGTERM delay. A
 * Deployment starts the replacement first.
 * @returns the pods that must stay. One that is neither among them nor evicted may be tried again.
 * @throws LockLostError, InterruptedError; the host then resumes kubelet by itself
 */
export async function movePods(
    scope: HostScope,
    pods: readonly EvictablePod[],
    { isInRotation, onEvicted, helps }: Moving,
): Promise<Refusals> {
    const { ports } = scope;
    const refusals: Refusals = new Map();
    const each = async (some: readonly EvictablePod[], work: (pod: EvictablePod) => Promise<unknown>) => {
        const results = await Promise.allSettled(some.map(work));
        for (const [index, result] of results.entries()) {
            if (result.status === "fulfilled") continue;
            if (result.reason instanceof InterruptedError) throw result.reason;
            refusals.set(some[index]?.uid ?? "", unlessLockLost(result.reason));
        }
    };
    const evict = async (pod: EvictablePod): Promise<EvictionResult> => {
        // Throws after a signal.
        await ports.clock.pause(0);
        const [reason] = await missingReplicas(ports.reads, pod);
        if (reason !== undefined) throw new Error(reason);
        const result = await ports.pods.evict(pod, { dryRun: false });
        if (result.kind === "evicted") onEvicted(pod);
        return result;
    };
    const delay = new SigtermDelay(scope, { isInRotation, isRequired: true });
    const [delayed, others]: [EvictablePod[], EvictablePod[]] = [[], []];
    await each(pods, async (pod) => {
        await awaitAllowed(scope, pod);
        const needsDelay = await delay.isNeeded(pod);
        await replaceBeforeMove(scope, pod, needsDelay, helps);
        (needsDelay ? delayed : others).push(pod);
    });
    if (delayed.length + others.length > 0) await awaitProxies(scope);
    await each(delayed, (pod) => delay.schedule(pod, true, () => evict(pod)));
    await delay.finish().catch((error: unknown) => {
        if (error instanceof InterruptedError) throw error;
        unlessLockLost(error);
    });
    // These come last, because a pause would use up the time of their preStop hooks.
    await each(others, evict);
    await each(pods, (pod) => ports.pods.takeBack(pod));
    return refusals;
}

/** @throws Error with the reason if the pod must stay */
async function replaceBeforeMove(scope: HostScope, pod: EvictablePod, needsDelay: boolean, helps: Moving["helps"]) {
    if (!scope.settings.surge || !(await canReplaceFirst(scope, pod))) return;
    // Where kubelet cannot be paused, the pod stays, so it needs no replacement.
    if (needsDelay && (await podsOnNodes(scope.ports.reads, [pod.node])).some(restartsAfterOneTimeout)) return;
    const why = await replaceFirst(scope, [pod], {
        onSpare: () => undefined,
        rejects: ({ spec }) =>
            spec?.nodeName && !helps(pod, spec.nodeName)
                ? `got its new pod on ${spec.nodeName}, which does not help`
                : undefined,
    });
    if (why !== undefined) throw new Error(`it ${why}`);
}

/** @throws Error with the reason if a dry run keeps refusing the eviction */
async function awaitAllowed({ ports }: HostScope, pod: EvictablePod): Promise<void> {
    const result = await untilOrLast({
        deadline: BUDGET_UPDATE,
        clock: ports.clock,
        observe: () => ports.pods.evict(pod, { dryRun: true }),
        satisfied: ({ kind }) => kind !== "blocked",
    });
    if ("reason" in result) throw new Error(`its eviction is refused (${oneLine(result.reason)})`);
}
