import type { CoreV1Event, V1ContainerStatus, V1Pod } from "@kubernetes/client-node";
import type { Remedies } from "../../model/remedies";
import { type Cause, kubectl, POD_SECURITY_REFUSAL } from "./diagnosis";

// The rules with which `quorate doctor` diagnoses a pod, from its status and its events.

/** One pod, with its warning events, the newest first. */
export interface PodCase {
    readonly pod: V1Pod;
    readonly events: readonly CoreV1Event[];
    /** The events of the PersistentVolumeClaims in its namespace. */
    readonly claimEvents: readonly CoreV1Event[];
    /** Milliseconds since 1970. */
    readonly now: number;
    readonly remedies: Remedies;
}

/** A cause, and the container whose log is evidence. */
export type PodCause = Cause & { readonly container?: string };

type Rule = (podCase: PodCase) => PodCause | undefined;

/** Seconds after which a pod that is still starting, unready or terminating counts as stuck. */
const GRACE_SECONDS = { terminating: 10, unready: 30, starting: 120 };

const secondsSince = (time: Date | undefined, now: number) => (now - new Date(time ?? now).getTime()) / 1000;
const describe = (pod: V1Pod) => kubectl(pod, `describe pod ${pod.metadata?.name}`);
const statuses = ({ status }: V1Pod) => [
    ...(status?.initContainerStatuses ?? []),
    ...(status?.containerStatuses ?? []),
];

function eventsLike({ events }: PodCase, reason: RegExp, message = /./): string[] {
    const found = events.find((event) => reason.test(event.reason ?? "") && message.test(event.message ?? ""));
    return found === undefined ? [] : [`${found.reason}: ${found.message}`];
}

const terminating: Rule = (podCase) => {
    const { pod, now } = podCase;
    const { deletionTimestamp, finalizers = [], name } = pod.metadata ?? {};
    // `deletionTimestamp` is the end of the pod's grace period.
    const late = Math.round(secondsSince(deletionTimestamp, now));
    if (late < GRACE_SECONDS.terminating) return undefined;
    const evidence = [`its grace period ended ${late} s ago`, ...eventsLike(podCase, /^Failed(KillPod|PreStopHook)/)];
    if (finalizers.length === 0 || statuses(pod).some(({ state }) => state?.running)) {
        const next = `on ${pod.spec?.nodeName}, run \`journalctl -u kubelet --grep ${pod.metadata?.uid}\``;
        return { rule: "pod-not-stopped", cause: "kubelet cannot stop it or unmount its volumes", evidence, next };
    }
    return {
        rule: "finalizer",
        cause: `it waits for the finalizer ${finalizers.join(", ")}`,
        evidence,
        next: `fix the controller that owns the finalizer; if that is gone, run ${kubectl(pod, `patch pod ${name} --type merge -p '{"metadata":{"finalizers":null}}'`)}`,
    };
};

/** By the scheduler's message. A taint comes last, because control planes always have one. */
const UNSCHEDULABLE: readonly (readonly [RegExp, rule: string, cause: string, next: (pod: V1Pod) => string])[] = [
    [
        /persistentvolumeclaim/i,
        "volume-claim",
        "its PersistentVolumeClaim is missing or unbound",
        (pod) => `run ${kubectl(pod, "describe pvc")}`,
    ],
    [
        /Insufficient|Too many pods/,
        "no-capacity",
        "no node has the resources that it requests",
        () => "lower its requests or add a node; run `kubectl describe nodes`",
    ],
    [
        /anti-affinity|topology spread|free ports/,
        "placement",
        "its placement rules exclude the remaining nodes",
        (pod) => `add a node or relax the rules; run ${describe(pod)}`,
    ],
    [
        /were unschedulable/,
        "cordoned",
        "the nodes that could run it are cordoned",
        () => "run `kubectl get nodes`, then `kubectl uncordon NODE`",
    ],
    [
        /affinity|selector/,
        "node-selector",
        "no node matches its node selector or affinity",
        () => "run `kubectl get nodes --show-labels`",
    ],
    [
        /taint/,
        "taint",
        "it does not tolerate the nodes' taints",
        () => "add a toleration, or see the taints with `kubectl describe nodes`",
    ],
    [/^/, "unschedulable", "the scheduler finds no node for it", (pod) => `run ${describe(pod)}`],
];

/** While the scheduler waits for a volume, the pod has no PodScheduled condition. */
const provisionerRefused: Rule = ({ pod, claimEvents, remedies }) => {
    const { message: reason } = pod.status?.conditions?.find(({ type }) => type === "PodScheduled") ?? {};
    if (pod.spec?.nodeName || (reason && !/VolumeBinding|PersistentVolumeClaim/i.test(reason))) return undefined;
    const claims = (pod.spec?.volumes ?? []).flatMap(({ name, ephemeral, persistentVolumeClaim }) =>
        ephemeral ? [`${pod.metadata?.name}-${name}`] : (persistentVolumeClaim?.claimName ?? []),
    );
    const event = claimEvents.find(
        ({ involvedObject: { name = "" }, message = "" }) =>
            claims.includes(name) && POD_SECURITY_REFUSAL.test(message),
    );
    if (event === undefined) return undefined;
    return {
        rule: "provisioner-refused",
        cause: "Pod Security refuses the helper pod that creates its volume",
        evidence: [`${event.reason}: ${event.message}`],
        next: remedies.allowPrivileged("the provisioner's namespace (local-path-storage in local-path's manifest)"),
    };
};

const unscheduled: Rule = ({ pod, now }) => {
    if (pod.spec?.nodeName) return undefined;
    const condition = pod.status?.conditions?.find(({ type }) => type === "PodScheduled");
    if (condition?.reason === "SchedulingGated") return undefined;
    if (condition === undefined) {
        if (secondsSince(pod.metadata?.creationTimestamp, now) < GRACE_SECONDS.unready) return undefined;
        const cause = `no scheduler named ${pod.spec?.schedulerName} is running`;
        const next = "check its schedulerName, and run `kubectl -n kube-system get lease kube-scheduler`";
        return { rule: "no-scheduler", cause, evidence: ["it has no PodScheduled condition"], next };
    }
    const { message = "" } = condition;
    // What follows is about preemption, and repeats some words.
    const [, rule = "", cause = "", next] =
        UNSCHEDULABLE.find(([pattern]) => pattern.test(message.split(" preemption:")[0] ?? "")) ?? [];
    return { rule, cause, evidence: [message], next: next?.(pod) ?? "" };
};

const waiting: Rule = (podCase) => {
    const { pod, remedies } = podCase;
    for (const { name, image, state } of statuses(pod)) {
        const { reason = "", message = "" } = state?.waiting ?? {};
        const evidence = [`${name}: ${reason}: ${message}`];
        if (/ImagePull|ErrImage|InvalidImageName/.test(reason)) {
            return {
                rule: "image-pull",
                cause: `its image ${image} cannot be pulled`,
                evidence: [...evidence, ...eventsLike(podCase, /^Failed$/, /^Failed to pull/)],
                next: `check the image's name, and ${remedies.registrySettings}; run ${describe(pod)}`,
            };
        }
        if (/^CreateContainer/.test(reason) && /has runAsNonRoot|breaks non-root policy/.test(message)) {
            return {
                rule: "runs-as-root",
                cause: "it must not run as root, and has no other numeric user",
                evidence,
                next: "set securityContext.runAsUser (in quorate's components, security.user) to a UID that the image can run as, other than 0",
            };
        }
        if (/^CreateContainer/.test(reason)) {
            const next = `create what is missing, or correct the pod; run ${describe(pod)}`;
            return { rule: "container-config", cause: `its container cannot be created: ${message}`, evidence, next };
        }
    }
    return undefined;
};

/** Until the sandbox and the volumes exist, only events show why a pod has not started. */
const notStarted: Rule = (podCase) => {
    const { pod } = podCase;
    if (pod.status?.phase !== "Pending" || statuses(pod).some(({ containerID }) => containerID)) return undefined;
    const [first] = eventsLike(podCase, /^Failed(Mount|AttachVolume|CreatePodSandBox)$/);
    if (first === undefined) return undefined;
    const [sandbox = ""] = eventsLike(podCase, /^FailedCreatePodSandBox$/);
    if (/Multus: .*: Unauthorized/.test(sandbox))
        return {
            rule: "multus-token",
            cause: "the API rejects Multus's service account token, which Multus does not reload",
            evidence: [sandbox],
            next: `${podCase.remedies.extendTokens}, and then restart Multus's pods`,
        };
    if (!first.startsWith("FailedCreatePodSandBox"))
        return {
            rule: "volume-mount",
            cause: "a volume cannot be mounted",
            evidence: [first],
            next: `create what is missing, or check the storage driver; run ${describe(pod)}`,
        };
    const node = pod.spec?.nodeName;
    const next = `on ${node}, run \`ls /opt/cni/bin; journalctl -u containerd -n 50\``;
    return { rule: "pod-sandbox", cause: `${node} cannot create its sandbox or network`, evidence: [first], next };
};

/** The reasons of a container that was running when its host rebooted, or that kubelet no longer finds. */
const NO_CRASH = ["Unknown", "ContainerStatusUnknown"];

function lastCrash({ ready, restartCount, state, lastState }: V1ContainerStatus, now: number) {
    const last = state?.terminated ?? lastState?.terminated;
    if (last === undefined || NO_CRASH.includes(last.reason ?? "") || state?.terminated?.exitCode === 0)
        return undefined;
    return !ready || (restartCount >= 2 && secondsSince(last.finishedAt, now) < GRACE_SECONDS.unready)
        ? last
        : undefined;
}

const crashing: Rule = (podCase) => {
    const { pod, now } = podCase;
    const status = statuses(pod).find((each) => lastCrash(each, now));
    const last = status && lastCrash(status, now);
    if (status === undefined || last === undefined) return undefined;
    const { name: container, restartCount } = status;
    const evidence = [`${container}: ${last.reason}, exit code ${last.exitCode}, ${restartCount} restarts`];
    const logs = `run ${kubectl(pod, `logs ${pod.metadata?.name} -c ${container} --previous`)}`;
    const probe = eventsLike(podCase, /^Unhealthy$/, /^(Liveness|Startup)/);
    if (last.reason === "OOMKilled") {
        const limit = pod.spec?.containers.find(({ name }) => name === container)?.resources?.limits?.["memory"];
        const cause = `its container ran out of memory${limit === undefined ? "" : ` at its limit of ${limit}`}`;
        return { rule: "out-of-memory", cause, evidence, container, next: `raise resources.limits.memory; ${logs}` };
    }
    if (last.reason === "StartError") {
        const next = `correct its command; run ${describe(pod)}`;
        return {
            rule: "start-error",
            cause: "its command cannot be started",
            evidence: [...evidence, last.message ?? ""],
            next,
        };
    }
    if (probe.length > 0 && [0, 2, 137, 143].includes(last.exitCode)) {
        const cause = "kubelet restarts it, because its liveness or startup probe fails";
        return {
            rule: "liveness-probe",
            cause,
            evidence: [...evidence, ...probe],
            container,
            next: `check the probe's port and path; ${logs}`,
        };
    }
    return { rule: "crash", cause: `its container exits with code ${last.exitCode}`, evidence, container, next: logs };
};

const unready: Rule = (podCase) => {
    const { pod, now } = podCase;
    const ready = pod.status?.conditions?.find(({ type }) => type === "Ready");
    if (ready?.status !== "False" || pod.metadata?.deletionTimestamp) return undefined;
    const seconds = Math.round(secondsSince(ready.lastTransitionTime, now));
    const probe = eventsLike(podCase, /^Unhealthy$/, /^(Readiness|Startup)/);
    if (seconds < (probe.length > 0 ? GRACE_SECONDS.unready : GRACE_SECONDS.starting)) return undefined;
    const evidence = [
        `not ready for ${seconds} s: ${ready.message}`,
        ...(probe.length > 0 ? probe : eventsLike(podCase, /./)),
    ];
    if (probe.length === 0)
        return { rule: "not-ready", cause: "it does not become ready", evidence, next: `run ${describe(pod)}` };
    const container = statuses(pod).find((each) => !each.ready)?.name;
    const next = `check the probe's port and path; run ${kubectl(pod, `logs ${pod.metadata?.name}`)}`;
    return {
        rule: "readiness-probe",
        cause: "its readiness probe fails",
        evidence,
        next,
        ...(container && { container }),
    };
};

/** The first cause that a rule finds for a pod. One that has finished has none, unless it cannot be deleted. Pure. */
export function podCause(podCase: PodCase): PodCause | undefined {
    const { metadata, status } = podCase.pod;
    const isOver = metadata?.deletionTimestamp !== undefined || ["Succeeded", "Failed"].includes(status?.phase ?? "");
    const rules = isOver ? [terminating] : [provisionerRefused, unscheduled, waiting, notStarted, crashing, unready];
    return rules.reduce<PodCause | undefined>((found, rule) => found ?? rule(podCase), undefined);
}

/** The cause for a controller with a FailedCreate event, which has this message. Pure. */
export function refusalCause(
    workload: { readonly kind: string; readonly metadata: { readonly namespace: string; readonly name: string } },
    message: string,
    remedies: Remedies,
): Cause {
    const { kind, metadata } = workload;
    return {
        rule: "pods-refused",
        cause: "the API refuses its pods",
        evidence: [message],
        next: POD_SECURITY_REFUSAL.test(message)
            ? `correct the pods; if they need these privileges, ${remedies.allowPrivileged(metadata.namespace)}`
            : `run ${kubectl(workload, `describe ${kind} ${metadata.name}`)}`,
    };
}
