import type { V1LabelSelector, V1PersistentVolumeClaim } from "@kubernetes/client-node";
import { matchesWildcard } from "../../../model/matchesWildcard";
import { readEach } from "../../base/concurrently";
import type { BackupSchedule, EndedBackup } from "../../ports/components";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { freshReads, listPages, METADATA_ONLY } from "./client/freshReads";
import { labelTest } from "../../drain/objects/labelSelector";
import { claimsOf, qualifiedName } from "../../drain/objects/podView";

interface Metadata {
    readonly namespace: string;
    readonly name: string;
    readonly uid: string;
    readonly creationTimestamp: string;
    readonly labels?: Readonly<Record<string, string>>;
}

/** The fields of Velero's objects that quorate reads (pkg/apis/velero/v1 of its module). */
interface VeleroSchedule {
    readonly metadata: Metadata;
    readonly spec: { readonly schedule: string; readonly paused?: boolean; readonly template?: BackupTemplate };
}

interface BackupTemplate {
    readonly defaultVolumesToFsBackup?: boolean | null;
    /** Names, or patterns with `*` and `?`. None means all. */
    readonly includedNamespaces?: readonly string[] | null;
    readonly excludedNamespaces?: readonly string[] | null;
    readonly labelSelector?: V1LabelSelector | null;
}

interface VeleroBackup {
    readonly metadata: Metadata;
    readonly spec: BackupTemplate;
    readonly status?: {
        readonly volumeSnapshotsAttempted?: number;
        /** Includes the snapshots of CSI. */
        readonly backupItemOperationsAttempted?: number;
        readonly phase?: string;
        readonly startTimestamp?: string | null;
        readonly failureReason?: string;
        readonly validationErrors?: readonly string[] | null;
    };
}

const SCHEDULE_LABEL = "velero.io/schedule-name";
const EXCLUDE_LABEL = "velero.io/exclude-from-backup";
const COMPLETED = "Completed";
const ENDED = [COMPLETED, "PartiallyFailed", "Failed", "FailedValidation"];

/** Every Velero Schedule; none if Velero is not installed. */
export async function readBackupSchedules(api: ApiCaller): Promise<readonly BackupSchedule[]> {
    const list = <T>(plural: string) => listPages<T>(api, { path: `/apis/velero.io/v1/${plural}` });
    const schedules = (await orUndefined(list<VeleroSchedule>("schedules"))) ?? [];
    if (schedules.length === 0) return [];
    const [backups, claims] = await Promise.all([list<VeleroBackup>("backups"), hostPathClaims(api)]);
    return readEach(schedules, async ({ metadata: { namespace, name, creationTimestamp }, spec }) => {
        const ended = backups
            .filter(({ metadata }) => metadata.namespace === namespace && metadata.labels?.[SCHEDULE_LABEL] === name)
            .filter(({ status }) => ENDED.includes(status?.phase ?? ""))
            .sort((one, other) => startOf(other).getTime() - startOf(one).getTime());
        const completed = ended.find(({ status }) => status?.phase === COMPLETED);
        const skippedClaims = claims.filter((claim) => covers(spec.template ?? {}, claim)).map(qualifiedName);
        const idle = completed === undefined ? [] : await idleClaims(api, completed);
        return {
            namespace,
            name,
            schedule: spec.schedule,
            paused: spec.paused ?? false,
            createdAt: new Date(creationTimestamp),
            last: ended[0] && endedBackup(ended[0]),
            completedAt: completed && startOf(completed),
            skippedClaims,
            idleClaims: idle.filter((claim) => !skippedClaims.includes(claim)),
        };
    });
}

/**
 * The claims that a backup is meant to have and has no copy of. Those with a running pod have opted out, or will be in
 * the next backup. Snapshots need no pod, so a backup that took any is not judged.
 */
async function idleClaims(api: ApiCaller, backup: VeleroBackup): Promise<string[]> {
    const { volumeSnapshotsAttempted, backupItemOperationsAttempted } = backup.status ?? {};
    if (!backup.spec.defaultVolumesToFsBackup || volumeSnapshotsAttempted || backupItemOperationsAttempted) return [];
    const { list } = freshReads(api);
    const copies = await listPages<{ readonly metadata: Metadata }>(api, {
        path: "/apis/velero.io/v1/podvolumebackups",
        accept: METADATA_ONLY,
        query: { labelSelector: `velero.io/backup-uid=${backup.metadata.uid}` },
    });
    const copied = new Set(copies.map(({ metadata }) => metadata.labels?.["velero.io/pvc-uid"]));
    const lacking = (await list("v1/persistentvolumeclaims"))
        .filter((claim) => claim.status?.phase === "Bound" && covers(backup.spec, claim))
        .filter(
            ({ metadata }) =>
                !copied.has(metadata?.uid) && new Date(metadata?.creationTimestamp ?? 0) < startOf(backup),
        )
        // An ephemeral volume ends with its pod.
        .filter(({ metadata }) => !metadata?.ownerReferences?.some(({ kind }) => kind === "Pod"));
    const namespaces = new Set(lacking.map(({ metadata }) => metadata?.namespace));
    const pods = await readEach([...namespaces], (namespace) => list("v1/pods", { namespace }));
    const mounted = new Set(pods.flat().flatMap((pod) => (pod.status?.phase === "Running" ? claimsOf(pod) : [])));
    return lacking.map(qualifiedName).filter((claim) => !mounted.has(claim));
}

/** Velero skips these with only a line in its log (https://velero.io/docs/main/file-system-backup/#limitations). */
async function hostPathClaims(api: ApiCaller): Promise<readonly V1PersistentVolumeClaim[]> {
    const { list } = freshReads(api);
    const volumes = (await list("v1/persistentvolumes")).filter(({ spec }) => spec?.hostPath !== undefined);
    const names = new Set(volumes.map(({ metadata }) => metadata?.name));
    return names.size === 0
        ? []
        : (await list("v1/persistentvolumeclaims")).filter(({ spec }) => names.has(spec?.volumeName));
}

/** Whether a schedule is meant to back up a claim with its files. */
function covers(
    template: BackupTemplate,
    { metadata: { namespace = "", labels = {} } = {} }: V1PersistentVolumeClaim,
): boolean {
    const { defaultVolumesToFsBackup, includedNamespaces, excludedNamespaces, labelSelector } = template;
    const matches = (pattern: string) => matchesWildcard(namespace, pattern);
    if (defaultVolumesToFsBackup === false || labels[EXCLUDE_LABEL] === "true") return false;
    if (excludedNamespaces?.some(matches) || !labelTest(labelSelector ?? {})(labels)) return false;
    return !includedNamespaces?.length || includedNamespaces.some(matches);
}

function endedBackup(backup: VeleroBackup): EndedBackup {
    const { phase = "", failureReason, validationErrors } = backup.status ?? {};
    const reason = failureReason ?? (validationErrors ?? []).join("; ");
    return { name: backup.metadata.name, phase, reason, startedAt: startOf(backup) };
}

/** A backup that failed validation has no start time. */
function startOf({ metadata, status }: VeleroBackup): Date {
    return new Date(status?.startTimestamp ?? metadata.creationTimestamp);
}
