import { Duration } from "../../../model/duration";
import { isNode } from "../../../model/hosts";
import { podNames, type ServingPod } from "../../ports/pods";
import { awaitNonePending, ifTimedOut, retryUntilAccepted } from "../waits";
import type { HostScope } from "../hostScope";
import { leavesIngressRotation } from "../traffic/behindBalancers";
import { servingPods } from "../../drain/servingPods";

// DaemonSet and static pods are not evicted, so they stop with their host while Services still route to them. This file
// marks them as not ready shortly before the shutdown.

/** The journal note that tracks taking the pods out of their Services. Written before kubelet is disconnected. */
const NOTE = "service-endpoints";
type Progress = "leaving" | "left" | "failed";

interface Options {
    /** Set if the host stays up, and only its static pods stop. */
    readonly isForStaticPods?: boolean;
    readonly isKubeletStopped?: boolean;
    /**
     * Whether an earlier request has rebooted the host meanwhile. Its new kubelet is left alone. @throws if it is
     * unreachable
     */
    readonly hasRebooted?: () => Promise<boolean>;
}

const REBOOTED = "the host has rebooted";
const POLL = Duration.milliseconds(250);
/**
 * Allows for a leader election of the EndpointSlice controller. Even with the longest SIGTERM delay, it expires before
 * kubelet reconnects.
 */
const TIMEOUT = Duration.seconds(25);

/**
 * Whether the pod's clients gain from its being unready before its host stops. A load balancer that checks the pod itself can
 * leave it gracefully, whereas kube-proxy would drop its requests.
 */
export function benefitsFromWithdrawal(pod: ServingPod, isOutOfRotation: boolean): boolean {
    return pod.isReplaceable && (isOutOfRotation || !pod.hasLocalNodePort);
}

/**
 * Takes the pods that will stop with the host out of their Services, and gives proxies the SIGTERM delay to notice. kubelet would
 * set their Ready condition back, so it is disconnected first; its return is also the rollback. Changes nothing if there is no such
 * pod. Idempotent. A failure is a warning, because the host can stop without this.
 */
export async function leaveServices(scope: HostScope, options: Options = {}): Promise<"done" | "failed" | "rebooted"> {
    const { host, notes, progress, settings } = scope;
    if (!isNode(host) || !settings.sigtermDelay?.milliseconds) return "done";
    const hasFailed = progressOf(scope) === "failed";
    const failure = await leave(scope, settings.sigtermDelay, options).catch(ifTimedOut(({ message }) => message));
    if (failure === REBOOTED) return "rebooted";
    if (failure === undefined) return "done";
    if (!hasFailed) progress.warn(`its pods may stop while Services still route requests to them: ${failure}`);
    await notes.write(NOTE, "failed" satisfies Progress);
    return "failed";
}

/**
 * Runs the host's shutdown. If that fails, the pods return to their Services immediately, without waiting for the
 * host's timer.
 */
export async function orReconnect<T>(scope: HostScope, shutDown: () => Promise<T>): Promise<T> {
    try {
        return await shutDown();
    } catch (error) {
        await reconnect(scope);
        throw error;
    }
}

/** Runs the restart of a worker's kubelet that recreates its static pods, while they are out of their Services. */
export async function withoutStaticEndpoints(scope: HostScope, restart: () => Promise<void>): Promise<void> {
    await leaveServices(scope, { isForStaticPods: true });
    await orReconnect(scope, restart);
    await reconnect(scope);
}

/** Reconnects kubelet to the API. If this fails, a timer on the host does it. */
async function reconnect(scope: HostScope): Promise<void> {
    if (progressOf(scope) !== undefined) await scope.ports.kubelets.reconnect(scope.host.name).catch(() => undefined);
}

/**
 * @returns why the API or the host refuses; undefined on success, and {@link REBOOTED} if the host has rebooted
 * @throws DeadlineError
 */
async function leave(
    scope: HostScope,
    delay: Duration,
    { isKubeletStopped, hasRebooted, isForStaticPods = false }: Options,
): Promise<string | undefined> {
    const { host, ports, notes, progress } = scope;
    const [first] = await retried(scope, "the list of its Services' endpoints", () =>
        gainingPods(scope, isForStaticPods),
    );
    // Pods that an earlier call has marked stay unready only while kubelet stays disconnected.
    if (first === undefined && [undefined, "failed"].includes(progressOf(scope))) return undefined;
    if (first !== undefined) {
        const refusal = await retried(scope, "a dry run", () => ports.pods.markUnready(first, { dryRun: true }));
        if (refusal !== undefined) return refusal;
        await notes.write(NOTE, "leaving" satisfies Progress);
    }
    if (!isKubeletStopped) {
        const refusal = await retried(scope, "kubelet to be disconnected", async () =>
            (await hasRebooted?.()) ? REBOOTED : ports.kubelets.disconnect(host.name),
        );
        if (refusal !== undefined) return refusal;
    }
    const refusal = await withdraw(scope, isForStaticPods);
    if (progressOf(scope) === "left") return refusal;
    progress.report(`proxies get ${delay} to stop routing to the pods on ${host.name}`);
    await ports.clock.pause(delay.milliseconds);
    await notes.write(NOTE, "left" satisfies Progress);
    return refusal;
}

/** Marks a pod at each poll that finds it: a status update of kubelet may have been in flight. @returns the first refusal */
async function withdraw(scope: HostScope, onlyStatic: boolean): Promise<string | undefined> {
    const { ports, notes } = scope;
    const refusals = new Map<string, string>();
    await awaitNonePending(scope, {
        what: "their endpoints to be withdrawn",
        deadline: TIMEOUT,
        interval: POLL,
        async missing() {
            const pods = (await gainingPods(scope, onlyStatic)).filter(({ uid }) => !refusals.has(uid));
            if (pods.length === 0) return [];
            if (progressOf(scope) === "left") await notes.write(NOTE, "leaving" satisfies Progress);
            const mark = async (pod: ServingPod): Promise<void> => {
                const refusal = await ports.pods.markUnready(pod, { dryRun: false });
                if (refusal !== undefined) refusals.set(pod.uid, refusal);
            };
            await Promise.all(pods.map(mark));
            return [`Services still route to ${podNames(pods)}`];
        },
    });
    return [...refusals.values()][0];
}

async function gainingPods(scope: HostScope, onlyStatic: boolean): Promise<ServingPod[]> {
    const pods = await servingPods(scope.ports.reads, [scope.host.name]);
    const stops = ({ nodeWorkload }: ServingPod): boolean => !onlyStatic || nodeWorkload?.split("/")[1] === "Pod";
    return pods.filter((pod) => stops(pod) && benefitsFromWithdrawal(pod, leavesIngressRotation(scope)));
}

/** @throws DeadlineError */
function retried<T>(scope: HostScope, what: string, request: () => Promise<T>): Promise<T> {
    return retryUntilAccepted(scope, { what, deadline: TIMEOUT }, request);
}

function progressOf({ notes }: HostScope): Progress | undefined {
    return notes.read(NOTE) as Progress | undefined;
}
