import type { V1ContainerStateTerminated, V1Pod } from "@kubernetes/client-node";
import type { ComponentCrash } from "../../ports/components";
import type { ApiCaller } from "./client/apiCaller";
import { readBody } from "./client/apiRead";
import { listedIn } from "./client/listResponse";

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
