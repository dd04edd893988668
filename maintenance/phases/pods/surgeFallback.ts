import type { V1Pod } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import { BlockedError } from "../../base/errors";
import { DeadlineError } from "../../base/until";
import { ownerLabel, ownerKey } from "../../drain/objects/podOwners";
import type { MovingPod, SurgedPod } from "../../ports/rollouts";
import type { HostScope } from "../hostScope";
import { retryUntilAccepted } from "../waits";
import { podsThere } from "./evictPods";
import { workloadEvidence, unschedulablePods } from "../../drain/replacements/replacementPods";
import { isActive, isReady } from "../../drain/objects/podView";

/** The scheduler's longest back-off. */
const RESCHEDULING_MILLISECONDS = 10_000;
/** The query for unschedulable pods covers the whole cluster. */
const SCHEDULER_POLL_MILLISECONDS = 2000;
const CLEANUP = Duration.seconds(30);

/** Leaves the pods whose surge cannot succeed to the drain, which evicts them like any other only pod. */
export class SurgeFallback {
    private readonly left = new Set<string>();
    /** By workload, since when its new pod has been unschedulable. */
    private since = new Map<string, number>();
    private nextQuery = 0;

    constructor(private readonly scope: HostScope) {}

    /** The given pods that have not been left to the drain. */
    remaining<Pod extends MovingPod>(pods: readonly Pod[]): Pod[] {
        return pods.filter(({ uid }) => !this.left.has(uid));
    }

    /** Leaves the pod to the drain, with a warning. @param reason what became of its rollout, as a predicate */
    async giveUp(pod: MovingPod | SurgedPod, reason: string): Promise<void> {
        if ("at" in pod) await revertRestart(this.scope, pod);
        this.left.add(pod.uid);
        this.scope.progress.warn(
            `the rollout of ${ownerLabel(pod)} ${reason}; pod ${pod.name} is evicted instead, and the ` +
                "workload is down until its replacement is ready",
        );
    }

    /** Gives up on the rollouts that will not replace these pods. @returns the other pods */
    async check(pods: readonly SurgedPod[]): Promise<SurgedPod[]> {
        const abandoned = await this.scope.ports.rollouts.abandoned(this.remaining(pods));
        const verdicts = await this.unschedulable();
        for (const pod of this.remaining(pods)) {
            const reason = abandoned.find(({ uid }) => uid === pod.uid)?.reason ?? verdicts.get(ownerKey(pod));
            if (reason !== undefined) await this.giveUp(pod, reason);
        }
        return this.remaining(pods);
    }

    /**
     * Handles rollouts that have timed out. A new pod that runs but is not ready may wait for a Lease of the old one.
     * Any other may also fail after an eviction, so the old pod is kept.
     * @throws BlockedError for a new pod that fails, except with policy `force`
     * @throws the timeout if all old pods are already terminating
     */
    async afterTimeout(pods: readonly SurgedPod[], timeout: DeadlineError): Promise<void> {
        const { action, host, settings } = this.scope;
        const there = (await podsThere(this.scope)).filter(({ ending }) => !ending);
        const staying = this.remaining(pods).filter(({ uid }) => there.some((pod) => pod.uid === uid));
        if (staying.length === 0) throw timeout;
        const failures = (await Promise.all(staying.map((pod) => this.failureOf(pod)))).flat();
        if (failures.length > 0 && settings.policy !== "force")
            throw new BlockedError(
                `${action.noun} of ${host.name}`,
                [timeout.message, ...failures],
                "the old pod keeps running; fix the new one, then run again. If it fails only while the old pod " +
                    "runs, delete the old pod, or start a run with --no-surge",
            );
        for (const pod of staying) await this.giveUp(pod, `did not finish (${timeout.lastObservation})`);
    }

    private async failureOf(old: SurgedPod): Promise<string[]> {
        const { reads } = this.scope.ports;
        const evidence = await workloadEvidence(reads, old).catch(() => undefined);
        const leases = await reads.list("coordination.k8s.io/v1/leases").catch(() => []);
        const isLeader = leases.some(({ spec }) => spec?.holderIdentity?.includes(old.name));
        const { pods = [], refusals = [] } = evidence ?? {};
        const images = new Set(pods.filter(({ metadata }) => metadata?.uid === old.uid).flatMap(imagesOf));
        const others = pods.filter((pod) => pod.metadata?.uid !== old.uid && isActive(pod));
        return [
            ...(evidence === undefined ? ["could not be checked"] : []),
            ...refusals.map(({ message }) => `is rejected (${message})`),
            ...others.flatMap((pod) => failure(pod, images, isLeader)),
        ].map((text) => `the new pod of ${ownerLabel(old)} ${text}`);
    }

    /** By workload, the verdict on a new pod that has been unschedulable for longer than the scheduler's back-off. */
    private async unschedulable(): Promise<Map<string, string>> {
        const { clock } = this.scope.ports;
        const now = clock.monotonic();
        if (now < this.nextQuery) return new Map();
        this.nextQuery = now + SCHEDULER_POLL_MILLISECONDS;
        const pods = await unschedulablePods(this.scope.ports);
        this.since = new Map(pods.map((pod) => [ownerKey(pod), this.since.get(ownerKey(pod)) ?? now]));
        const settled = pods.filter((pod) => now - (this.since.get(ownerKey(pod)) ?? now) >= RESCHEDULING_MILLISECONDS);
        return new Map(settled.map((pod) => [ownerKey(pod), `finds no node for a second pod (${pod.verdict})`]));
    }
}

function imagesOf({ status }: V1Pod): string[] {
    return (status?.containerStatuses ?? []).map(({ imageID }) => imageID);
}

/** @param images those of the old pod; a tag may have moved since it started */
function failure(pod: V1Pod, images: ReadonlySet<string>, mayWait: boolean): string[] {
    const containers = pod.status?.containerStatuses ?? [];
    if (containers.some(({ restartCount }) => restartCount > 0)) return ["has crashed"];
    const waiting = containers.find(({ state }) => state?.waiting !== undefined)?.state?.waiting;
    if (waiting !== undefined) return [`does not start (${waiting.reason})`];
    const other = imagesOf(pod).find((image) => !images.has(image));
    if (other !== undefined) return [`is not ready, and runs another image than the old one (${other})`];
    return mayWait || isReady(pod) ? [] : ["stays unready"];
}

/** Cancels a restart whose old pod still runs. Otherwise, an eviction would have both ReplicaSets create a pod. */
export function revertRestart(scope: HostScope, pod: SurgedPod): Promise<void> {
    return cleanUp(scope, `the restart of ${ownerLabel(pod)} to be reverted`, () => scope.ports.rollouts.revert(pod));
}

/** Removes the holds on these pods of the host, by default on all. */
export function releaseHolds(scope: HostScope, pods?: readonly SurgedPod[]): Promise<void> {
    const { host, ports } = scope;
    const what = "minReadySeconds to be removed from the Deployments with the label quorate.dev/surge-from";
    return cleanUp(scope, what, () => ports.rollouts.release(host.name, pods));
}

async function cleanUp(scope: HostScope, what: string, change: () => Promise<void>): Promise<void> {
    try {
        await retryUntilAccepted(scope, { what, deadline: CLEANUP }, change);
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        scope.progress.warn(error.message);
    }
}
