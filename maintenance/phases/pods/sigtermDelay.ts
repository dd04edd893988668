import { Duration } from "../../../model/duration";
import { coalesced } from "../../base/coalesced";
import { unlessLockLost } from "../../base/errors";
import { untilOrLast } from "../../base/until";
import { LONGEST_PAUSE, LONGEST_SIGTERM_DELAY, type PauseResult } from "../../ports/kubelets";
import { type ReadyEndpoints, readyEndpoints } from "../../drain/objects/endpoints";
import { type EvictablePod, type EvictionResult, podNames, sleepsFor } from "../../ports/pods";
import type { HostScope } from "../hostScope";
import { workloadOf } from "../workloadRecord";
import { terminationTimeout } from "./waitingPods";
import { evictable } from "../../drain/evictablePods";
import { servingPods } from "../../drain/servingPods";

const POLL = Duration.milliseconds(250);
/** How long to wait for kubelet to renew its Lease, or for the pause of a killed run to expire. */
const PAUSE_TIMEOUT = Duration.seconds(30);
/** The time from an eviction until its endpoints are withdrawn, on a busy cluster. */
const WITHDRAWAL_MILLISECONDS = 3000;
/** How long further evictions can join a pause. */
const JOIN_MILLISECONDS = 4000;
/** The gap between pauses, so that kubelet's overdue probes finish and do not time out again. */
const REST_MILLISECONDS = 2000;
/** How long to wait for the dry runs of evictions that started together. */
const GATHER_MILLISECONDS = 500;

interface QueuedEviction {
    readonly pod: EvictablePod;
    /** If false, the pod is queued only so that no pause starts right after its eviction. */
    readonly needsDelay: boolean;
    /** Makes the attempt. @returns whether the pod was evicted */
    run(): Promise<boolean>;
    fail(error: unknown): void;
}

/**
 * Gives the pods of one node what a preStop hook would: they are evicted while kubelet is paused, so they keep serving until
 * proxies have seen their endpoints withdrawn. Concurrent evictions share a pause. No pause starts while kubelet times a pod's
 * termination, because that pod would lose the rest of the pause from its grace period.
 */
export class SigtermDelay {
    private readonly usualDelay: Duration;
    private delay: Duration;
    private readonly queue: QueuedEviction[] = [];
    private readonly queries = new Map<string, () => Promise<ReadyEndpoints>>();
    /** Terminating pods that have had their whole grace period. */
    private readonly overdue = new Set<string>();
    private pausing: Promise<void> | undefined;
    private readonly failure = new AbortController();
    private restUntil = 0;
    private canPause = true;
    private readonly isRequired: boolean;
    private udpPods: Promise<ReadonlySet<string>> | undefined;

    /**
     * @param isInRotation whether the node still gets ingress traffic; its ingress pods must then keep running until
     * their connections have reached the age limit
     * @param isRequired whether the evictions fail if kubelet cannot be paused; otherwise that is a warning
     */
    constructor(
        private readonly scope: HostScope,
        { isInRotation = false, isRequired = false } = {},
    ) {
        this.isRequired = isRequired;
        this.usualDelay = scope.settings.sigtermDelay ?? Duration.seconds(0);
        this.delay = isInRotation && this.usualDelay.milliseconds > 0 ? LONGEST_SIGTERM_DELAY : this.usualDelay;
    }

    /** Whether the pod gets requests that another could take, may stop too early for them, and is not an operator's primary. */
    async isNeeded(pod: EvictablePod): Promise<boolean> {
        if (!this.isOn() || !pod.serves) return false;
        if (sleepsFor(pod, this.delay) && !(await this.servesUdp(pod))) return false;
        if (workloadOf(this.scope, pod).guarded?.includes(pod.uid)) return false;
        const services = await this.servicesOf(pod);
        if (services === undefined) return true;
        // Its replacement may not be an endpoint yet.
        if (pod.isSpare) return services.length > 0;
        // A primary is the only endpoint of its Service, and its failover must not wait.
        const isPrimary = pod.storage && services.some((endpoints) => endpoints.size === 1);
        return !isPrimary && services.some((endpoints) => endpoints.size > 1);
    }

    /**
     * Calls `evict` when the pod can go: if it needs the delay, once kubelet is paused, or after a warning that it cannot be.
     * Returns before the pause is over.
     */
    schedule(pod: EvictablePod, needsDelay: boolean, evict: () => Promise<EvictionResult>): Promise<EvictionResult> {
        if (!needsDelay && !(this.isOn() && pod.isTimedByKubelet)) return evict();
        return new Promise((resolve, fail) => {
            this.failure.signal.throwIfAborted();
            const run = (): Promise<boolean> => {
                const result = evict();
                resolve(result);
                return result.then(({ kind }) => kind === "evicted").catch(() => false);
            };
            this.queue.push({ pod, needsDelay, run, fail });
            this.pausing ??= this.processQueue();
        });
    }

    /** Waits for the last pause. @throws after a signal or the loss of the lock; the host then resumes kubelet */
    async finish(): Promise<void> {
        await this.pausing;
        this.failure.signal.throwIfAborted();
    }

    private isOn(): boolean {
        return this.delay.milliseconds > 0 && this.canPause;
    }

    private async processQueue(): Promise<void> {
        const wantsPause = (): boolean => this.canPause && this.queue.some(({ needsDelay }) => needsDelay);
        try {
            while (this.queue.length > 0) {
                // Wait briefly for pods that need the delay. One that arrived just afterwards would have to wait for
                // these pods' preStop hooks.
                if (!wantsPause()) await this.scope.ports.clock.pause(GATHER_MILLISECONDS);
                const end = wantsPause() ? await this.pause() : undefined;
                await (end === undefined ? this.evictQueued() : this.evictPaused(end));
            }
        } catch (error) {
            this.failure.abort(error);
            for (const queued of this.queue.splice(0)) queued.fail(error);
        }
        this.pausing = undefined;
    }

    /** @returns the earliest time at which the host resumes kubelet; undefined if it is not paused */
    private async pause(): Promise<number | undefined> {
        const { host, ports, progress } = this.scope;
        const { clock } = ports;
        await clock.pause(Math.max(0, this.restUntil - clock.monotonic()));
        await this.awaitTimedPods();
        const shortest = this.delay.milliseconds + WITHDRAWAL_MILLISECONDS;
        // Pods become spare one by one, and another pause would cost each latecomer the rest of this one.
        const slack = this.queue.some(({ pod }) => pod.isSpare) ? Infinity : JOIN_MILLISECONDS;
        const longest = Math.min(shortest + slack, LONGEST_PAUSE.milliseconds);
        let start = 0;
        const result = await untilOrLast<PauseResult>({
            deadline: PAUSE_TIMEOUT,
            clock,
            observe() {
                start = clock.monotonic();
                return ports.kubelets
                    .pause(host.name, { shortest, longest })
                    .catch((error: unknown) => ({ kind: "retry", reason: unlessLockLost(error) }));
            },
            satisfied: ({ kind }) => kind !== "retry",
            describe: (last) => (last.kind === "paused" ? "" : last.reason),
            report: (line) => progress.report(line),
        });
        if (result.kind === "paused") return start + result.milliseconds;
        if (this.isRequired) throw new Error(`SIGTERM cannot be delayed on ${host.name}: ${result.reason}`);
        if (this.delay.isLongerThan(this.usualDelay)) {
            progress.warn(`HTTPS requests may fail, because SIGTERM is not delayed by ${this.delay}: ${result.reason}`);
            this.delay = this.usualDelay;
            return this.pause();
        }
        this.canPause = false;
        progress.warn(`SIGTERM is not delayed, so evicted pods may fail requests: ${result.reason}`);
        return undefined;
    }

    /**
     * Waits for terminating pods with a preStop hook or a sidecar, which would lose grace period during a pause. Only a
     * pod's deletion shows that its hook has finished. A pod that is past its grace period is not waited for.
     */
    private async awaitTimedPods(): Promise<void> {
        const { host, ports, progress } = this.scope;
        let timed: readonly EvictablePod[] = [];
        const observe = async (): Promise<readonly EvictablePod[]> => {
            const pods = await evictable(ports.reads, [host.name]).catch(() => timed);
            timed = pods.filter((pod) => pod.ending && pod.isTimedByKubelet && !this.overdue.has(pod.uid));
            return timed;
        };
        if ((await observe()).length === 0) return;
        const grace = Duration.seconds(Math.max(...timed.map(({ graceSeconds }) => graceSeconds)));
        const limit = terminationTimeout(this.scope, timed);
        await untilOrLast({
            deadline: grace.isLongerThan(limit) ? limit : grace,
            interval: POLL.times(2),
            clock: ports.clock,
            observe,
            satisfied: (pods) => pods.length === 0,
            describe: (pods) => `${podNames(pods)} must terminate before the next eviction`,
            report: (line) => progress.report(line),
        });
        for (const { uid } of timed) this.overdue.add(uid);
    }

    private async evictPaused(end: number): Promise<void> {
        const { ports, progress } = this.scope;
        const { clock } = ports;
        progress.report(`delaying SIGTERM by ${this.delay} while proxies stop routing to the evicted pods`);
        let routed = await this.evictQueued();
        let last = routed;
        let resumeAt = 0;
        do {
            if (routed.length > 0) {
                [last, routed] = [routed, await this.stillRouted(routed)];
                await this.moveUdpFlows(last.filter((pod) => !routed.includes(pod)));
                resumeAt = clock.monotonic() + this.delay.milliseconds;
            }
            await clock.pause(POLL.milliseconds);
            const canJoin = clock.monotonic() + WITHDRAWAL_MILLISECONDS + this.delay.milliseconds <= end;
            if (canJoin) routed = [...routed, ...(await this.evictQueued())];
        } while (clock.monotonic() < (routed.length > 0 ? end : Math.min(end, resumeAt)));
        if (routed.length > 0 || resumeAt > end) {
            progress.warn(`the endpoints of ${podNames(last)} were withdrawn too late for the full SIGTERM delay`);
        }
        await this.resume(end);
    }

    /**
     * kube-proxy keeps the UDP flows of a terminating endpoint until it stops serving, which kubelet reports only after the pod has
     * exited. A client that reuses its source port would be refused meanwhile. Once deleted, a flow goes to a ready endpoint.
     */
    private async moveUdpFlows(pods: readonly EvictablePod[]): Promise<void> {
        const { ports, progress } = this.scope;
        const move = async (pod: EvictablePod): Promise<void> => {
            if (!(await this.servesUdp(pod))) return;
            const why = await ports.pods.markUnready(pod, { dryRun: false }).catch(unlessLockLost);
            if (why !== undefined) progress.warn(`UDP requests may fail when ${podNames([pod])} exits: ${why}`);
        };
        await Promise.all(pods.map(move));
    }

    private async servesUdp({ uid }: EvictablePod): Promise<boolean> {
        const { host, ports } = this.scope;
        // Only with kube-proxy: some versions of Cilium drop the TCP connections, too, of an endpoint that stops serving.
        this.udpPods ??= Promise.all([servingPods(ports.reads, [host.name]), ports.proxies.list()]).then(
            ([pods, proxies]) =>
                new Set(pods.filter((pod) => pod.servesUdp && proxies.length > 0).map((pod) => pod.uid)),
            () => ((this.udpPods = undefined), new Set()),
        );
        return (await this.udpPods).has(uid);
    }

    private async resume(end: number): Promise<void> {
        const { host, ports, progress } = this.scope;
        const { clock } = ports;
        await ports.kubelets.resume(host.name).catch((error: unknown) => {
            progress.report(`the host has not resumed kubelet yet: ${unlessLockLost(error)}`);
            return clock.pause(Math.max(0, end - clock.monotonic()));
        });
        this.restUntil = clock.monotonic() + REST_MILLISECONDS;
    }

    /** @returns the pods that were evicted, and need the delay */
    private async evictQueued(): Promise<EvictablePod[]> {
        const evicted = this.queue
            .splice(0)
            .map(async (queued) => ((await queued.run()) && queued.needsDelay ? [queued.pod] : []));
        return (await Promise.all(evicted)).flat();
    }

    private async stillRouted(pods: readonly EvictablePod[]): Promise<EvictablePod[]> {
        const services = await Promise.all(pods.map((pod) => this.servicesOf(pod)));
        return pods.filter((_, index) => services[index]?.length !== 0);
    }

    /** The Services that have the pod as a ready endpoint; undefined if the query fails. */
    private async servicesOf({ namespace, uid }: EvictablePod): Promise<ReadyEndpoints | undefined> {
        const read = () => readyEndpoints(this.scope.ports.reads, namespace);
        const query = this.queries.getOrInsertComputed(namespace, () => coalesced(read));
        return (await query().catch(() => undefined))?.filter((endpoints) => endpoints.has(uid));
    }
}
