import type { CoreV1Event, V1ContainerStateTerminated, V1Pod } from "@kubernetes/client-node";
import { redact } from "../../base/redact";
import type { ComponentCrash, SandboxFailure } from "../../ports/components";
import type { ApiCaller } from "./client/apiCaller";
import { listedIn, readBody } from "./client/apiRequests";

const PODS = "/api/v1/namespaces/kube-system/pods";
const ELECTED = ["kube-controller-manager", "kube-scheduler"];
/** kubelet's shortest back-off, and a margin for a request that started before the API server was ready. */
const DELAY_MS = 10_000;
/** Success, SIGKILL and SIGTERM. */
const STOPPED = [0, 137, 143];
/** The exit code of a Go panic, and of a container's first process after a signal that it does not handle. */
const PANIC_OR_SIGNAL = 2;
/** What a component logs when it exits because it was asked to, or because the API was unavailable. */
const NO_CRASH =
    /leaderelection lost|requested to terminate|finished without leader elect|unable to load configmap based|failed to wait for apiserver/i;
/** Since Kubernetes 1.36, the controller manager also logs a lost election after this error. */
const CRASH = /Error building controllers/;

const time = (stamp: Date | string | undefined): number => new Date(stamp ?? 0).getTime();
const componentOf = (pod: V1Pod): string => pod.metadata?.labels?.["component"] ?? "";

/**
 * Restart counts do not show a crash: these components also exit at every reboot, API server restart and lost Lease. This leaves out
 * exits by a signal, exits before the node's API server became ready, and those that the log explains.
 */
export async function componentCrashes(api: ApiCaller): Promise<ComponentCrash[]> {
    const body = await readBody(api, { path: PODS, query: { labelSelector: "tier=control-plane" } });
    const pods = listedIn<V1Pod>(JSON.parse(body.toString()), PODS);
    const elected = pods.filter((pod) => ELECTED.includes(componentOf(pod)));
    return (await Promise.all(elected.map((pod) => crashOf(api, pod, apiReadySince(pods, pod.spec?.nodeName))))).flat();
}

function apiReadySince(pods: readonly V1Pod[], node: string | undefined): number {
    const status = pods.find((pod) => componentOf(pod) === "kube-apiserver" && pod.spec?.nodeName === node)?.status;
    const ready = status?.conditions?.find(({ type, status }) => type === "Ready" && status === "True");
    const started = status?.containerStatuses?.[0]?.state?.running?.startedAt;
    return ready === undefined ? Infinity : Math.max(time(ready.lastTransitionTime), time(started));
}

function isFailure({ exitCode, reason }: V1ContainerStateTerminated): boolean {
    return reason === "OOMKilled" || (reason !== "Unknown" && !STOPPED.includes(exitCode));
}

async function crashOf(api: ApiCaller, pod: V1Pod, apiReady: number): Promise<ComponentCrash[]> {
    const [component, name] = [componentOf(pod), pod.metadata?.name ?? ""];
    const { state, lastState } = pod.status?.containerStatuses?.find(({ name }) => name === component) ?? {};
    const exit = state?.terminated ?? lastState?.terminated;
    if (exit === undefined || !isFailure(exit) || time(exit.finishedAt) < apiReady + DELAY_MS) return [];
    const query = { container: component, previous: String(state?.terminated === undefined), tailLines: "300" };
    const log = await readBody(api, { path: `${PODS}/${name}/log`, query, accept: "*/*" }).then(String, () => "");
    if (NO_CRASH.test(log) && !CRASH.test(log)) return [];
    if (exit.exitCode === PANIC_OR_SIGNAL && !/\.go:\d+ \+0x/.test(log)) return [];
    const restartedAt = state?.running && new Date(time(state.running.startedAt));
    // Without a log, it may only have lost its Lease.
    if (log === "" && restartedAt !== undefined) return [];
    const [before, after] = [lastState?.terminated?.finishedAt, (state?.running ?? state?.terminated)?.startedAt];
    const isBackedOff =
        state?.waiting?.reason === "CrashLoopBackOff" ||
        (before !== undefined && time(after) - time(before) >= DELAY_MS);
    return [
        { component, pod: name, node: pod.spec?.nodeName ?? "", exitCode: exit.exitCode, isBackedOff, restartedAt },
    ];
}

/** A sample is enough to name a node, and keeps the cost independent of the cluster's size. */
const LIMIT = "500";

/** A sample of the pods whose sandbox cannot be created. */
export async function sandboxFailures(api: ApiCaller): Promise<readonly SandboxFailure[]> {
    const pods = (await firstPage<V1Pod>(api, "pods", "status.phase=Pending,spec.nodeName!=")).filter(awaitsSandbox);
    // Events have no watch cache, so etcd reads all of them for this query.
    if (pods.length === 0) return [];
    const events = await firstPage<CoreV1Event>(api, "events", "reason=FailedCreatePodSandBox");
    const timeOf = (event: CoreV1Event) => new Date(event.lastTimestamp ?? event.metadata.creationTimestamp ?? 0);
    const oldestFirst = events.toSorted((a, b) => timeOf(a).getTime() - timeOf(b).getTime());
    const lastEvents = new Map(oldestFirst.map((event) => [event.involvedObject.uid, event]));
    return pods.flatMap(({ metadata, spec, status }) => {
        const event = lastEvents.get(metadata?.uid);
        if (event === undefined) return [];
        return {
            pod: `${metadata?.namespace}/${metadata?.name}`,
            node: spec?.nodeName ?? "",
            since: new Date(status?.startTime ?? timeOf(event)),
            failedAt: timeOf(event),
            message: redact(event.message ?? ""),
        };
    });
}

/** Leaves out pods that configure their own sandbox: their failure says nothing about the node. */
function awaitsSandbox({ metadata, spec, status }: V1Pod): boolean {
    const condition = status?.conditions?.find(({ type }) => type === "PodReadyToStartContainers");
    const isCustom = spec?.runtimeClassName !== undefined || (spec?.securityContext?.sysctls ?? []).length > 0;
    return condition?.status !== "True" && metadata?.deletionTimestamp === undefined && !isCustom;
}

async function firstPage<T>(api: ApiCaller, resource: string, fieldSelector: string): Promise<readonly T[]> {
    const body = await readBody(api, { path: `/api/v1/${resource}`, query: { fieldSelector, limit: LIMIT } });
    return listedIn<T>(JSON.parse(body.toString()), resource);
}
