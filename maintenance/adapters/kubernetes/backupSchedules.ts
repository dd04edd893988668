import type { V1LabelSelector, V1PersistentVolumeClaim } from "@kubernetes/client-node";
import { matchesWildcard } from "../../../model/matchesWildcard";
import type { BackupSchedule, EndedBackup } from "../../ports/components";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { freshReads, listPages } from "./client/freshReads";
import { labelTest } from "../../drain/objects/labelSelector";
import { qualifiedName } from "../../drain/objects/podView";

interface Metadata {
    readonly namespace: string;
    readonly name: string;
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
    readonly status?: {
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
    return schedules.map(({ metadata: { namespace, name, creationTimestamp }, spec }) => {
        const ended = backups
            .filter(({ metadata }) => metadata.namespace === namespace && metadata.labels?.[SCHEDULE_LABEL] === name)
            .map(endedBackup)
            .filter(({ phase }) => ENDED.includes(phase))
            .sort((one, other) => other.startedAt.getTime() - one.startedAt.getTime());
        return {
            namespace,
            name,
            schedule: spec.schedule,
            paused: spec.paused ?? false,
            createdAt: new Date(creationTimestamp),
            last: ended[0],
            completedAt: ended.find(({ phase }) => phase === COMPLETED)?.startedAt,
            skippedClaims: claims.filter((claim) => covers(spec.template ?? {}, claim)).map(qualifiedName),
        };
    });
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

function endedBackup({ metadata: { name, creationTimestamp }, status = {} }: VeleroBackup): EndedBackup {
    return {
        name,
        phase: status.phase ?? "",
        reason: status.failureReason ?? (status.validationErrors ?? []).join("; "),
        // A backup that failed validation has no start time.
        startedAt: new Date(status.startTimestamp ?? creationTimestamp),
    };
}
