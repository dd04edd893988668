import { disposableLines, isDisposable } from "../../../model/disposable";
import type { ClusterInventory } from "../../../model/inventory";
import { oneLine } from "../../base/printable";
import { ownerLabel } from "../objects/podOwners";
import type { PodVolume } from "../../ports/impact";
import type { EvictablePod, PodIdentity, PodObstacle } from "../../ports/pods";
import { remediesFor } from "../../ports/distributions/distribution";
import { blocker, type Finding, findingLines } from "../../base/check";

/** Why a host must not be drained now. */
export interface LossFinding extends Finding {
    readonly host: string;
    /** The entries of `disposable` that accept the loss, of which the first is advised; missing if none does. */
    readonly entries?: readonly [string, ...string[]];
    /** As `namespace/Kind/name`; missing if the loss is not that of a pod. */
    readonly workload?: string;
    readonly pod?: PodIdentity;
    /** What is lost, as a noun phrase. */
    readonly what?: string;
    /** For the loss of anything but a volume, a clause about the workload. */
    readonly work?: string;
    /** Identifies the loss, whichever pod of the workload has it. A "yes" at the prompt accepts these. */
    readonly id?: string;
    /** An annotation of the pod accepts it. */
    readonly isGivenUp?: true;
    /** It ends when the pod has finished its work, so the host is deferred and not refused. */
    readonly isRunningJob?: true;
}

/** The losses that the operator has accepted. */
export interface Consent {
    /** Entries as in the key `disposable`. */
    readonly disposable?: readonly string[] | undefined;
    /** As {@link LossFinding.id}. */
    readonly confirmedLosses?: readonly string[] | undefined;
    /** Who has started the run. */
    readonly operator?: string | undefined;
}

/** The consent of the cluster's configuration and of a run. */
export function consentOf({
    inventory,
    settings,
}: {
    readonly inventory: Consent;
    readonly settings: Consent;
}): Consent {
    return { ...settings, disposable: [...(inventory.disposable ?? []), ...(settings.disposable ?? [])] };
}

/** Whether the operator has accepted a loss. */
export function isAccepted(loss: LossFinding, { disposable = [], confirmedLosses = [] }: Consent): boolean {
    const { entries = [], isGivenUp = false } = loss;
    return (
        isGivenUp ||
        entries.some((entry) => isDisposable(disposable, entry)) ||
        confirmedLosses.some((id) => id === loss.id)
    );
}

/** Who has accepted a loss, and how. @param configured the key `disposable` */
export function acceptedBy(loss: LossFinding, consent: Consent, configured: readonly string[] | undefined): string {
    const { confirmedLosses, operator = "the operator" } = consent;
    if (loss.isGivenUp) return "the pod's annotation safe-to-evict";
    if (isAccepted(loss, { disposable: configured })) return "the key `disposable`";
    return `${operator} ${isAccepted(loss, { confirmedLosses }) ? "at the prompt" : "with --disposable"}`;
}

/**
 * The narrowest entries of `disposable` for a workload, or for one of its local volumes. The first outlasts the owner: it
 * names a Job's CronJob, or a ReplicaSet's controller, such as an Argo Rollout.
 * @param owner as `Kind/name`
 */
export function entriesFor(namespace: string, owner: string, volume?: string): [string, ...string[]] {
    if (volume?.startsWith("pvc:")) return [volume];
    const lasting = owner.replace(/^Job\/(.+)-\d{8}$|^ReplicaSet\/(.+)-[4-9bcdf]{6,10}$|^.*?\/(.+)$/s, "$1$2$3");
    // The API accepts any text as the name of an owner.
    const entry = (name: string): string =>
        [namespace, name.replace(/[^\w.:-]/g, "_"), ...(volume === undefined ? [] : [volume])].join("/");
    return [entry(lasting), entry(owner.slice(owner.indexOf("/") + 1))];
}

/** What the eviction of a pod destroys besides its volumes, each as a clause. @param obstacles those of this pod */
function lostWork(pod: EvictablePod, obstacles: readonly Pick<PodObstacle, "failsJob" | "why">[]): string[] {
    const isBare = pod.owner === "";
    return [
        ...(isBare && !pod.isSafeToEvict ? ["has no controller, so it would not be recreated"] : []),
        ...(pod.doNotEvict ? [`is marked ${pod.doNotEvict}`] : []),
        ...(pod.runsOnce && pod.started && !isBare && !pod.isSafeToEvict
            ? ["is running, and would not be restarted"]
            : []),
        ...obstacles.filter(({ failsJob }) => failsJob).map(({ why }) => `has a pod that ${why}`),
    ];
}

/** The local volumes that may hold data, which the pod's replacement does not get. */
export function dataVolumes({ localVolumes = [] }: EvictablePod): PodVolume[] {
    return localVolumes.filter(({ scratch }) => scratch === undefined);
}

/** For example `emptyDir data at /data (20 MiB, changed 3m ago)`. */
export function volumeText({ text, isSeen, usage }: PodVolume): string {
    if (usage === undefined) return isSeen ? `${text} (could not be checked)` : text;
    const inUnit = (value: number, units: readonly (readonly [name: string, size: number])[]): string => {
        const [name, size = 1] = units.findLast(([, size]) => value >= size) ?? units[0] ?? [];
        return `${Math.round(value / size)}${name}`;
    };
    return `${text} (${usage.isPartial ? "over " : ""}${inUnit(usage.bytes, SIZES)}, changed ${inUnit(usage.ageSeconds, AGES)} ago)`;
}

const SIZES = [" B", " KiB", " MiB", " GiB"].map((name, power) => [name, 1024 ** power] as const);
const AGES = Object.entries({ s: 1, m: 60, h: 3600, d: 86_400 });

/**
 * What the eviction of a pod destroys. Pure.
 * @param obstacles those of this pod
 */
export function lossesOf(
    pod: EvictablePod,
    obstacles: readonly Pick<PodObstacle, "failsJob" | "why">[],
): LossFinding[] {
    const { namespace, name, uid, node: host } = pod;
    const owner = pod.owner || `Pod/${name}`;
    const label = `${ownerLabel({ namespace, owner })} on ${host}`;
    const isRunningJob = pod.runsOnce === true || owner.startsWith("Job/");
    const loss = (clause: string, shown: string, volume?: PodVolume): LossFinding => ({
        ...blocker(oneLine(`${label} ${shown}`), ""),
        host,
        entries: entriesFor(namespace, owner, volume?.name),
        workload: `${namespace}/${owner}`,
        pod: { namespace, name, uid },
        what: oneLine(volume ? `the data of ${label} in ${volumeText(volume)}` : `pod ${namespace}/${name} on ${host}`),
        id: `${namespace}/${owner} ${clause}`,
        ...(volume?.isGivenUp && { isGivenUp: true }),
        ...(isRunningJob && { isRunningJob }),
    });
    const lost = (text: string): string => `would lose its data in ${text}`;
    return [
        ...(pod.ending ? [] : lostWork(pod, obstacles)).map((work) => ({ ...loss(work, work), work })),
        ...dataVolumes(pod).map((volume) => loss(lost(volume.text), lost(volumeText(volume)), volume)),
    ];
}

/** The loss of a PVC, as `namespace/name`, whose volume is on a host that is being removed. */
export function lostClaim(host: string, claim: string): LossFinding {
    const found = `PersistentVolumeClaim ${claim} would lose its data, because its volume is on ${host}`;
    return { ...blocker(found, ""), host, entries: [`pvc:${claim}`] };
}

/** The losses that a "yes" at the prompt accepts. */
export interface OfferedLosses {
    readonly ids: readonly string[];
    /** The entries of `disposable` that would accept them in every run, apart from those of running Jobs. */
    readonly entries: readonly string[];
    /** For the plan; it lists every one of them. */
    readonly lines: readonly string[];
}

/** What to show an operator who is asked to confirm a plan with these losses. */
export function offerOf(found: readonly LossFinding[]): OfferedLosses {
    const lines = findingLines(found).map((line) => `  ${line}`);
    return {
        ids: [...new Set(found.flatMap(({ id }) => id ?? []))],
        entries: entriesOf(found, false),
        lines: found.length === 0 ? [] : ['"yes" accepts these losses:', ...lines],
    };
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
    const [jobs, others] = [entriesOf(findings, true), entriesOf(findings, false)];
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

/** The advised entries for the losses of running Jobs, or for all others. */
function entriesOf(findings: readonly LossFinding[], ofJobs: boolean): string[] {
    const own = findings.filter(({ isRunningJob = false }) => isRunningJob === ofJobs);
    return [...new Set(own.flatMap(({ entries }) => entries?.[0] ?? []))];
}
