import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { isStateless } from "../../drain/checks/evictions";
import { consentOf, dataVolumes } from "../../drain/checks/losses";
import { isServingOwner, kindToAwait, ownerLabel, ownerKey } from "../../drain/objects/podOwners";
import type { EvictablePod, EvictionResult } from "../../ports/pods";
import { errorLine, unlessLockLost } from "../../base/errors";
import { DeadlineError } from "../../base/until";
import { requestEviction, evictOnce } from "./requestEviction";
import { readBudgets } from "../../drain/evictions/budgets";
import { awaitNonePending, orBlocked } from "../waits";
import { isDeferred } from "../traffic/entryPoint";
import { ingressRotation } from "../traffic/withdrawIngress";
import { SigtermDelay } from "./sigtermDelay";
import { type DrainScope, terminationTimeout } from "./waitingPods";
import { workloadOf } from "../workloadRecord";
import { isPresent, evictable } from "../../drain/evictablePods";
import { spareReplicas } from "../../drain/replacements/spareReplicas";
import { countReplicas } from "../../drain/replacements/missingReplicas";
import { isForced } from "../../drain/checks/forced";

/** Enough to drain a full node quickly, without overloading the API server. */
const CONCURRENCY = 10;
/** How often `kubectl drain` repeats an eviction that is refused. */
const KUBECTL_RETRY_MILLISECONDS = 5000;
/**
 * CloudNativePG lifts a primary's PDB when the switchover starts. If SIGTERM overtakes the demotion, PostgreSQL waits minutes
 * for its clients, and so does the switchover. `kubectl drain`, which operators are built for, retries only after this time.
 */
const STEP_DOWN_MILLISECONDS = 5000;

/**
 * Evicts pods of different owners concurrently, and those of one owner one at a time, each after the owner has all its
 * replicas again. So a workload without a PDB does not lose all its pods at once (kubernetes#48307). Pods without state
 * overlap as far as their owner has spare replicas, and pods that serve no traffic do not wait.
 * The drain timeout applies to each wait of each pod. Once a pod is blocked, no more evictions
 * start. With policy `force`, a blocked pod is deleted instead, and an owner that timed out is not waited for again.
 * @returns why each blocked pod stays, with its name. No eviction is in flight when this returns or throws.
 */
export async function evictOneAtATime(scope: DrainScope, pods: readonly EvictablePod[]): Promise<readonly string[]> {
    const evictions = new Evictions(scope);
    await Promise.all(pods.map((pod) => evictions.evict(pod)));
    return evictions.result();
}

/** The evictions of one host's pods. */
export class Evictions {
    private readonly limit = pLimit(CONCURRENCY);
    private readonly failure = new AbortController();
    /** Why evictions were still blocked at their timeout. */
    private readonly held: string[] = [];
    /** The owners whose replicas, or whose pod's eviction, timed out. */
    private readonly timedOut = { whole: new Set<string>(), granted: new Set<string>() };
    /** By pod UID, when a refused dry run is next followed by a real request. */
    private readonly nextRealRequest = new Map<string, number>();
    private readonly delay: SigtermDelay;

    constructor(private readonly scope: DrainScope) {
        this.delay = new SigtermDelay(scope, { isInRotation: isDeferred(scope, ingressRotation) });
    }

    /** @throws the first failure */
    async result(): Promise<readonly string[]> {
        await this.delay.finish().catch((error: unknown) => this.failure.abort(error));
        this.failure.signal.throwIfAborted();
        return this.held;
    }

    async evict(pod: EvictablePod): Promise<void> {
        // A terminating pod needs no eviction.
        if (pod.ending) return this.scope.owners.noteLeaving(pod);
        try {
            await this.ask(pod);
        } catch (error) {
            this.failure.abort(error);
        }
    }

    /** Each attempt queues again: an operator may release a primary only after its replica has left the node. */
    private async ask(pod: EvictablePod): Promise<void> {
        const { ports, settings, owners } = this.scope;
        let end = 0;
        /**
         * How many of the owner's pods had been evicted at the last attempt. The timeout restarts whenever another one
         * is.
         */
        let left: number | undefined;
        const attempt = async (overlap?: () => void): Promise<EvictionResult | undefined> => {
            const isRetry = left !== undefined;
            if (!this.isAdmitted(pod, left) && !(await this.awaitOwner(pod, overlap))) return undefined;
            if (left !== owners.leftBefore(pod).size) {
                end = ports.clock.monotonic() + this.timeout("granted", pod).milliseconds;
                left = owners.leftBefore(pod).size;
            }
            // An operator may have moved the pod, and its webhook would also deny the eviction of the new one.
            const isGone = isRetry && !(await this.request(() => isPresent(ports.reads, pod).catch(() => true)));
            const result: EvictionResult = isGone ? { kind: "gone" } : await this.tryEviction(pod);
            if (result.kind === "evicted" || result.kind === "gone") owners.noteLeaving(pod);
            return result;
        };
        const deadline = () => end;
        const why = await requestEviction(this.scope, pod, deadline, () => this.oneAtATime(pod, attempt));
        if (why === undefined) return;
        this.timedOut.granted.add(ownerKey(pod));
        if (settings.policy !== "force" && !isForced(consentOf(this.scope), pod)) return void this.held.push(why);
        await this.oneAtATime(pod, async () => {
            if (this.isAdmitted(pod, left) || (await this.awaitOwner(pod))) await this.delete(pod, why);
        });
    }

    /** Whether no other pod of the owner has left, or is leaving, since this one's last attempt. */
    private isAdmitted(pod: EvictablePod, left: number | undefined): boolean {
        const { owners } = this.scope;
        return left === owners.leftBefore(pod).size && owners.inFlight(pod).length === 0;
    }

    /** One attempt. A primary's time to step down, and a pause of kubelet, are spent only on an eviction that a dry run allows. */
    private async tryEviction(pod: EvictablePod): Promise<EvictionResult> {
        const evict = async (): Promise<EvictionResult> => {
            await awaitSwitchover(this.scope, pod);
            return this.request(() => evictOnce(this.scope, pod, { dryRun: false }));
        };
        const isGuarded = workloadOf(this.scope, pod).guarded?.includes(pod.uid) ?? false;
        const needsDelay = await this.delay.isNeeded(pod);
        const scheduled = (): Promise<EvictionResult> => this.delay.schedule(pod, needsDelay, evict);
        if (!isGuarded && !needsDelay) return scheduled();
        const dryRun = await this.request(() => evictOnce(this.scope, pod, { dryRun: true }));
        if (dryRun.kind === "evicted") {
            if (isGuarded) await this.scope.ports.clock.pause(STEP_DOWN_MILLISECONDS);
            return scheduled();
        }
        // The webhooks of Strimzi and KubeVirt refuse both, but move the pod only after a real request.
        const now = this.scope.ports.clock.monotonic();
        const due = this.nextRealRequest.get(pod.uid);
        if (due !== undefined && now < due) return dryRun;
        this.nextRealRequest.set(pod.uid, now + KUBECTL_RETRY_MILLISECONDS);
        return due === undefined ? dryRun : evict();
    }

    private request<T>(send: () => Promise<T>): Promise<T> {
        return this.limit(() => {
            this.failure.signal.throwIfAborted();
            return send();
        });
    }

    private oneAtATime<T>(pod: EvictablePod, work: (overlap?: () => void) => Promise<T>): Promise<T> {
        return mayHaveClients(pod) ? this.scope.owners.take(pod, work) : work();
    }

    /**
     * Waits until the pod's owner has enough other replicas.
     * @param overlap lets the owner's next pod start before this one is evicted
     * @returns whether to evict the pod
     */
    private async awaitOwner(pod: EvictablePod, overlap?: () => void): Promise<boolean> {
        const { ports, progress, settings, owners } = this.scope;
        if (!mayHaveClients(pod)) return true;
        // Throws if a stop was requested while this pod was queued.
        await ports.clock.pause(0);
        if (this.isOver()) return false;
        const isKnown = kindToAwait(pod.owner) !== undefined;
        const overlaps = async (): Promise<boolean> => {
            if (overlap === undefined || !(await this.isSpare(pod))) return false;
            overlap();
            return true;
        };
        if (owners.inFlight(pod).length > 0 && (await overlaps())) return !this.isOver();
        // These have their own timeouts, and the owner's pods do not show them yet.
        await Promise.all(owners.inFlight(pod));
        const short = await this.waitFor(pod, async () => {
            if (await overlaps()) return [];
            return isKnown ? this.lacking(pod) : this.unsettledSiblings(pod);
        });
        const why = `${inWords(pod)} is not safe to evict (${short})`;
        if (short !== "" && settings.policy === "force") progress.warn(`evicted, although ${why}`);
        else if (short !== "") this.held.push(why);
        return !this.isOver();
    }

    /** Whether the pod has no state, and its owner can do without it and the pods whose eviction is in flight. */
    private async isSpare(pod: EvictablePod): Promise<boolean> {
        const { ports, owners } = this.scope;
        if (hasState(pod) || workloadOf(this.scope, pod).bound.length > 0) return false;
        // Counted before the query, so that an eviction that finishes meanwhile is not missed by both.
        const inFlight = owners.inFlight(pod).length;
        try {
            return (await spareReplicas(ports.reads, pod)) > inFlight;
        } catch {
            // One at a time needs no limit.
            return false;
        }
    }

    /** Bound pods that have left cannot be replaced before the uncordon. */
    private async lacking(pod: EvictablePod): Promise<readonly string[]> {
        const { ports, waiting } = this.scope;
        const { bound, readyBefore } = workloadOf(this.scope, pod);
        const present = await Promise.all(bound.map((each) => isPresent(ports.reads, each)));
        return waiting.missingReplicas({ ...pod, readyBefore, waiting: present.filter((isThere) => !isThere).length });
    }

    /** A pod that cannot be deleted stays, and is reported again when the wait for its termination times out. */
    private async delete(pod: EvictablePod, why: string): Promise<void> {
        const { ports, progress } = this.scope;
        progress.warn(`deleted, although ${why}`);
        const remove = async (): Promise<EvictionResult> => {
            try {
                await ports.pods.delete(pod);
                this.scope.owners.noteLeaving(pod);
                return { kind: "evicted" };
            } catch (error) {
                progress.warn(`${inWords(pod)} cannot be deleted either (${unlessLockLost(error)})`);
                return { kind: "blocked", budget: "", reason: errorLine(error) };
            }
        };
        await this.delay.schedule(pod, await this.delay.isNeeded(pod), remove);
    }

    /** @returns what was still missing at the timeout; empty on success */
    private async waitFor(pod: EvictablePod, missing: () => Promise<readonly string[]>): Promise<string> {
        try {
            const what = `${pod.owner} to tolerate the eviction of ${inWords(pod)}`;
            await awaitNonePending(this.scope, { what, deadline: this.timeout("whole", pod), missing });
            return "";
        } catch (error) {
            if (!(error instanceof DeadlineError)) throw error;
            this.timedOut.whole.add(ownerKey(pod));
            return error.lastObservation;
        }
    }

    /**
     * An owner of unknown kind does not say how many replicas it wants. Its pods stop one at a time, and unless a PDB
     * paces them, each waits for the replacements that are starting.
     */
    private async unsettledSiblings(pod: EvictablePod): Promise<string[]> {
        const ending = await this.endingSiblings(pod);
        const { hasBudget, bound, readyBefore = 0 } = workloadOf(this.scope, pod);
        if (ending.length > 0 || hasBudget !== false || bound.length > 0) return ending;
        const { ready, unready } = await countReplicas(this.scope.ports.reads, pod);
        return ready < readyBefore && unready > 0
            ? [`${ownerLabel(pod)} has ${ready} of ${readyBefore} pods ready`]
            : [];
    }

    private async endingSiblings(pod: EvictablePod): Promise<string[]> {
        const { ports, batch, owners } = this.scope;
        // Query each node separately, because a query for several would list all pods of the cluster.
        const there = await Promise.all(batch.map((node) => evictable(ports.reads, [node])));
        const left = owners.leftBefore(pod);
        return there
            .flat()
            .filter((other) => other.uid !== pod.uid && ownerKey(other) === ownerKey(pod))
            .filter(({ uid, ending }) => ending || left.has(uid))
            .map((other) => `${inWords(other)} is terminating`);
    }

    private timeout(kind: "whole" | "granted", pod: EvictablePod): Duration {
        const owner = ownerKey(pod);
        if (this.timedOut[kind].has(owner)) return Duration.seconds(0);
        // The owner's previous pod, with the same grace period, may have to terminate first.
        const isBehind = kind === "whole" && this.scope.owners.leftBefore(pod).size > 0;
        return isBehind ? terminationTimeout(this.scope, [pod]) : this.scope.settings.deadlines.drain;
    }

    /** Whether an eviction has failed, or was still blocked at its timeout. */
    isOver(): boolean {
        return this.failure.signal.aborted || this.held.length > 0;
    }
}

/** Whether clients may notice that the pod is gone while it moves. */
function mayHaveClients({ serves, owner, isSpare }: EvictablePod): boolean {
    return serves && !isSpare && isServingOwner(owner);
}

function hasState(pod: EvictablePod): boolean {
    return !isStateless(pod) || pod.storage || dataVolumes(pod).length > 0 || pod.doNotEvict !== undefined;
}

function inWords({ namespace, name }: EvictablePod): string {
    return `pod ${namespace}/${name}`;
}

/**
 * Waits while the PDB of a former primary selects no pod: CloudNativePG removes the primary's label when a switchover starts, and
 * labels the successor when it ends. In between, SIGTERM can make PostgreSQL wait minutes for its clients, and the eviction of the
 * operator leaves the primary's Service without an endpoint.
 * @throws BlockedError at the timeout, except with policy `force`
 */
async function awaitSwitchover(scope: DrainScope, pod: EvictablePod): Promise<void> {
    const { ports, settings } = scope;
    const budget = workloadOf(scope, pod).primaries?.[pod.uid];
    if (budget === undefined) return;
    await orBlocked(scope, "check why the operator promotes no replica, then run again", () =>
        awaitNonePending(scope, {
            what: `the switchover from pod ${pod.namespace}/${pod.name}`,
            deadline: settings.deadlines.drain,
            missing: async () =>
                (await readBudgets(ports.reads, pod.namespace))
                    .filter(({ name, pods }) => name === budget && pods.length === 0)
                    .map(
                        ({ namespace, name }) => `PodDisruptionBudget ${namespace}/${name} selects no new primary yet`,
                    ),
        }),
    );
}
