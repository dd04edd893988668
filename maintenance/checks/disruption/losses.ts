import { disposableLines, isDisposable } from "../../../model/disposable";
import type { ClusterInventory } from "../../../model/inventory";
import { oneLine } from "../../base/printable";
import { ownerLabel } from "../../ports/awaitedOwners";
import type { EvictablePod, PodObstacle } from "../../ports/pods";
import { remediesFor } from "../../ports/distributions/distribution";
import { blocker, type Finding } from "../check";

/** Why a host must not be drained now. */
export interface LossFinding extends Finding {
    readonly host: string;
    /** The entry of `disposable` that accepts the loss; missing if none does. */
    readonly entry?: string;
    /** As `namespace/Kind/name`; missing if the loss is not that of a pod. */
    readonly workload?: string;
    /** Identifies the loss, whichever pod of the workload has it. A "yes" at the prompt accepts these. */
    readonly id?: string;
    /** It ends when a Job does, so the host is deferred and not refused. */
    readonly isRunningJob?: true;
}

/** The losses that the operator has accepted. */
export interface Consent {
    /** Entries as in the key `disposable`. */
    readonly disposable?: readonly string[] | undefined;
    /** As {@link LossFinding.id}. */
    readonly confirmedLosses?: readonly string[] | undefined;
}

/** Whether the operator has accepted a loss. */
export function isAccepted(loss: LossFinding, { disposable = [], confirmedLosses = [] }: Consent): boolean {
    const names = [loss.entry, loss.workload?.replace(/\/.*\//, "/")];
    return names.some((name) => name && isDisposable(disposable, name)) || confirmedLosses.some((id) => id === loss.id);
}

/** Whether an entry of `disposable` names a workload. @param owner as `Kind/name` */
export function isDisposableOwner(disposable: readonly string[], namespace: string, owner: string): boolean {
    const names = [lastingName(owner), owner.slice(owner.indexOf("/") + 1)];
    return names.some((name) => isDisposable(disposable, `${namespace}/${name}`));
}

/**
 * The custom resources of workflow engines and batch systems, such as Argo's Workflow, Tekton's TaskRun and Kubeflow's
 * PyTorchJob. A pod's `restartPolicy` does not tell them apart: KubeVirt's pods have `Never` too, and migrate.
 */
const CUSTOM_JOB = /^(\w*(Job|Run|Workflow)|SparkApplication)\./;

/** The name that outlasts an owner: that of a Job's CronJob, or of a ReplicaSet's controller, such as an Argo Rollout. */
function lastingName(owner: string): string {
    return owner.replace(/^Job\/(.+)-\d{8}$|^ReplicaSet\/(.+)-[4-9bcdf]{6,10}$|^.*?\/(.+)$/, "$1$2$3");
}

/**
 * What the eviction of a pod destroys. Pure.
 * @param obstacles those of this pod
 */
export function lossesOf(
    pod: EvictablePod,
    obstacles: readonly Pick<PodObstacle, "isBound" | "failsJob" | "why">[],
): LossFinding[] {
    if (pod.ending) return [];
    const { namespace, node: host, doNotEvict } = pod;
    const owner = pod.owner || `Pod/${pod.name}`;
    const loss = (what: string): LossFinding => ({
        ...blocker(oneLine(`${ownerLabel({ namespace, owner })} on ${host} ${what}`), ""),
        host,
        entry: `${namespace}/${lastingName(owner)}`,
        workload: `${namespace}/${owner}`,
        id: `${namespace}/${owner} ${what}`,
    });
    const isBound = obstacles.some((each) => each.isBound);
    const data = lostVolumes(pod, isBound).map((text) => loss(`would lose its data in ${text}`));
    const failures = obstacles.filter(({ failsJob }) => failsJob).map(({ why }) => loss(`has a pod that ${why}`));
    const isCustomJob = CUSTOM_JOB.test(owner);
    const all = [
        ...(pod.owner === "" && !pod.isSafeToEvict ? [loss("has no controller, so it would not be recreated")] : []),
        ...(doNotEvict ? [loss(`is marked ${doNotEvict}`)] : []),
        ...(isCustomJob && pod.started && !pod.isSafeToEvict ? [loss("is running, and may fail with its pod")] : []),
        ...failures,
        ...data,
    ];
    if (!isCustomJob && !owner.startsWith("Job/")) return all;
    return all.map(({ id, ...rest }) => ({ ...rest, isRunningJob: true }));
}

/** Describes the volumes whose data the pod's replacement does not get. @param isBound whether it returns to this node */
export function lostVolumes({ started, localVolumes = [] }: EvictablePod, isBound: boolean): string[] {
    return localVolumes.filter(({ staysOnNode }) => started && !(staysOnNode && isBound)).map(({ text }) => text);
}

/** The loss of a PVC, as `namespace/name`, whose volume is on a host that is being removed. */
export function lostClaim(host: string, claim: string): LossFinding {
    const found = `PersistentVolumeClaim ${claim} would lose its data, because its volume is on ${host}`;
    return { ...blocker(found, ""), host, entry: claim };
}

/**
 * How to accept these losses; empty if no entry can. It may end with lines of YAML, after which a message must
 * continue on a new line. They repeat the entries that the key has, so that they can replace it.
 * @param hasOption whether the command has `--disposable`
 */
export function consentAdvice(
    findings: readonly LossFinding[],
    inventory: Pick<ClusterInventory, "installer" | "disposable">,
    hasOption = true,
): string {
    const entriesOf = (isJob: boolean): string[] => [
        ...new Set(
            findings.flatMap(({ entry, isRunningJob = false }) => (entry && isRunningJob === isJob ? entry : [])),
        ),
    ];
    const [jobs, others] = [entriesOf(true), entriesOf(false)];
    const option = (entries: readonly string[]) => `\`--disposable '${entries.join()}'\``;
    const giveUp = hasOption ? `with ${option(jobs)}` : `by adding ${jobs.join(", ")} to the key \`disposable\``;
    const set = remediesFor(inventory).setKey(disposableLines([...(inventory.disposable ?? []), ...others]));
    return [
        jobs.length > 0 && `wait until the Job has finished, or give it up ${giveUp}`,
        others.length > 0 && `to accept the loss, ${hasOption ? `start a run with ${option(others)}, or ` : ""}${set}`,
    ]
        .filter(Boolean)
        .join("; ");
}
