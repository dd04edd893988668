import pLimit from "p-limit";
import { Duration } from "../../../model/duration";
import { isServingOwner, kindToAwait } from "../../cluster/awaitedOwners";
import { ownerKey } from "../../cluster/evictionQueues";
import type { EvictablePod, EvictionResult } from "../../cluster/pods";
import type { HostScope } from "../hostScope";
import { errorLine } from "../../base/errorLine";
import { LockLostError } from "../../base/lockErrors";
import { DeadlineError } from "../../base/until";
import { requestEviction, evictOnce } from "./requestEviction";
import { awaitSwitchover } from "./awaitSwitchover";
import { awaitNonePending } from "../awaitNonePending";
import { isDeferred } from "../traffic/entryPoint";
import { ingressRotation } from "../traffic/withdrawIngress";
import { SigtermDelay } from "./sigtermDelay";
import { terminationTimeout } from "./terminationTimeout";
import { workloadOf } from "../workloadRecord";

/** Enough to be quick on a full node, few enough not to be a burden to the API server. */
const CONCURRENCY = 10;
/** How often `kubectl drain` repeats an eviction that is refused. */
const KUBECTL_RETRY_MILLISECONDS = 5000;
/**
 * CloudNativePG lifts a primary's PDB when the switchover starts. If SIGTERM overtakes the demotion, PostgreSQL waits minutes
 * for its clients, and so does the switchover. `kubectl drain`, which operators are built for, retries only after this time.
 */
const STEP_DOWN_MILLISECONDS = 5000;

/** A pod that was not evicted in its time. */
export interface HeldPod {
    readonly pod: EvictablePod;
    /** In words that name the pod. */
    readonly why: string;
}

/**
 * Evicts pods: those of different owners side by side, of one owner one at a time, each when the owner has all its pods
 * again, so that no workload loses all of them at once where no budget keeps it from that (kubernetes#48307). Pods that
 * serve nobody wait for nothing. The drain's time counts for each wait of each pod. Once a pod is held, no other gets
 * its turn; policy `force` deletes it and goes on, and waits for no owner twice in vain.
 * @returns pods that something holds; nothing is under way any more, also when it throws
 */
export async function evictOneAtATime(scope: HostScope, pods: readonly EvictablePod[]): Promise<readonly HeldPod[]> {
    const evictions = new Evictions(scope);
    await Promise.all(pods.map((pod) => evictions.evict(pod)));
    return evictions.result();
}

/** The evictions of one host's pods. */
class Evictions {
    private readonly limit = pLimit(CONCURRENCY);
    private readonly failure = new AbortController();
    private readonly held: HeldPod[] = [];
    /** Owners that have been waited for in vain, and those whose pod something held. */
    private readonly inVain = { whole: new Set<string>(), granted: new Set<string>() };
    /** By pod UID, when a refused dry run is next followed by a real request. */
    private readonly nextRealRequest = new Map<string, number>();
    private readonly delay: SigtermDelay;

    constructor(private readonly scope: HostScope) {
        this.delay = new SigtermDelay(scope, { isInRotation: isDeferred(scope, ingressRotation) });
    }

    /** @throws the first failure */
    async result(): Promise<readonly HeldPod[]> {
        await this.delay.finish().catch((error: unknown) => this.failure.abort(error));
        this.failure.signal.throwIfAborted();
        return this.held;
    }

    async evict(pod: EvictablePod): Promise<void> {
        // One that is ending already has nothing to ask for.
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
        /** How many pods of the owner had left at the last attempt. The timeout restarts when another one has. */
        let left: number | undefined;
        const attempt = async (): Promise<EvictionResult | undefined> => {
            const isRetry = left !== undefined;
            if (left !== owners.leftBefore(pod).size) {
                if (!(await this.awaitOwner(pod))) return undefined;
                end = ports.clock.monotonic() + this.patience("granted", pod).milliseconds;
                left = owners.leftBefore(pod).size;
            }
            // An operator may have moved the pod, and its webhook would also deny the eviction of the new one.
            const isGone = isRetry && !(await this.request(() => ports.pods.isPresent(pod).catch(() => true)));
            const result: EvictionResult = isGone ? { kind: "gone" } : await this.tryEviction(pod);
            if (result.kind === "evicted" || result.kind === "gone") owners.noteLeaving(pod);
            return result;
        };
        const why = await requestEviction(
            this.scope,
            pod,
            () => end,
            () => this.oneAtATime(pod, attempt),
        );
        if (why === undefined) return;
        this.inVain.granted.add(ownerKey(pod));
        if (settings.policy !== "force") return void this.held.push({ pod, why });
        await this.oneAtATime(pod, async () => {
            if (left === owners.leftBefore(pod).size || (await this.awaitOwner(pod))) await this.delete(pod, why);
        });
    }

    /** One attempt. A primary's time to step down, and a pause of kubelet, are spent only on an eviction that a dry run allows. */
    private async tryEviction(pod: EvictablePod): Promise<EvictionResult> {
        const evict = async (): Promise<EvictionResult> => {
            await awaitSwitchover(this.scope, pod);
            return this.request(() => evictOnce(this.scope, pod, { dryRun: false }));
        };
        const isGuarded = workloadOf(this.scope, pod).guarded?.includes(pod.uid) ?? false;
        const needsDelay = await this.delay.isNeeded(pod);
        const scheduled = (): Promise<EvictionResult> => this.delay.schedule(pod, { needsDelay }, evict);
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

    private oneAtATime<T>(pod: EvictablePod, work: () => Promise<T>): Promise<T> {
        return isMissed(pod) ? this.scope.owners.take(pod, work) : work();
    }

    /** Waits until the pod's owner can do without it. @returns whether to evict it */
    private async awaitOwner(pod: EvictablePod): Promise<boolean> {
        const { ports, progress, settings } = this.scope;
        if (!isMissed(pod)) return true;
        // Throws when a stop was asked for while others had their turns.
        await ports.clock.pause(0);
        if (this.isOver()) return false;
        // Nobody can say when an owner of another kind is whole: its pods at least do not end together.
        const isKnown = kindToAwait(pod.owner) !== undefined;
        const short = await this.waitFor(pod, () => (isKnown ? this.lacking(pod) : this.endingSiblings(pod)));
        const why = `${inWords(pod)} is not safe to evict (${short})`;
        if (short !== "" && settings.policy === "force") progress.warn(`evicted, although ${why}`);
        else if (short !== "") this.held.push({ pod, why });
        return !this.isOver();
    }

    /** Bound pods that have left cannot be replaced before the uncordon. */
    private async lacking(pod: EvictablePod): Promise<readonly string[]> {
        const { pods } = this.scope.ports;
        const { bound, readyBefore } = workloadOf(this.scope, pod);
        const present = await Promise.all(bound.map((each) => pods.isPresent(each)));
        return pods.lacking({ ...pod, readyBefore, waiting: present.filter((isThere) => !isThere).length });
    }

    /** One that cannot even be deleted stays, and is told again when its end has been waited for. */
    private async delete(pod: EvictablePod, why: string): Promise<void> {
        const { ports, progress } = this.scope;
        progress.warn(`deleted, although ${why}`);
        const remove = async (): Promise<EvictionResult> => {
            try {
                await ports.pods.delete(pod);
                this.scope.owners.noteLeaving(pod);
                return { kind: "evicted" };
            } catch (error) {
                if (error instanceof LockLostError) throw error;
                progress.warn(`${inWords(pod)} cannot be deleted either (${errorLine(error)})`);
                return { kind: "blocked", budget: "", reason: errorLine(error) };
            }
        };
        await this.delay.schedule(pod, { needsDelay: await this.delay.isNeeded(pod) }, remove);
    }

    /** @returns what was still missing when the time was over; empty when nothing is */
    private async waitFor(pod: EvictablePod, missing: () => Promise<readonly string[]>): Promise<string> {
        try {
            const what = `${pod.owner} to tolerate the eviction of ${inWords(pod)}`;
            await awaitNonePending(this.scope, { what, deadline: this.patience("whole", pod), missing });
            return "";
        } catch (error) {
            if (!(error instanceof DeadlineError)) throw error;
            this.inVain.whole.add(ownerKey(pod));
            return error.lastObservation;
        }
    }

    private async endingSiblings(pod: EvictablePod): Promise<string[]> {
        const { ports, together, owners } = this.scope;
        // Node by node: for several at once all pods of the cluster would be read.
        const there = await Promise.all(together.map((node) => ports.pods.evictable([node])));
        const left = owners.leftBefore(pod);
        return there
            .flat()
            .filter((other) => other.uid !== pod.uid && ownerKey(other) === ownerKey(pod))
            .filter(({ uid, ending }) => ending || left.has(uid))
            .map((other) => `${inWords(other)} is terminating`);
    }

    private patience(kind: "whole" | "granted", pod: EvictablePod): Duration {
        const owner = ownerKey(pod);
        if (this.inVain[kind].has(owner)) return Duration.seconds(0);
        // The one before it, with the same grace, may have to end first.
        const isBehind = kind === "whole" && this.scope.owners.leftBefore(pod).size > 0;
        return isBehind ? terminationTimeout(this.scope, [pod]) : this.scope.settings.deadlines.drain;
    }

    private isOver(): boolean {
        return this.failure.signal.aborted || this.held.length > 0;
    }
}

/** Whether somebody may miss the pod while it moves. */
function isMissed({ serves, owner }: EvictablePod): boolean {
    return serves && isServingOwner(owner);
}

function inWords({ namespace, name }: EvictablePod): string {
    return `pod ${namespace}/${name}`;
}
